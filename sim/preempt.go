package sim

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"time"

	"muster/sim/machine"
	"muster/sim/trace"
)

// Preemption selects where goroutines are delayed, and for how long. The zero value suits most programs.
type Preemption = machine.Preemption

// Frame is a place in a program's source.
type Frame = machine.Frame

// CheckSite returns an error unless site names source lines: a file with a line, such as store.go:88, or a file, a
// folder or a module alone.
func CheckSite(site string) error { return machine.CheckSite(site) }

// Delay records that a goroutine was delayed.
type Delay struct {
	// At is the true time at which the delay began. For is its length, by the machine's clock.
	At, For time.Duration
	Machine string
	// Goroutine is its number in the program's stack traces.
	Goroutine int64
	// Operation is what it was about to do, such as "Mutex.Lock()" or "select".
	Operation string
	// Frame is the innermost frame outside the standard library.
	Frame
	// Visit counts the preemption points of that line at that time, from 1 on.
	Visit int
}

// Recorded holds the delays of an earlier run, for Options.Follow.
type Recorded struct {
	// Until is the true time at which that run ended.
	Until time.Duration `json:"until_ns"`
	// Machines holds the delays by the machines' names. Their lines must be those of the present programs.
	Machines map[string][]RecordedDelay `json:"machines,omitempty"`
	// Forks holds the seeds with which that run was forked. A fork with any other seed draws its own delays.
	Forks []uint64 `json:"forks,omitempty"`
	// Drawn names the machines whose delays the seed draws all the same, because their programs have not changed.
	Drawn []string `json:"drawn,omitempty"`
}

// RecordedDelay is a Delay of an earlier run.
type RecordedDelay = machine.RecordedDelay

// String returns a sentence such as "n2: a goroutine was delayed 12 ms before `Mutex.Lock()` at store.go:88".
func (d Delay) String() string {
	return fmt.Sprintf("%s: a goroutine was delayed %s before `%s` at %s:%d",
		d.Machine, rounded(d.For), d.Operation, path.Base(d.File), d.Line)
}

// rounded formats a duration with two or three digits.
func rounded(d time.Duration) string {
	unit, name := time.Microsecond, " µs"
	if d >= time.Second {
		unit, name = time.Second, " s"
	} else if d >= time.Millisecond {
		unit, name = time.Millisecond, " ms"
	}
	if d >= 10*unit {
		d = d.Round(unit)
	}
	return strconv.FormatFloat(float64(d.Round(unit/10))/float64(unit), 'f', -1, 64) + name
}

// Preempt delays the machine's goroutines where they synchronize or make system calls, and lets them run in a seeded
// order, until StopPreempting. It replaces earlier settings, and lasts through restarts. The choices depend on the
// seed, the machine's name, the time and the program, but not on other faults.
func (m *Machine) Preempt(p Preemption) error {
	if err := errors.Join(m.usable(), p.Check()); err != nil {
		return m.fail("preempt", err)
	}
	m.world.record(trace.Record{Kind: trace.Preempt, Machine: m.name, Text: p.String()})
	m.preempter.Start(p)
	return nil
}

// StopPreempting undoes Preempt and cancels the pending calls of DelayAt. Goroutines that are being delayed wake as
// planned.
func (m *Machine) StopPreempting() error {
	if err := m.usable(); err != nil {
		return m.fail("stop preempting", err)
	}
	m.world.record(trace.Record{Kind: trace.Preempt, Machine: m.name})
	m.preempter.Stop()
	return nil
}

// DelayAt delays the next goroutine that reaches a site, once. To repeat a recorded Delay, call it with that delay's
// Site just before its time.
func (m *Machine) DelayAt(site string, d time.Duration) error {
	err := errors.Join(m.usable(), CheckSite(site))
	if d <= 0 {
		err = errors.Join(err, fmt.Errorf("the delay must be above 0, got %v", d))
	}
	if err != nil {
		return m.fail("delay a goroutine of", err)
	}
	m.world.record(trace.Record{Kind: trace.Preempt, Machine: m.name, Text: fmt.Sprintf("once for %v at %s", d, site)})
	m.preempter.DelayAt(site, d)
	return nil
}

// Delays returns how many delays Preempt and DelayAt have caused on the machine.
func (m *Machine) Delays() int { return m.delays }

// SetDelayed replaces Options.Delayed.
func (w *World) SetDelayed(delayed func(Delay)) { w.options.Delayed = delayed }

func (m *Machine) delayed(goroutine int64, lasts time.Duration, operation string, at Frame) {
	m.delays++
	if report := m.world.options.Delayed; report != nil {
		report(Delay{m.world.Now(), lasts, m.name, goroutine, operation, at, m.process.LastVisit()})
	}
}
