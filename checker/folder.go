package checker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/records"
	"muster/model/run"
)

// VerdictsFormat is the version of verdicts.json that this code writes.
const VerdictsFormat = 1

// Judgement is the part of a scenario that checkers need. It is read from the details in run.json, so that a run can be
// judged without the catalog.
type Judgement struct {
	Bounds         history.Bounds           `json:"bounds,omitzero"`
	Sometimes      []history.Condition      `json:"sometimes,omitempty"`
	Objectives     measure.Objectives       `json:"objectives,omitzero"`
	ZoneObjectives []measure.ZoneObjectives `json:"zone_objectives,omitempty"`
}

type verdictsFile struct {
	Format int `json:"format"`
	// Incidents are those of all verdicts together.
	Incidents []verdict.Incident `json:"incidents,omitempty"`
	Verdicts  []verdict.Verdict  `json:"verdicts"`
}

// WriteVerdicts writes verdicts.json.
func WriteVerdicts(folder run.Folder, verdicts []verdict.Verdict) error {
	return folder.WriteJSON(run.VerdictsFile,
		verdictsFile{Format: VerdictsFormat, Incidents: Incidents(verdicts), Verdicts: verdicts})
}

// Judged is all that the checkers derive from a run.
type Judged struct {
	Verdicts []verdict.Verdict
	// Figures are zero if the folder has none.
	Figures measure.Figures
}

// ReadJudged reads verdicts.json and figures.json, or judges the run again if they are outdated. Its error wraps
// fs.ErrNotExist if the run has no verdicts; any figures are then returned too.
func ReadJudged(folder run.Folder) (Judged, error) {
	verdicts, verdictsErr := ReadStoredVerdicts(folder)
	figures, figuresErr := ReadFigures(folder)
	j := Judged{Verdicts: verdicts, Figures: figures}
	switch {
	case verdictsErr != nil:
		return j, fmt.Errorf("reading a run's verdicts: %w", verdictsErr)
	case errors.Is(figuresErr, fs.ErrNotExist):
	case figuresErr != nil:
		return j, fmt.Errorf("reading a run's figures: %w", figuresErr)
	case figures.Format < measure.FiguresFormat:
		j = j.upgraded(folder)
	}
	return j, nil
}

// ReadVerdicts is like ReadJudged, but returns only the verdicts.
func ReadVerdicts(folder run.Folder) ([]verdict.Verdict, error) {
	j, err := ReadJudged(folder)
	return j.Verdicts, err
}

// ReadStoredVerdicts reads verdicts.json as it is stored. Use ReadJudged unless this build has judged the run.
func ReadStoredVerdicts(folder run.Folder) ([]verdict.Verdict, error) {
	var file verdictsFile
	if err := folder.ReadJSON(run.VerdictsFile, &file); err != nil {
		return nil, err
	}
	if err := folder.CheckFormat(run.VerdictsFile, file.Format, VerdictsFormat); err != nil {
		return nil, err
	}
	return file.Verdicts, nil
}

// WriteFigures writes figures.json.
func WriteFigures(folder run.Folder, figures measure.Figures) error {
	return folder.WriteJSON(run.FiguresFile, figures)
}

// ReadFigures reads figures.json as it is stored. Use ReadJudged unless this build has judged the run.
func ReadFigures(folder run.Folder) (measure.Figures, error) {
	var figures measure.Figures
	if err := folder.ReadJSON(run.FiguresFile, &figures); err != nil {
		return measure.Figures{}, err
	}
	if err := folder.CheckFormat(run.FiguresFile, figures.Format, measure.FiguresFormat); err != nil {
		return measure.Figures{}, err
	}
	return figures, nil
}

// NewInput returns the part of the checkers' input that run.json holds, and the expected outcomes.
func NewInput(r run.Run) (Input, map[verdict.Property]verdict.Outcome, error) {
	in := Input{Run: r}
	if err := history.ValidateTolerances(r); err != nil {
		return in, nil, err
	}
	var judgement Judgement
	if len(r.Details) > 0 {
		if err := json.Unmarshal(r.Details, &judgement); err != nil {
			return in, nil, fmt.Errorf(`details must be a scenario with valid "bounds" and "sometimes" fields: %w`, err)
		}
	}
	in.Bounds, in.Sometimes, in.Objectives = judgement.Bounds, judgement.Sometimes, judgement.Objectives
	in.ZoneObjectives = judgement.ZoneObjectives
	expected := make(map[verdict.Property]verdict.Outcome, len(r.Expect))
	for property, outcome := range r.Expect {
		expected[verdict.Property(property)] = verdict.Outcome(outcome)
	}
	return in, expected, nil
}

// ReadInput reads the checkers' input and the expected outcomes from a run folder. It fails if the folder is damaged.
// If a user's commands injected the faults, the plan says what the history shows of their effect.
func ReadInput(folder run.Folder) (Input, map[verdict.Property]verdict.Outcome, error) {
	return readInput(folder, folder.Intact, records.Read)
}

// readInput is like ReadInput, with the functions that look for damage and read the history.
func readInput(
	folder run.Folder, intact func(run.Run) error, readHistory func(run.Folder) (model.History, error),
) (Input, map[verdict.Property]verdict.Outcome, error) {
	r, err := folder.ReadRun()
	if err != nil {
		return Input{Folder: folder, Run: r}, nil, err
	}
	in, expected, err := NewInput(r)
	in.Folder = folder
	if err != nil {
		return in, nil, fmt.Errorf("%s: %w", folder.Path(run.RunFile), err)
	}
	if err := intact(in.Run); err != nil {
		return in, nil, err
	}
	in.Plan, err = folder.ReadPlan()
	if err != nil {
		return in, nil, err
	}
	if len(in.Plan.Injections) > 0 { // otherwise the file may be missing
		if err := folder.ReadJSON(run.PlanFile, &in.DataLoss); err != nil {
			return in, nil, err
		}
	}
	in.History, err = readHistory(folder)
	if err != nil {
		return in, nil, err
	}
	in.Run = in.Run.Upgraded(in.History)
	if want, have := in.Run.HistoryRecords, len(in.History.Records); want != 0 && have != want {
		return in, nil, fmt.Errorf("%s is damaged: it contains %d of the run's %d records",
			folder.Path(folder.HistoryName()), have, want)
	}
	in.Events, err = folder.NodeEvents()
	if err != nil {
		return in, nil, err
	}
	in.Logs, err = readLogs(folder, r)
	if err != nil {
		return in, nil, err
	}
	in.Delays, err = folder.Delays()
	if err != nil {
		return in, nil, err
	}
	in.Assertions, err = folder.Assertions()
	if err != nil {
		return in, nil, err
	}
	if !facts.RecordsEffects(r) {
		in.Plan = in.indexed().Plan
	}
	return in, expected, nil
}

// readLogs returns Input.Logs.
func readLogs(folder run.Folder, r run.Run) (logs map[string][]run.LogLine, err error) {
	var machines []string
	if r.Known.NeedsLogs() {
		machines = r.Nodes()
	}
	for _, m := range r.Applications() {
		machines = append(machines, m.Name)
	}
	for _, machine := range machines {
		if logs == nil {
			logs = map[string][]run.LogLine{}
		}
		if logs[machine], err = folder.ReadLogs(machine); err != nil {
			return nil, err
		}
	}
	return logs, nil
}

// JudgeFolder judges a run by the bounds, tolerances and expectations in its folder, and writes verdicts.json and
// figures.json there. It can be repeated at any time. If ctx ends first, it returns at once and writes nothing.
func JudgeFolder(ctx context.Context, folder run.Folder) ([]verdict.Verdict, measure.Figures, error) {
	j, _, err := ReadAndJudge(ctx, folder, false)
	return j.Verdicts, j.Figures, err
}

// ReadAndJudge is like JudgeFolder, and also returns what it has read. The caller must not change that. isNew says that
// the caller has just written the run, so that its checksums need not be verified.
func ReadAndJudge(ctx context.Context, folder run.Folder, isNew bool) (Judged, Input, error) {
	intact := folder.Intact
	if isNew {
		intact = func(run.Run) error { return nil }
	}
	var in Input
	j, err := Interruptibly(ctx, func() (_ Judged, err error) {
		var expected map[verdict.Property]verdict.Outcome
		if in, expected, err = readInput(folder, intact, records.ReadShared); err != nil {
			return Judged{}, err
		}
		return derive(ctx, in, expected), nil
	})
	switch {
	case ctx.Err() != nil:
		return Judged{}, Input{}, fmt.Errorf("judging %s was interrupted: %w", folder, ctx.Err())
	case err != nil:
		return Judged{}, Input{}, fmt.Errorf("judging %s: %w", folder, err)
	}
	if err := WriteVerdicts(folder, j.Verdicts); err != nil {
		return Judged{}, Input{}, err
	}
	return j, in, WriteFigures(folder, j.Figures)
}

// Interruptibly returns the result of a long computation, or the error of ctx as soon as that ends. The computation may
// then continue in the background, so it must not write files.
func Interruptibly[T any](ctx context.Context, compute func() (T, error)) (none T, _ error) {
	var result T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = compute()
		done <- err
	}()
	select {
	case err := <-done:
		if ctx.Err() == nil { // otherwise the parts that watch ctx were cut short
			return result, err
		}
	case <-ctx.Done():
	}
	return none, ctx.Err()
}

// derive judges and measures a run.
func derive(ctx context.Context, in Input, expected map[verdict.Property]verdict.Outcome) Judged {
	indexed := in.indexed()
	verdicts := judge(ctx, indexed, expected, in.allObjectives())
	return Judged{Verdicts: verdicts, Figures: figuresOf(indexed, verdicts)}
}
