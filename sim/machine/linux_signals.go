package machine

import (
	"fmt"

	"github.com/tetratelabs/wazero/sys"
)

// Signals that no program can handle, and the first that the guest's runtime does not know.
const (
	killSignal, stopSignal = 9, 19
	realTimeSignal         = 32
)

func defineSignalCalls(t linuxTable) {
	t["kill"] = func(p *Process, r *request) (int64, errno) {
		pid := r.int(0)
		if pid == -p.self.pid { // its process group
			pid = 0
		}
		return p.signalProcess(r, pid, r.int(1))
	}
	t["tkill"] = func(p *Process, r *request) (int64, errno) { return p.signalProcess(r, r.int(0), r.int(1)) }
	t["tgkill"] = func(p *Process, r *request) (int64, errno) { return p.signalProcess(r, r.int(0), r.int(2)) }
}

// signalProcess raises a signal that the program sends.
func (p *Process) signalProcess(r *request, pid, signal int32) (int64, errno) {
	switch {
	case signal < 0 || signal > 64:
		return 0, einval
	case pid == parentPID:
		return 0, eperm
	case !p.self.is(pid):
		return 0, esrch
	case signal == killSignal:
		panic(sys.NewExitError(128 + killSignal))
	case signal == stopSignal || signal >= realTimeSignal:
		return p.unimplemented(r, fmt.Sprint("sending signal ", signal), einval)
	case signal != 0:
		p.signalCaller(Signal(signal))
	}
	return 0, ok
}

// Signals that system calls raise.
const (
	brokenPipe   Signal = 13 // SIGPIPE
	fileTooLarge Signal = 25 // SIGXFSZ
)

// signalCaller raises a signal that the program gets before its system call returns.
func (p *Process) signalCaller(s Signal) {
	p.putUint64(p.words+wordSignal, uint64(p.int64(p.words+wordSignal))|1<<s)
}

// signalBrokenPipe raises SIGPIPE if a write to a pipe or a stream has failed with EPIPE.
func (p *Process) signalBrokenPipe(d *descriptor, flags int32, err errno) {
	if err == epipe && flags&messageNoSignal == 0 && !p.keepsBounds(d) {
		p.signalCaller(brokenPipe)
	}
}
