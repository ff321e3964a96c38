package simtestcore

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"muster/checker"
	"muster/checker/consistency"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/scenarios"
	"muster/sim/trace"
)

// WriteFolder writes an execution as a judged run folder, in place of anything but a live run. test is the test's
// name, and replay the command that repeats it.
func (r Result) WriteFolder(folder run.Folder, test, replay string) error {
	if err := runfiles.RefuseLive(folder); err != nil {
		return err
	}
	in := r.Applications.addedTo(r.input(test, replay))
	verdicts := r.verdictsByProperty()
	for _, v := range verdicts {
		in.Run.Expect[string(v.Property)] = string(verdict.Holds)
	}
	var records bytes.Buffer
	err := errors.Join(os.RemoveAll(string(folder)), model.WriteHistory(&records, in.History))
	err = errors.Join(err, os.MkdirAll(folder.Path(run.LogsFolder), 0o777),
		folder.WriteFile(run.HistoryFile, records.Bytes()), folder.WriteFile(run.FullTraceFile, r.Trace),
		folder.WriteJSON(run.PlanFile, in.Plan), writeLines(folder, run.ClocksFile, r.Clocks), r.writeLogs(folder),
		checker.WriteVerdicts(folder, verdicts), checker.WriteFigures(folder, checker.Measure(in)))
	if len(r.Delays) > 0 {
		err = errors.Join(err, writeLines(folder, run.DelaysFile, r.Delays))
	}
	if len(r.Assertions) > 0 {
		err = errors.Join(err, writeLines(folder, run.AssertionsFile, r.Assertions))
	}
	if err == nil {
		err = folder.Seal(&in.Run)
	}
	if err != nil {
		return fmt.Errorf("writing the run folder %s: %w", folder, err)
	}
	return nil
}

// input returns the execution as checkers and reports see a run. Every machine with a program is a node in it.
func (r Result) input(test, replay string) checker.Input {
	const profile = "go test"
	in := checker.Input{Plan: run.Plan{Format: run.Format, Injections: append([]run.Injection{}, r.Injections...)}}
	in.History.Records, in.Delays = consistency.Records(r.ops()), r.Delays
	in.Run = run.Run{
		Format: run.Format, Scenario: test, Claim: "A test with package simtest.", Seed: r.Actual.Seed,
		Stage: scenarios.StageSimulated, Profile: profile, Lasted: r.Lasted, Machines: r.Machines,
		Versions: map[string]string{"go": runtime.Version()}, Options: map[string]string{run.OptionTest: test},
		Replay: replay, TraceHash: trace.FormatHash(r.TraceHash), TraceRecords: r.TraceRecords,
		HistoryRecords: len(in.History.Records), Expect: map[string]string{},
	}
	in.History.Header = model.Header{
		Format: model.HistoryFormat, Scenario: test, Seed: r.Actual.Seed, Stage: scenarios.StageSimulated,
		Profile: profile, Nodes: in.Run.Nodes(), End: r.Lasted,
	}
	return in
}

// verdictsByProperty returns one verdict for each property: its first failure, if it has one.
func (r Result) verdictsByProperty() (verdicts []verdict.Verdict) {
	for _, v := range slices.Concat(r.Failures(), r.Verdicts) {
		if !slices.ContainsFunc(verdicts, func(other verdict.Verdict) bool { return other.Property == v.Property }) {
			verdicts = append(verdicts, v)
		}
	}
	return verdicts
}

func (r Result) writeLogs(folder run.Folder) (err error) {
	logs := map[string][]run.LogLine{}
	for _, l := range r.Lines {
		logs[l.Machine] = append(logs[l.Machine], run.LogLine{T: l.At, Boot: l.Boot, Stream: l.Stream, Text: l.Text})
	}
	for machine, lines := range logs {
		err = errors.Join(err, writeLines(folder, filepath.Join(run.LogsFolder, machine+".jsonl"), lines))
	}
	return err
}

func writeLines[T any](folder run.Folder, name string, values []T) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	for _, value := range values {
		if err := encoder.Encode(value); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return folder.WriteFile(name, text.Bytes())
}
