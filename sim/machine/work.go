package machine

import (
	"fmt"
	"strings"
	"time"

	"muster/sim/internal/wasm"
)

// DefaultWorkLimit is the default of Program.WorkLimit: about half a minute of CPU time. Legitimate computation can
// take several seconds.
const DefaultWorkLimit = 40_000_000_000

// callWork is what a system call costs, in the same units (guest/restructure/meter.go).
const callWork = 100

// callTime is the further work that a system call stands for on a slow processor: Linux's own, and that of the code
// around the call, which has few loops to meter. It does not count towards the work limit.
const callTime = 2000

// SpinCode is the exit code of a process that exceeded its work limit. A shell reports the same for SIGXCPU.
const SpinCode = 152

// meterExport is the global that holds the work counter's address (guest/restructure/meter.go).
const meterExport = "work_left"

// findMeter returns the address of a module's work counter, or 0 if there is none.
func findMeter(m *wasm.Module) uint64 {
	index, found := m.Export(meterExport, wasm.GlobalKind)
	globals, _ := m.Globals()
	pages, _ := m.MemoryPages()
	if !found || int(index) >= len(globals) || pages == 0 || uint64(globals[index].Value) > uint64(pages)*pageSize-16 {
		return 0
	}
	return uint64(globals[index].Value)
}

// allowWork resets the work counter to the limit.
func (p *Process) allowWork() {
	p.timed = 0
	if p.meter != 0 {
		p.putUint64(p.meter, uint64(p.workLimit))
		p.resumeSpinning()
	}
}

// meterFloor is the offset from the work counter to the value below which the program calls overtime.
const meterFloor = 8

// checkAfter makes the program call overtime after more units of work.
func (p *Process) checkAfter(units int64) {
	p.putUint64(p.meter+meterFloor, uint64(max(0, p.workLeft()-units)))
}

// spendWork charges work to the counter. If that exhausts it, the program traps at its next check.
func (p *Process) spendWork(units int64) {
	if p.meter != 0 {
		p.putUint64(p.meter, uint64(p.int64(p.meter)-units))
	}
}

// SetSlowdown makes work take the given multiple of its time on a real processor. With 0 it takes no time.
func (p *Process) SetSlowdown(times float64) { p.slowdown = times }

// takeTime advances the program's clock by its work since the last call. Later sends are delayed accordingly.
func (p *Process) takeTime() {
	if p.slowdown == 0 || p.words == 0 {
		return
	}
	done := p.workDone()
	p.spend(time.Duration(float64(done-p.timed) * p.slowdown))
	p.timed = done
	p.kernel.Network.SetAhead(time.Duration(p.Busy()))
}

// Busy returns how far the program's clock is ahead of the machine's, in nanoseconds. It cannot resume before that time
// has passed.
func (p *Process) Busy() int64 {
	return p.int64(p.words+wordMono) - p.kernel.Clock.Mono(p.kernel.Queue.Now())
}

// workLeft returns how much more the program may do.
func (p *Process) workLeft() int64 {
	if p.meter == 0 {
		return 0
	}
	return p.int64(p.meter)
}

// workDone returns the work since the program resumed.
func (p *Process) workDone() int64 {
	if p.meter == 0 {
		return 0
	}
	return p.workLimit - p.workLeft()
}

// spun describes where a program exceeded its work limit. The text is part of the trace.
func (p *Process) spun(trap error) string {
	where := p.instance.callers(trap)
	where = where[:min(len(where), 8)]
	reason := fmt.Sprintf("it spins: it did %d units of work and did not wait in between", p.workDone())
	if len(where) > 0 {
		reason += "; it was in " + strings.Join(where, ", called by ")
	}
	return reason + "; if the loop is intended, call runtime.Gosched in it so that time passes"
}
