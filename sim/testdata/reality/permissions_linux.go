package main

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

func init() {
	programs["permissions"] = permissions
	programs["privileges"] = privileges
}

func modeOf(path string) os.FileMode { return must(os.Lstat(path)).Mode() }

// tryOpen opens a file and closes it again.
func tryOpen(path string, flags int) error {
	fd, err := unix.Open(path, flags, 0o644)
	if err == nil {
		unix.Close(fd)
	}
	return err
}

// dropRoot makes the program an ordinary user.
func dropRoot() {
	if os.Getuid() == 0 {
		const nobody = 65534
		mustDo(syscall.Setgroups(nil))
		mustDo(syscall.Setgid(nobody))
		mustDo(syscall.Setuid(nobody))
	}
}

// privileges tries what an ordinary user may claim to be.
func privileges() {
	dropRoot()
	fd := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))[0]
	pid, uid, gid := int32(os.Getpid()), uint32(os.Getuid()), uint32(os.Getgid())
	for _, c := range []unix.Ucred{
		{Pid: pid, Uid: uid, Gid: gid}, {Uid: uid, Gid: gid}, {Pid: pid, Gid: gid}, {Pid: pid, Uid: uid},
		{Pid: pid, Uid: ^uint32(0), Gid: gid},
	} {
		say("credentials", unix.Sendmsg(fd, []byte{1}, unix.UnixCredentials(&c), nil, 0))
	}

	runtime.LockOSThread()
	var header unix.CapUserHeader
	sets := [2]unix.CapUserData{{Effective: 1}, {Permitted: 1}}
	say("version", unix.Capget(nil, nil), unix.Capget(&header, nil))
	say("capabilities", header.Version, unix.Capset(&header, &sets[0]), unix.Capget(&header, &sets[0]))
	say("none", sets[0].Effective, sets[1].Permitted, unix.Capset(&header, &sets[0]))
	for _, operations := range [][2]int{
		{unix.PR_SET_KEEPCAPS, unix.PR_GET_KEEPCAPS}, {unix.PR_SET_DUMPABLE, unix.PR_GET_DUMPABLE},
		{unix.PR_SET_NO_NEW_PRIVS, unix.PR_GET_NO_NEW_PRIVS},
	} {
		for _, value := range []uintptr{1, 0, 2} {
			say("prctl", operations, unix.Prctl(operations[0], value, 0, 0, 0),
				result(unix.PrctlRetInt(operations[1], 0, 0, 0, 0)))
		}
	}
	name, read := []byte("a name that is too long\x00"), make([]byte, 16)
	syscall.Syscall(unix.SYS_PRCTL, unix.PR_SET_NAME, uintptr(unsafe.Pointer(&name[0])), 0)
	syscall.Syscall(unix.SYS_PRCTL, unix.PR_GET_NAME, uintptr(unsafe.Pointer(&read[0])), 0)
	say("name", read)
}

// permissions tries what an ordinary user may do with the user's own files.
func permissions() {
	dropRoot()
	syscall.Umask(0o022)
	enter()
	mustDo(os.WriteFile("file", []byte("x"), 0o666))
	mustDo(os.Mkdir("folder", 0o777))
	mustDo(os.Symlink("file", "link"))
	say("modes", modeOf("."), modeOf("file"), modeOf("folder"), modeOf("link"))
	syscall.Umask(0o077)
	mustDo(os.WriteFile("folder/private", nil, 0o666))
	mustDo(os.Mkdir("folder/inner", 0o777))
	say("with a umask", modeOf("folder/private"), modeOf("folder/inner"))
	for _, mode := range []os.FileMode{0, 0o100, 0o200, 0o400, 0o077, 0o700 | os.ModeSetuid | os.ModeSticky} {
		mustDo(os.Chmod("link", mode))
		say(modeOf("file").String(), tryOpen("file", unix.O_RDONLY), tryOpen("file", unix.O_WRONLY),
			tryOpen("file", unix.O_RDWR), tryOpen("file", unix.O_RDONLY|unix.O_TRUNC), tryOpen("file", unix.O_PATH),
			unix.Truncate("file", 1))
		say("access", unix.Access("file", unix.F_OK), unix.Access("file", unix.R_OK), unix.Access("file", unix.W_OK),
			unix.Access("file", unix.X_OK))
	}
	for _, mode := range []os.FileMode{0, 0o100, 0o300, 0o500, 0o600, 0o700} {
		mustDo(os.Chmod("folder", mode))
		say(modeOf("folder").String(), errorOf(os.ReadDir("folder")), errorOf(os.Stat("folder/private")),
			errorOf(os.Stat("folder/nothing")))
		say("create", tryOpen("folder/new", unix.O_CREAT), unix.Mkdir("folder/sub", 0o700),
			unix.Mkdir("folder/inner", 0o700), unix.Symlink("x", "folder/soft"), unix.Link("file", "folder/hard"))
		say("rename", unix.Rename("folder/new", "folder/newer"), unix.Rename("folder/private", "folder/private2"),
			unix.Rename("folder/private2", "folder/private"))
		say("remove", unix.Unlink("folder/newer"), unix.Rmdir("folder/sub"), unix.Unlink("folder/soft"),
			unix.Unlink("folder/hard"))
	}
	mustDo(os.Chmod("folder/inner", 0o400))
	say("a read-only folder", unix.Rename("folder/inner", "inner"), unix.Chdir("folder/inner"),
		unix.Rename("folder/inner", "folder/other"))

	f := must(os.OpenFile("read-only", os.O_CREATE|os.O_WRONLY, 0o400))
	say("write to what was created read-only", errorOf(f.WriteString("x")), f.Chmod(0), errorOf(f.WriteString("x")))
	say("owner", f.Chown(-1, -1), f.Chown(os.Getuid(), os.Getgid()), f.Chown(0, -1), os.Lchown("link", -1, 0))
	stat := must(f.Stat()).Sys().(*syscall.Stat_t)
	say("owned", int(stat.Uid) == os.Getuid(), int(stat.Gid) == os.Getgid())
	say("remove a file without permissions", os.Remove("read-only"))
	say("mode of a link", unix.Fchmodat(unix.AT_FDCWD, "link", 0o600, unix.AT_SYMLINK_NOFOLLOW))
	say("nodes", unix.Mknod("plain", unix.S_IFREG|0o600, 0), unix.Mknod("socket", unix.S_IFSOCK|0o600, 0),
		unix.Mkfifo("fifo", 0o600), unix.Mknod("device", unix.S_IFCHR|0o600, 0x103))
	say("their modes", modeOf("plain"), modeOf("socket"), modeOf("fifo"), tryOpen("socket", unix.O_RDONLY))
	for _, e := range must(os.ReadDir(".")) {
		say("entry", e)
	}
	say("system files", tryOpen("/etc/passwd", unix.O_WRONLY), unix.Unlink("/dev/null"),
		tryOpen("/proc/version", unix.O_WRONLY), unix.Chmod("/dev/null", 0))
}
