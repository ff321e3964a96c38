package machine

import (
	"time"

	"github.com/tetratelabs/wazero/sys"
)

// A program runs as an ordinary user, who owns the whole disk and may bind any port.
const (
	userName = "muster"
	userID   = 1000 // also the ID of the user's group
)

// kernelRelease is the version of Linux that a machine claims to run.
const kernelRelease = "6.1.0"

// self is what a process knows of itself.
type self struct {
	pid    int32
	umask  uint32
	nice   int32
	limits [resources]limit
	traits traits

	started time.Duration // by the monotonic clock
}

// firstPID is the ID of a machine's first process. Each later one has a higher ID.
const firstPID = 1000

// parentPID is the process that has started every program: init.
const parentPID = 1

func newSelf(boot int) self {
	return self{pid: firstPID + int32(boot), umask: 0o022, limits: defaultLimits(), traits: traits{dumpable: 1}}
}

// is reports whether a call's argument names the process, as 0 does too.
func (s *self) is(pid int32) bool { return pid == 0 || pid == s.pid }

func succeed(*Process, *request) (int64, errno) { return 0, ok }

func returning(value int64, err errno) linuxCall {
	return func(*Process, *request) (int64, errno) { return value, err }
}

const anotherProgram = "starting another program"

func defineProcessCalls(t linuxTable) {
	defineIdentityCalls(t)
	definePrivilegeCalls(t)
	defineResourceCalls(t)
	defineSignalCalls(t)
	defineTimeCalls(t)
	t["exit_group"] = func(_ *Process, r *request) (int64, errno) { panic(sys.NewExitError(uint32(r.int(0) & 0xff))) }
	t["getrandom"] = func(p *Process, r *request) (int64, errno) {
		p.kernel.Random.Fill(p.bytes(r.at(0), r.at(1)))
		return int64(r.at(1)), ok
	}
	t["umask"] = func(p *Process, r *request) (int64, errno) {
		old := p.self.umask
		p.self.umask = uint32(r.int(0)) & 0o777
		return int64(old), ok
	}
	t["uname"] = func(p *Process, r *request) (int64, errno) {
		const field = 65
		for i, text := range []string{"Linux", p.kernel.Name, kernelRelease, "#1 SMP", "wasm", "(none)"} {
			to := p.bytes(r.at(0)+uint64(i)*field, field)
			clear(to)
			copy(to[:field-1], text)
		}
		return 0, ok
	}
	for _, name := range []string{"clone", "clone3", "execve", "execveat"} {
		t[name] = func(p *Process, r *request) (int64, errno) {
			return p.unimplemented(r, anotherProgram, enosys)
		}
	}
	t["wait4"], t["waitid"] = returning(0, echild), returning(0, echild)
	// Their callers only probe, and do without.
	t["pidfd_open"], t["riscv_hwprobe"] = returning(0, enosys), returning(0, enosys)
}

func defineIdentityCalls(t linuxTable) {
	pid := func(p *Process, _ *request) (int64, errno) { return int64(p.self.pid), ok }
	t["getpid"], t["gettid"], t["getpgid"], t["getsid"] = pid, pid, pid, pid
	t["getppid"] = returning(parentPID, ok)
	t["setpgid"], t["setsid"] = succeed, returning(0, eperm) // it leads its group and session already
	for _, name := range []string{"getuid", "geteuid", "getgid", "getegid"} {
		t[name] = returning(userID, ok)
	}
	t["getresuid"] = func(p *Process, r *request) (int64, errno) {
		for i := range 3 {
			p.putUint32(r.at(i), userID)
		}
		return 0, ok
	}
	t["getresgid"] = t["getresuid"]
	t["getgroups"] = func(p *Process, r *request) (int64, errno) {
		if r.int(0) > 0 {
			p.putUint32(r.at(1), userID)
		}
		return 1, ok
	}
	for name, count := range map[string]int{
		"setuid": 1, "setgid": 1, "setreuid": 2, "setregid": 2, "setresuid": 3, "setresgid": 3,
	} {
		t[name] = func(_ *Process, r *request) (int64, errno) {
			for i := range count {
				if id := r.int(i); id != -1 && id != userID {
					return 0, eperm
				}
			}
			return 0, ok
		}
	}
	for _, name := range []string{
		"setgroups", "sethostname", "chroot", "mount", "umount2", "reboot", "settimeofday", "clock_settime",
	} {
		t[name] = returning(0, eperm)
	}
}

func defineTimeCalls(t linuxTable) {
	t["clock_gettime"] = func(p *Process, r *request) (int64, errno) {
		now, err := p.clockTime(r.int(0))
		if err == ok {
			p.putTime(r.at(1), now)
		}
		return 0, err
	}
	t["clock_getres"] = func(p *Process, r *request) (int64, errno) {
		_, err := p.clockTime(r.int(0))
		if err == ok && r.at(1) != 0 {
			p.putTime(r.at(1), 1)
		}
		return 0, err
	}
	t["gettimeofday"] = func(p *Process, r *request) (int64, errno) {
		now, _ := p.clockTime(0)
		if r.at(0) != 0 {
			p.putUint64(r.at(0), uint64(now/1e9))
			p.putUint64(r.at(0)+8, uint64(now%1e9/1e3))
		}
		return 0, ok
	}
	t["nanosleep"] = func(p *Process, r *request) (int64, errno) { return p.sleepFor(r, r.at(0), 0) }
	t["clock_nanosleep"] = func(p *Process, r *request) (int64, errno) {
		now, err := p.clockTime(r.int(0))
		if err != ok {
			return 0, err
		}
		if absolute := r.int(1)&1 != 0; !absolute {
			now = 0
		}
		return p.sleepFor(r, r.at(2), time.Duration(now))
	}
}

// sleepFor sleeps for the struct timespec at an address, less what has passed.
func (p *Process) sleepFor(r *request, at uint64, passed time.Duration) (int64, errno) {
	d, err := p.duration(at)
	if err == ok && d == passed {
		p.pass(p.mono())
	}
	if err != ok || r.state != 0 || d <= passed {
		return 0, err
	}
	return r.sleep(d-passed, 1)
}

// clockTime returns the time of one of Linux's clocks, in nanoseconds.
func (p *Process) clockTime(clock int32) (int64, errno) {
	switch clock {
	case 0, 5, 11: // CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_TAI
		return p.int64(p.words + wordWall), ok
	case 1, 4, 6, 7: // CLOCK_MONOTONIC, CLOCK_MONOTONIC_RAW, CLOCK_MONOTONIC_COARSE, CLOCK_BOOTTIME
		return p.mono(), ok
	case 2, 3: // the CPU time of the process and of the thread: computing takes no time
		return 0, ok
	}
	return 0, einval
}
