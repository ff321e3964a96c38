package execution

import (
	"cmp"
	"errors"
	"slices"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/records"
	"muster/model/run"
)

// NoFolder, in place of a run folder, keeps a simulated run in memory. It is for runs that are judged and discarded;
// see [Execution.Input]. Such a run has only the hash of its trace and no checkpoints, and its forks have no folder
// either. It is not a valid path.
const NoFolder run.Folder = "\x00"

var errNoFolder = errors.New("a run without a folder has no checkpoints")

// memoryOutput holds what checkers and searches read of a run. Forks share its values, so nobody may change them.
type memoryOutput struct {
	history    records.List[model.Record]
	delays     records.List[run.Delay]
	assertions []run.Assertion
	logs       map[string][]run.LogLine
	events     map[string][]run.NodeEvent
}

func newMemoryOutput() *memoryOutput {
	return &memoryOutput{logs: map[string][]run.LogLine{}, events: map[string][]run.NodeEvent{}}
}

func (o *memoryOutput) record(r model.Record) error {
	o.history.Add(r)
	return nil
}

func (o *memoryOutput) log(machine string, line run.LogLine, event *run.NodeEvent) error {
	o.logs[machine] = append(o.logs[machine], line)
	if event != nil {
		o.events[machine] = append(o.events[machine], *event)
	}
	return nil
}

func (o *memoryOutput) delay(d run.Delay) error {
	o.delays.Add(d)
	return nil
}

func (o *memoryOutput) assertion(a run.Assertion) error {
	o.assertions = append(o.assertions, a)
	return nil
}

// clock drops the sample, which only reports show.
func (*memoryOutput) clock(run.ClockSample) error { return nil }

func (o *memoryOutput) fork(run.Folder, model.Header) (output, error) {
	f := newMemoryOutput()
	f.history, f.delays, f.assertions = o.history.Clone(), o.delays.Clone(), slices.Clip(o.assertions)
	for machine, lines := range o.logs {
		f.logs[machine], f.events[machine] = slices.Clip(lines), slices.Clip(o.events[machine])
	}
	return f, nil
}

func (*memoryOutput) flush() error { return nil }

func (*memoryOutput) close() error { return nil }

// Input is like [checker.ReadInput] for a run that has ended, with or without a folder. The caller must not change the
// result's slices and maps.
func (e *Execution) Input() (checker.Input, map[verdict.Property]verdict.Outcome, error) {
	o, inMemory := e.recorder.output.(*memoryOutput)
	if !inMemory {
		return checker.ReadInput(e.folder)
	}
	in, expected, err := checker.NewInput(e.run)
	in.Plan, in.DataLoss = e.wholePlan(), e.recorder.state().Tolerable
	in.History = model.History{Header: e.header, Records: o.history.All()}
	in.Delays, in.Assertions = o.delays.All(), o.assertions
	if e.run.Known.NeedsLogs() || e.hasApplications() {
		in.Logs = o.logs
	}
	for _, node := range e.run.Nodes() {
		in.Events = append(in.Events, o.events[node]...)
	}
	slices.SortStableFunc(in.Events, func(a, b run.NodeEvent) int { return cmp.Compare(a.T, b.T) })
	return in, expected, err
}

// Logs returns what a machine printed in a run that has ended, with or without a folder.
func (e *Execution) Logs(machine string) ([]run.LogLine, error) {
	if o, inMemory := e.recorder.output.(*memoryOutput); inMemory {
		return o.logs[machine], nil
	}
	return e.folder.ReadLogs(machine)
}
