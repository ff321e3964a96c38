package machine

import "fmt"

// Signal is a signal number, which is the same in Linux and WASI.
type Signal uint8

// The supported signals.
const (
	Hangup    Signal = 1  // SIGHUP
	Interrupt Signal = 2  // SIGINT
	User1     Signal = 10 // SIGUSR1
	User2     Signal = 12 // SIGUSR2
	Terminate Signal = 15 // SIGTERM
)

var signalNames = map[Signal]string{
	Hangup: "SIGHUP", Interrupt: "SIGINT", User1: "SIGUSR1", User2: "SIGUSR2", Terminate: "SIGTERM",
}

// String returns the name of the signal on Linux.
func (s Signal) String() string {
	if name, ok := signalNames[s]; ok {
		return name
	}
	return fmt.Sprintf("signal %d", uint8(s))
}

// Check returns an error for an unsupported signal.
func (s Signal) Check() error {
	if _, ok := signalNames[s]; !ok {
		return fmt.Errorf("%s is not supported; use SIGHUP, SIGINT, SIGUSR1, SIGUSR2 or SIGTERM", s)
	}
	return nil
}

// Signal queues a signal for the next Run. If the program neither handles nor ignores it, it exits with code 128 plus
// the signal's number. Pending duplicates are merged, as on Linux.
func (p *Process) Signal(s Signal) { p.signals |= 1 << s }

// deliverSignals passes pending signals to the program, once its runtime has registered its words.
func (p *Process) deliverSignals() {
	if p.signals != 0 && p.words != 0 {
		p.putUint64(p.words+wordSignal, p.signals)
		p.signals = 0
	}
}
