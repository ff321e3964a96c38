package main

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["system-files"] = systemFiles
	programs["own-system-files"] = ownSystemFiles
}

func lists(directory string, names ...string) bool {
	all := must(must(os.Open(directory)).Readdirnames(-1))
	return !slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(all, name) })
}

// systemFiles uses /dev, /proc and /etc.
func systemFiles() {
	enter()
	for _, name := range []string{"null", "zero", "full", "random", "urandom"} {
		f, b := must(os.Create("/dev/"+name)), []byte("0123456789abcdef")
		var s unix.Stat_t
		mustDo(unix.Fstat(int(f.Fd()), &s))
		say(name, modeOf(f.Name()), unix.Major(s.Rdev), unix.Minor(s.Rdev), result(f.Write(b)), result(f.Read(b)),
			bytes.Count(b, []byte{0}) == len(b), string(b) == "0123456789abcdef", f.Sync(), f.Truncate(0),
			must(f.Seek(0, io.SeekEnd)), f.Close())
	}
	mustDo(os.Symlink("/dev/stdout", "log"))
	for _, path := range []string{"/dev/stdout", "/dev/fd/1", "log", "/dev/stderr"} {
		f := must(os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644))
		fmt.Fprintln(f, "through", path)
		say("closed", f.Close())
	}
	say("standard streams", quoted("/dev/stdin"), must(os.Stdin.Stat()).Mode(), must(os.Stdout.Stat()).Mode())

	pid := strconv.Itoa(os.Getpid())
	say("listed", lists("/", "dev", "proc", "sys", "etc", "tmp"), lists("/dev", "null", "fd"), lists("/usr", "bin"),
		lists("/etc", "passwd", "group"), lists("/proc", pid, "self", "stat"), lists("/proc/self/task", pid),
		lists("/proc/"+pid, "fd", "stat", "net"), lists("/proc/self/fd", "0", "1", "2"))
	say("links", must(os.Readlink("/proc/self")) == pid, must(os.Readlink("/proc/self/cwd")),
		must(os.Readlink("/dev/stdin")), must(filepath.EvalSymlinks("/dev/../proc/self/cwd/.")))
	say("missing", errorOf(os.Stat("/proc/4194305")), errorOf(os.Stat("/proc/self/fd/999")),
		errorOf(os.Stat("/dev/null/x")), errorOf(os.ReadFile("/proc")))
	f := must(os.Create("file"))
	must(f.WriteString("content"))
	entry := fmt.Sprint("/proc/self/fd/", f.Fd())
	say("a descriptor", must(os.Readlink(entry)), os.Remove("file"), quoted(entry),
		strings.HasSuffix(must(os.Readlink(entry)), " (deleted)"))
	say("in /proc", os.Chdir("/proc/self"), must(unix.Getwd()) == "/proc/"+pid, quoted("comm"),
		string(must(os.ReadFile("cmdline"))) == strings.Join(os.Args, "\x00")+"\x00",
		bytes.Contains(must(os.ReadFile("environ")), []byte("COLOUR=red\x00")), must(os.Stat("stat")).Size())
	stat := strings.Fields(string(must(os.ReadFile("stat"))))
	say("stat", len(stat), stat[0] == pid, stat[3] == strconv.Itoa(os.Getppid()), stat[37])
	var limit unix.Rlimit
	mustDo(unix.Getrlimit(unix.RLIMIT_NOFILE, &limit))
	say("limits", bytes.Contains(must(os.ReadFile("limits")),
		fmt.Appendf(nil, "Max open files            %-20d %-20d files", limit.Cur, limit.Max)))
	var info unix.Sysinfo_t
	mustDo(unix.Sysinfo(&info))
	var total uint64
	var up float64
	must(fmt.Sscanf(string(must(os.ReadFile("/proc/meminfo"))), "MemTotal: %d", &total))
	must(fmt.Sscan(string(must(os.ReadFile("/proc/uptime"))), &up))
	var name unix.Utsname
	mustDo(unix.Uname(&name))
	say("the machine", total<<10 == info.Totalram*uint64(info.Unit),
		max(up-float64(info.Uptime), float64(info.Uptime)-up) < 5,
		quoted("/proc/sys/kernel/hostname") == strconv.Quote(must(os.Hostname())+"\n"),
		quoted("/proc/sys/kernel/osrelease") == strconv.Quote(unix.ByteSliceToString(name.Release[:])+"\n"))
	const random = "/proc/sys/kernel/random/"
	say("identifiers", len(quoted(random+"boot_id")), quoted(random+"boot_id") == quoted(random+"boot_id"),
		quoted(random+"uuid") == quoted(random+"uuid"))
	uptime, before, after := must(os.Open("/proc/uptime")), make([]byte, 100), make([]byte, 100)
	uptime.ReadAt(before, 0)
	time.Sleep(30 * time.Millisecond)
	uptime.ReadAt(after, 0)
	say("read again", bytes.Equal(before, after))
	var system unix.Statfs_t
	say("file system", unix.Statfs("/proc/self/stat", &system), system.Type)

	executable := must(os.Executable())
	say("executable", filepath.IsAbs(executable), filepath.Base(executable), modeOf(executable)&0o100 != 0,
		int64(len(must(os.ReadFile(executable)))) == must(os.Stat("/proc/self/exe")).Size())
	say("users", must(user.Current()).Uid == strconv.Itoa(os.Getuid()), must(user.Lookup("root")).Uid,
		must(user.LookupGroupId("0")).Name)
}

// ownSystemFiles creates files among the virtual ones, and reads all. It runs only on simulated machines.
func ownSystemFiles() {
	mustDo(os.Mkdir("/proc", 0o755))
	mustDo(os.MkdirAll("/dev/shm/own", 0o755))
	mustDo(os.WriteFile("/proc/own", []byte("mine"), 0o644))
	mustDo(os.WriteFile(filepath.Join(filepath.Dir(must(os.Executable())), "data"), nil, 0o644))
	must(fmt.Fprintln(must(os.OpenFile("/etc/group", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)), "own:x:7:"))
	say("own", quoted("/proc/own"), lists("/proc", "own", "self"), lists("/dev", "shm", "null"),
		lists("/bin", "data", "reality"), must(user.LookupGroup("own")).Gid, must(user.LookupGroup("root")).Gid)
	say("attributes", errorOf(unix.Getxattr("/tmp", "user.a", nil)), errorOf(unix.Listxattr("/nothing", nil)))
	say("walk", filepath.WalkDir("/", func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			_, err = os.ReadFile(path)
		}
		return err
	}))
	unix.Sync()
}
