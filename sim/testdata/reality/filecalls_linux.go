package main

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["file-calls"] = fileCalls
	programs["ext4"] = ext4
	programs["record-locks"] = recordLocks
}

func quoted(path string) string { return strconv.Quote(string(must(os.ReadFile(path)))) }

// fileCalls makes the system calls on files that package os does not offer.
func fileCalls() {
	enter()
	mustDo(os.WriteFile("a", []byte("0123456789"), 0o644))
	mustDo(os.MkdirAll("folder/inner", 0o755))
	mustDo(os.Symlink("a", "link"))
	mustDo(os.Symlink("folder", "way"))
	a, b := must(unix.Open("a", unix.O_RDWR|unix.O_NOATIME, 0)), must(unix.Open("b", unix.O_RDWR|unix.O_CREAT, 0o644))
	say("pwritev", result(unix.Pwritev(b, [][]byte{[]byte("ab"), nil, []byte("cd")}, 2)), quoted("b"))
	pieces := [][]byte{make([]byte, 3), make([]byte, 9)}
	say("preadv", result(unix.Preadv(a, pieces, 4)), fmt.Sprintf("%q", pieces), must(unix.Seek(a, 0, io.SeekCurrent)))
	say("preadv2", result(unix.Preadv2(a, pieces[:1], -1, 0)), string(pieces[0]), must(unix.Seek(a, 0, io.SeekCurrent)))
	appending := must(unix.Open("b", unix.O_WRONLY|unix.O_APPEND|unix.O_CLOEXEC, 0))
	say("pwrite appends", result(unix.Pwrite(appending, []byte("!"), 0)), quoted("b"))
	say("flags", must(unix.FcntlInt(uintptr(appending), unix.F_GETFD, 0)),
		must(unix.FcntlInt(uintptr(a), unix.F_GETFL, 0))&(unix.O_NOATIME|unix.O_ACCMODE))

	from, to := int64(8), int64(1)
	say("copy a range", result(unix.CopyFileRange(a, &from, b, &to, 100, 0)), from, to, quoted("b"))
	say("copy at the offsets", result(unix.CopyFileRange(a, nil, b, nil, 2, 0)), quoted("b"),
		must(unix.Seek(a, 0, io.SeekCurrent)), must(unix.Seek(b, 0, io.SeekCurrent)))
	say("copy at the end", result(unix.CopyFileRange(a, &from, b, nil, 2, 0)))
	from, to = 0, 2
	say("copy over itself", errorOf(unix.CopyFileRange(a, &from, a, &to, 5, 0)))
	say("copy for appending", errorOf(unix.CopyFileRange(a, nil, appending, nil, 5, 0)))

	say("data and holes", must(unix.Seek(a, 3, unix.SEEK_DATA)), must(unix.Seek(a, 3, unix.SEEK_HOLE)),
		errorOf(unix.Seek(a, 10, unix.SEEK_DATA)))
	say("syncs", unix.Fdatasync(a), unix.SyncFileRange(a, 0, 0, unix.SYNC_FILE_RANGE_WRITE),
		unix.SyncFileRange(a, 0, 0, 8), unix.SyncFileRange(a, -1, 0, 0), unix.Syncfs(-1))
	say("advice", unix.Fadvise(a, 0, 0, unix.FADV_RANDOM), unix.Fadvise(a, 0, 0, 77))
	say("do not replace", unix.Renameat2(unix.AT_FDCWD, "a", unix.AT_FDCWD, "b", unix.RENAME_NOREPLACE))
	say("dots", unix.Rename("folder/.", "x"), unix.Rmdir("folder/."), unix.Rmdir("folder/inner/.."),
		unix.Unlink("folder/."), unix.Mkdir("folder/..", 0o755))
	say("slashes", unix.Unlink("a/"), unix.Rmdir("way/"), modeOf("way/").IsDir(), tryOpen("new/", unix.O_CREAT),
		unix.Rename("a", "new/"), unix.Mkdir("made/", 0o755), unix.Symlink("a", "new/"))

	var x unix.Statx_t
	var s unix.Stat_t
	say("statx", unix.Statx(unix.AT_FDCWD, "link", 0, unix.STATX_BASIC_STATS, &x), unix.Fstat(a, &s), x.Size, x.Nlink,
		x.Ino == s.Ino, uint32(x.Mode) == s.Mode, x.Mtime.Sec == s.Mtim.Sec, int64(x.Mtime.Nsec) == s.Mtim.Nsec,
		unix.Mkdev(x.Dev_major, x.Dev_minor) == s.Dev)
	mustDo(os.Chtimes("a", time.Unix(1, 2), time.Unix(-3, 4)))
	say("times", unix.Fstat(a, &s), s.Atim, s.Mtim, time.Since(time.Unix(s.Ctim.Unix())).Abs() < time.Minute)

	path := must(unix.Open("link", unix.O_PATH|unix.O_NOFOLLOW, 0))
	target := make([]byte, 10)
	say("a path only", errorOf(unix.Read(path, target)), unix.Fsync(path), unix.Fchmod(path, 0), unix.Fstat(path, &s),
		s.Mode&unix.S_IFMT == unix.S_IFLNK, string(target[:must(unix.Readlinkat(path, "", target))]))
	path = must(unix.Open("folder", unix.O_PATH, 0))
	say("relative to it", unix.Fstatat(path, "../a", &s, 0), s.Size, unix.Fstatat(a, "x", &s, 0),
		errorOf(unix.Getdents(path, target)))

	here := must(os.Open("."))
	say("a moved working directory", os.Chdir("way/inner"), os.Rename("../../folder", "../../moved"),
		must(syscall.Getwd()))
	say("a removed one", os.Remove("../inner"), errorOf(syscall.Getwd()), tryOpen("x", unix.O_CREAT), here.Chdir())

	first, second := must(os.Open("a")), must(os.Open("a"))
	mustDo(unix.Flock(int(first.Fd()), unix.LOCK_EX))
	closed := false
	time.AfterFunc(20*time.Millisecond, func() { closed = true; first.Close() })
	say("wait for a lock", unix.Flock(int(second.Fd()), unix.LOCK_SH), closed)
}

// ext4 makes the calls whose results depend on the file system.
func ext4() {
	enter()
	var fs unix.Statfs_t
	say("statfs", unix.Statfs(".", &fs), fs.Type, fs.Bsize, fs.Namelen, 0 < fs.Bavail && fs.Bavail <= fs.Blocks,
		0 < fs.Ffree && fs.Ffree < fs.Files, unix.Statfs("nothing", &fs))

	const page, keep = 4096, unix.FALLOC_FL_KEEP_SIZE
	fd := must(unix.Open("file", unix.O_RDWR|unix.O_CREAT, 0o644))
	must(unix.Write(fd, bytes.Repeat([]byte("x"), 3*page)))
	mustDo(unix.Fsync(fd))
	show := func(what string, err error) {
		var s unix.Stat_t
		mustDo(unix.Fstat(fd, &s))
		say(what, err, "size", s.Size, "pages", s.Blocks/8, "data", bytes.Count(must(os.ReadFile("file")), []byte("x")))
	}
	show("punch", unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE|keep, page-10, page+30))
	show("punch and grow", unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE, 0, page))
	show("allocate", unix.Fallocate(fd, 0, 0, 4*page+1))
	show("cut", unix.Ftruncate(fd, 2*page))
	show("allocate beyond the end", unix.Fallocate(fd, keep, 0, 9*page))
	show("truncate to the same size", unix.Ftruncate(fd, 2*page))
	show("zero", unix.Fallocate(fd, unix.FALLOC_FL_ZERO_RANGE|keep, 5, 10))
	show("zero and grow", unix.Fallocate(fd, unix.FALLOC_FL_ZERO_RANGE, 0, 3*page))
	say("refused", unix.Fallocate(fd, 0, 0, 0), unix.Fallocate(fd, 0, -1, 1), unix.Fallocate(fd, 0, 1<<62, 1<<62),
		unix.Fallocate(must(unix.Open("file", unix.O_RDONLY, 0)), 0, 0, 1))

	direct := must(unix.Open("file", unix.O_RDWR|unix.O_DIRECT, 0))
	aligned := must(unix.Mmap(-1, 0, page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE))
	say("direct", result(unix.Pwrite(direct, aligned, page)), result(unix.Pread(direct, aligned, page)),
		errorOf(unix.Pwrite(direct, aligned, 1)), errorOf(unix.Pread(direct, aligned[:100], page)),
		tryOpen(".", unix.O_DIRECT))

	for _, flags := range []int{0, unix.O_EXCL} {
		fd = must(unix.Open(".", unix.O_TMPFILE|unix.O_WRONLY|flags, 0o600))
		must(unix.Write(fd, []byte("unnamed")))
		say("link a file without a name", len(must(os.ReadDir("."))), unix.Linkat(unix.AT_FDCWD,
			fmt.Sprint("/proc/self/fd/", fd), unix.AT_FDCWD, fmt.Sprint("named", flags), unix.AT_SYMLINK_FOLLOW))
	}
	say("its content", quoted("named0"), modeOf("named0"), tryOpen(".", unix.O_TMPFILE))
}

// recordLocks takes random locks of the process and of open files, and closes and opens the files.
func recordLocks() {
	enter()
	mustDo(os.WriteFile("file", make([]byte, 10), 0o644))
	random := rand.New(rand.NewPCG(1, 0))
	open := func(i int) int { return must(unix.Open("file", []int{unix.O_RDWR, unix.O_RDWR, unix.O_RDONLY}[i], 0)) }
	fds := []int{open(0), open(1), open(2)}
	for range 2000 {
		i, command := random.IntN(3), []int{unix.F_SETLK, unix.F_OFD_SETLK}[random.IntN(2)]
		l := unix.Flock_t{Type: int16(random.IntN(3)), Whence: int16(random.IntN(3)), Start: random.Int64N(20) - 2,
			Len: random.Int64N(12) - 3}
		switch random.IntN(20) {
		case 0:
			mustDo(unix.Close(fds[i]))
			fds[i] = open(i)
		case 1:
			mustDo(unix.Close(must(unix.Dup(fds[i]))))
		case 2, 3, 4, 5, 6, 7:
			// No two owners have an exclusive lock on one byte, so the answer is definite.
			l = unix.Flock_t{Type: unix.F_RDLCK, Start: random.Int64N(30), Len: 1}
			err := unix.FcntlFlock(uintptr(fds[i]), command-1, &l)
			fmt.Println("ask", i, command, err, l.Type, l.Start, l.Len, min(l.Pid, 1))
		default:
			fmt.Println("lock", i, command, l.Type, l.Whence, l.Start, l.Len,
				unix.FcntlFlock(uintptr(fds[i]), command, &l))
		}
	}
	mustDo(unix.Close(fds[2]))
	mustDo(unix.Close(fds[1]))
	whole, closed := unix.Flock_t{Type: unix.F_WRLCK}, false
	mustDo(unix.FcntlFlock(uintptr(fds[0]), unix.F_OFD_SETLK, &whole))
	second := open(1)
	time.AfterFunc(20*time.Millisecond, func() { closed = true; unix.Close(fds[0]) })
	say("wait", unix.FcntlFlock(uintptr(second), unix.F_SETLKW, &whole), closed)
}
