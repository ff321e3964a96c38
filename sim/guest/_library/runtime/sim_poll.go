//go:build wasip1

package runtime

//graft:drop netpoll_wasip1.go

// The simulator tracks the file descriptors that goroutines wait for (machine_arm) and reports those that are ready
// (machine_poll). The cost of a wake-up therefore depends only on the number of ready descriptors.

// polled holds the poll descriptor of each file descriptor.
var polled []*pollDesc

// pollMode is a set of directions, in the simulator's encoding.
type pollMode = uint32

const (
	pollRead  pollMode = 1
	pollWrite pollMode = 2
)

// allCallers stands for the goroutines that are blocked in system calls, in the results of machine_poll.
const allCallers = 1<<32 - 1

// machine_arm requests one wake-up when fd is ready in that direction. If it already is, machine.ready counts it now.
//
//go:wasmimport sim arm
func machine_arm(fd int32, mode pollMode)

// machine_poll takes up to n file descriptors that have become ready, each as fd<<2 | directions, and returns their number.
//
//go:wasmimport sim poll
//go:noescape
func machine_poll(ready *uint32, n size) size

// machine_register announces that goroutines will wait for fd. It returns 0 or one of the errors below.
//
//go:wasmimport sim register
func machine_register(fd int32) int32

const (
	pollRefused = 1  // EPERM: it is a file, which is always ready
	pollExists  = 17 // EEXIST: it has been registered since it was opened
)

func netpollinit() {}

func netpollIsPollDescriptor(fd uintptr) bool {
	return false
}

// netpollopen rejects what epoll does: files, and a second os.File for one descriptor. They have no deadlines, and
// never wait in the poller.
func netpollopen(fd uintptr, pd *pollDesc) int32 {
	if err := machine_register(int32(fd)); err == pollRefused || err == pollExists && polled[fd] != nil {
		return err
	}
	for uintptr(len(polled)) <= fd {
		polled = append(polled, nil)
	}
	polled[fd] = pd
	return 0
}

func netpollarm(pd *pollDesc, mode int) {
	if mode == 'r' {
		machine_arm(int32(pd.fd), pollRead)
	} else {
		machine_arm(int32(pd.fd), pollWrite)
	}
}

// netpollclose unregisters fd. The simulator does the same when fd is closed.
func netpollclose(fd uintptr) int32 {
	polled[fd] = nil
	return 0
}

func netpollBreak() {}

// netpoll returns the goroutines whose file descriptors are ready. It ignores delay, because beforeIdle does the wait.
func netpoll(delay int64) (gList, int32) {
	var toRun gList
	var delta int32
	for machine.ready != 0 {
		var ready [32]uint32
		n := machine_poll(&ready[0], size(len(ready)))
		for _, r := range ready[:n] {
			if r == allCallers {
				delta += machineWakeCallers(&toRun)
				continue
			}
			pd := polled[r>>2]
			if pd == nil {
				continue
			}
			var mode int32
			if r&pollRead != 0 {
				mode += 'r'
			}
			if r&pollWrite != 0 {
				mode += 'w'
			}
			delta += netpollready(&toRun, pd, mode)
		}
	}
	return toRun, delta
}
