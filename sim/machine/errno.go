package machine

// errno is an error number. The numbers are WASI's (Go: syscall/tables_wasip1.go), as in packages disk and network.
// 0 is success.
type errno uint16

const (
	ok errno = 0

	eacces          errno = 2
	eaddrinuse      errno = 3
	eaddrnotavail   errno = 4
	eafnosupport    errno = 5
	eagain          errno = 6
	ealready        errno = 7
	ebadf           errno = 8
	ebusy           errno = 10
	echild          errno = 12
	econnaborted    errno = 13
	econnrefused    errno = 14
	econnreset      errno = 15
	edeadlk         errno = 16
	edestaddrreq    errno = 17
	edom            errno = 18
	eexist          errno = 20
	efault          errno = 21
	efbig           errno = 22
	ehostunreach    errno = 23
	einprogress     errno = 26
	eintr           errno = 27
	einval          errno = 28
	eio             errno = 29
	eisconn         errno = 30
	eisdir          errno = 31
	eloop           errno = 32
	emfile          errno = 33
	emlink          errno = 34
	emsgsize        errno = 35
	enametoolong    errno = 37
	enetdown        errno = 38
	enetunreach     errno = 40
	enfile          errno = 41
	enobufs         errno = 42
	enodev          errno = 43
	enoent          errno = 44
	enoexec         errno = 45
	enolck          errno = 46
	enomem          errno = 48
	enoprotoopt     errno = 50
	enospc          errno = 51
	enosys          errno = 52
	enotconn        errno = 53
	enotdir         errno = 54
	enotempty       errno = 55
	enotsock        errno = 57
	enotsup         errno = 58
	enotty          errno = 59
	enxio           errno = 60
	eoverflow       errno = 61
	eperm           errno = 63
	epipe           errno = 64
	eprotonosupport errno = 66
	eprototype      errno = 67
	erange          errno = 68
	erofs           errno = 69
	espipe          errno = 70
	esrch           errno = 71
	etimedout       errno = 73
	exdev           errno = 75
	enodata         errno = 100
	esocktnosupport errno = 101
)

// linuxErrnos holds the number that Linux has for each error.
var linuxErrnos = [...]int64{
	eacces: 13, eaddrinuse: 98, eaddrnotavail: 99, eafnosupport: 97, eagain: 11, ealready: 114, ebadf: 9, ebusy: 16,
	echild: 10, econnaborted: 103, econnrefused: 111, econnreset: 104, edeadlk: 35, edestaddrreq: 89, eexist: 17,
	efault: 14, efbig: 27, ehostunreach: 113, einprogress: 115, eintr: 4, einval: 22, eio: 5, eisconn: 106,
	eisdir: 21, eloop: 40, emfile: 24, emlink: 31, emsgsize: 90, enametoolong: 36, enetdown: 100, enetunreach: 101,
	enfile: 23, enobufs: 105, enodev: 19, enoent: 2, enoexec: 8, enolck: 37, enomem: 12, enoprotoopt: 92, enospc: 28,
	enosys: 38, enotconn: 107, enotdir: 20, enotempty: 39, enotsock: 88, enotsup: 95, enotty: 25, enxio: 6,
	eoverflow: 75, eperm: 1, epipe: 32, eprotonosupport: 93, eprototype: 91, erange: 34, erofs: 30, espipe: 29,
	esrch: 3, etimedout: 110, exdev: 18, enodata: 61, esocktnosupport: 94, edom: 33,
}
