package simtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/assertions"
	executor "muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// print puts a line of a program into the test's log. It leaves out registries, whose lines would bury the others.
func (w *World) print(l sim.Line) {
	w.record.Lines = append(w.record.Lines, l)
	if w.execution.quiet || slices.Contains(w.record.Dependencies, l.Machine) {
		return
	}
	w.logEffect(fmt.Sprintf("%11s %s: %s\n", l.At.Round(time.Microsecond), l.Machine, l.Text))
}

// logEffect logs text, but not before the fault that is being injected.
func (w *World) logEffect(text string) {
	if w.injecting {
		w.held = append(w.held, text)
		return
	}
	fmt.Fprint(w.Output(), text)
}

// note logs an action of the test among the programs' output.
func (w *World) note(what ...string) {
	fmt.Fprintf(w.Output(), "%11s — %s\n", w.Now().Round(time.Microsecond), strings.Join(what, " "))
}

// asserted records an assertion of a program. It is judged in the end.
func (w *World) asserted(a sim.Assertion) {
	w.record.Assertions = append(w.record.Assertions, assertions.Record(a))
	if a.Failed() {
		w.note(a.String())
	}
}

// delayed records the delay of a goroutine. The log shows only the delays that were ordered one by one.
func (w *World) delayed(d sim.Delay) {
	delay := w.stage.Delayed(d)
	w.record.Delays = append(w.record.Delays, delay)
	if w.stage.single[delay.Fault] {
		w.note(delay.String())
	}
}

// faultKinds are the kinds of trace records that show a fault.
var faultKinds, _ = trace.ParseKinds("fault") // the name is valid

// changed notes the starts and ends of programs. It logs and records the faults that the test injects through
// World.Sim.
func (w *World) changed(r trace.Record) {
	w.observeProgram(r)
	if r.Kind == trace.DiskLoss {
		w.lost(r)
		return
	}
	if r.Kind == trace.Clock && w.record.Clocks == nil {
		for _, m := range w.machines {
			w.record.Clocks = append(w.record.Clocks, run.ClockSample{Machine: m.Name()})
		}
	}
	if w.injecting || !slices.Contains(faultKinds, r.Kind) && (r.Kind != trace.Boot || r.Number == 1) {
		return
	}
	text := strings.TrimSpace(r.Machine + " " + r.Describe())
	w.note(text)
	number := w.injector.Note(run.Injection{
		At: r.At, Until: r.At, Kind: "sim", Text: "use Sim: " + text, Machines: strings.Fields(
			r.Machine + " " + r.Peer),
	})
	w.stage.evidence[number] = executor.Evidence{HadEffect: true,
		Text: "assumed; only World.Inject measures the effect"}
}

// lost logs what a crash did to a file. If the stage did not inject the crash, it adds that to the crash's record.
func (w *World) lost(r trace.Record) {
	w.logEffect(fmt.Sprintf("%11s — on %s, %s\n", r.At.Round(time.Microsecond), r.Machine, r.Text))
	if w.injecting {
		return
	}
	crash := len(w.injector.Injections())
	evidence := w.stage.evidence[crash]
	evidence.Losses, evidence.AllLosses = sim.Losses(w.scheduler.sim.Machine(r.Machine))
	w.stage.evidence[crash] = evidence
}

// sampleEvery is the interval between samples of the machines' clocks.
const sampleEvery = 500 * time.Millisecond

// sampleClocks samples the clocks if that is due. It begins once one of them was changed.
func (w *World) sampleClocks(now time.Duration) {
	samples := w.record.Clocks
	if len(samples) == 0 || now < samples[len(samples)-1].T+sampleEvery {
		return
	}
	for _, m := range w.machines {
		w.record.Clocks = append(w.record.Clocks,
			run.ClockSample{T: now, Machine: m.Name(), Offset: m.machine.Clock().Skew()})
	}
}

// close ends the world, and hands its record to the execution.
func (w *World) close() {
	world := w.Sim()
	for _, m := range w.machines {
		m.reportFailure()
	}
	w.noteIneffective(true)
	w.execution.viewBefore(world, w.Now()+1)
	r := w.record
	r.Closed, r.Lasted, r.Injections = true, w.Now(), w.injector.Injections()
	r.TraceHash, r.TraceRecords, r.Fingerprint = world.TraceHash(), world.TraceRecords(), world.Fingerprint()
	r.Machines, r.Applications.Events = w.runMachines(), w.applicationEvents()
	for _, h := range r.Histories {
		h.Calm = w.calm()
	}
	w.scheduler.end()
	if err := world.Close(); err != nil {
		w.Error(err)
	}
	r.Trace = w.trace.Bytes()
	w.execution.mutex.Lock()
	defer w.execution.mutex.Unlock()
	w.execution.recorded = r
}

// runMachines returns the world's machines as a run lists them.
func (w *World) runMachines() (all []run.Machine) {
	for _, m := range w.scheduler.sim.Machines() {
		machine := run.Machine{Name: m.Name(), Address: m.Address().String(), Role: "workload"}
		if w.program(m.Name()) != nil {
			machine.Role = "node"
		}
		all = append(all, machine)
	}
	return all
}

// noteIneffective logs the faults that are over, or else all, if they had no effect. It logs each once.
func (w *World) noteIneffective(all bool) {
	for i, s := range w.injector.Injections() {
		over := s.Kind.Lasts() && s.Until > 0
		if !s.HadEffect && s.Skipped == "" && (all || over) && !w.ineffective[i] {
			w.ineffective[i] = true
			w.note(simtestcore.DescribeInjection(s))
		}
	}
}

// calm returns the time of the last step that injected or undid a fault.
func (w *World) calm() (at time.Duration) {
	for _, s := range w.injector.Injections() {
		at = max(at, s.At)
	}
	return at
}
