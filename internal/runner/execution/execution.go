package execution

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/scenarios"
)

// Execution is a run in progress. It can be advanced (To), forked (Fork) and checkpointed (Keep, Restore). End
// completes its run folder. The caller closes the stage.
//
// An Execution is not safe for concurrent use, but forks are independent of each other.
type Execution struct {
	scenarios.Resolved
	// scenario is that of Resolved, and bounds are its bounds with the defaults filled in.
	scenario   scenarios.Scenario
	bounds     history.Bounds
	deployment Deployment
	stage      Stage
	folder     run.Folder
	header     model.Header
	recorder   *Recorder
	run        run.Run
	// plan has a record for each step done so far. Step n is at index n-1.
	plan run.Plan
	// late holds the lateness after each of the first steps; see latenessOf.
	late []time.Duration
	// unsavedSteps counts the last steps that plan.json lacks, which was written at savedAt.
	unsavedSteps int
	savedAt      time.Duration
	// flapping holds the intermittent cuts in force.
	flapping []flapping
	// progress is used only in a run with applications.
	progress progress
	// began is the wall time of the start.
	began time.Time
	// interruption is the error that ended the run early.
	interruption error
	// known is the folder that the replay commands of forks name; see KnownAs.
	known run.Folder
}

// Begin starts a run and boots its machines. It fails if the folder is unusable or a secret is missing. A failure to
// boot interrupts the run instead, and To and End return it. See Drive.
func Begin(ctx context.Context, stage Stage, resolved scenarios.Resolved, folder run.Folder) (*Execution, error) {
	e, err := prepare(stage, resolved, folder)
	if err != nil {
		return nil, err
	}
	if err := e.startRecorder(); err != nil {
		return nil, err
	}
	e.interruption = e.boot(ctx)
	return e, nil
}

// startRecorder gives the execution a new recorder, which hides the secrets of the applications.
func (e *Execution) startRecorder() (err error) {
	if e.recorder, err = newRecorder(e.folder, e.header); err != nil {
		return fmt.Errorf("run folder: %w", err)
	}
	e.recorder.knownTexts = knownTexts(e.scenario.Known)
	e.recorder.Hide(applaunch.Secrets(e.deployment.Applications))
	return nil
}

// prepare makes an execution without a recorder, in an empty folder.
func prepare(stage Stage, resolved scenarios.Resolved, folder run.Folder) (*Execution, error) {
	e, err := newExecution(stage, resolved, folder)
	if err != nil {
		return nil, err
	}
	if folder == NoFolder && stage.Name() != scenarios.StageSimulated {
		return nil, fmt.Errorf("a run on the %s stage needs a folder", stage.Name())
	}
	if folder == NoFolder {
		return e, nil
	}
	if err := runfiles.Clear(folder); err != nil {
		return nil, fmt.Errorf("run folder: %w", err)
	}
	return e, nil
}

// KnownAs sets the original folder of a run that this execution repeats elsewhere. The replay commands of its forks
// name that folder.
func (e *Execution) KnownAs(folder run.Folder) { e.known = folder }

// Now returns the true time that has been reached.
func (e *Execution) Now() time.Duration { return e.stage.Now() }

// Folder returns the run folder.
func (e *Execution) Folder() run.Folder { return e.folder }

// Injections returns the faults that have been injected or skipped so far.
func (e *Execution) Injections() []run.Injection { return slices.Clone(e.plan.Injections) }

// Next returns when the next fault of the plan is due, or false if there is none left.
func (e *Execution) Next() (time.Duration, bool) {
	if len(e.plan.Injections) >= len(e.scenario.Plan) {
		return 0, false
	}
	return e.due(0), true
}

// To advances the run to until, injecting the faults due strictly before it. It returns the error that interrupted the
// run, now or earlier.
func (e *Execution) To(ctx context.Context, until time.Duration) error {
	if e.interruption == nil {
		e.interruption = e.runUntil(ctx, min(until, e.longest()))
	}
	if e.interruption == nil && e.unsavedSteps > 0 { // a fork or a checkpoint may follow
		e.interruption = e.writeState()
	}
	return e.interruption
}

// End advances the run to its end, completes its folder, and returns what it wrote to run.json.
func (e *Execution) End(ctx context.Context) (run.Run, error) {
	var interruption error
	if stage, external := e.stage.(externalStage); external {
		interruption = e.runUntilOver(ctx, stage)
	} else {
		interruption = e.To(ctx, e.longest())
	}
	if interruption == nil && !e.hasApplications() {
		interruption = e.runLateSteps(ctx)
	}
	if stage, may := e.stage.(Delayer); may && interruption == nil && !e.hasApplications() {
		interruption = e.advance(ctx, e.scenario.Lasts+stage.Delay())
	}
	if overrun := e.restartOverrun(); overrun > 0 && interruption == nil && !e.hasApplications() {
		interruption = e.advance(ctx, e.scenario.Lasts+overrun)
	}
	if interruption == nil {
		interruption = e.examine(ctx)
	}
	// Complete the folder even after an error or cancellation.
	ending, err := e.stage.Finish(context.WithoutCancel(ctx))
	if interruption == nil {
		interruption = e.died() // a program may crash while it shuts down
	}
	if err != nil && interruption == nil {
		interruption = fmt.Errorf("ending the run: %w", err)
	}
	if err := e.complete(ending, time.Since(e.began), interruption); err != nil {
		return e.run, errors.Join(interruption, fmt.Errorf("run folder: %w", err))
	}
	return e.run, interruption
}

// Finish is like End, but also closes the stage.
func (e *Execution) Finish(ctx context.Context) (run.Run, error) {
	made, err := e.End(ctx)
	if unclosed := e.stage.Close(); unclosed != nil {
		err = errors.Join(err, fmt.Errorf("closing the stage: %w", unclosed))
	}
	return made, err
}

// examine records what verdict.Unblocked and verdict.Released need, if the scenario expects verdicts on them and the
// stage can see it.
func (e *Execution) examine(ctx context.Context) (err error) {
	stage, can := e.stage.(examiner)
	if !can {
		return nil
	}
	var drained func(*run.Drain) bool
	if _, expected := e.scenario.Expect[verdict.Released]; expected {
		drained = func(sample *run.Drain) bool {
			// Waiting longer is pointless while a fault remains.
			return len(sample.Left) == 0 || slices.ContainsFunc(e.plan.Injections, facts.OutlastsRun) ||
				len(sample.Exited) == 0 && len(facts.Leaks(sample, nil)) == 0
		}
	}
	if _, blockage := e.scenario.Expect[verdict.Unblocked]; blockage || drained != nil {
		e.run.Blockage, e.run.Drain, err = stage.Examine(ctx, e.deployment, blockage, drained)
	}
	return err
}

// Abandon closes the run's files without completing its folder.
func (e *Execution) Abandon() error { return e.recorder.close() }

// Fork returns a copy of the run with its own folder and stage. The caller must close that stage (see
// [Execution.Stage]). The scenario may differ only in what is still to come. Another seed changes all later random
// choices, including the times and targets of faults.
func (e *Execution) Fork(resolved scenarios.Resolved, folder run.Folder) (*Execution, error) {
	f, err := e.fork(resolved, folder)
	if err != nil {
		return nil, fmt.Errorf("forking %s with seed %d at %v: %w", e.scenario.Name, e.Seed(), e.Now(), err)
	}
	return f, nil
}

func (e *Execution) fork(resolved scenarios.Resolved, folder run.Folder) (*Execution, error) {
	forker, can := e.stage.(Forker)
	if !can {
		return nil, fmt.Errorf("runs on the %s stage cannot be forked", e.stage.Name())
	}
	if e.interruption != nil {
		return nil, fmt.Errorf("the run was interrupted: %w", e.interruption)
	}
	if (folder == NoFolder) != (e.folder == NoFolder) {
		return nil, errors.New("a fork must have a folder if and only if the original run has one")
	}
	scenario, seed := resolved.Scenario(), resolved.Seed()
	done := len(e.plan.Injections)
	if !scenarios.SameBeginning(e.scenario, scenario) || !scenarios.SamePlan(e.scenario.Plan, scenario.Plan, done) {
		return nil, fmt.Errorf(
			"%s must have the same cluster, load, profile and past faults as the original run",
			scenario.Name)
	}
	f, err := prepare(e.stage, resolved, folder)
	if err != nil {
		return nil, err
	}
	f.run.Machines, f.flapping = slices.Clone(e.run.Machines), slices.Clone(e.flapping)
	f.plan.Injections, f.progress = slices.Clone(e.plan.Injections), e.progress
	f.run.ApplicationBlockage, f.run.Changes = e.run.ApplicationBlockage, e.run.Changes
	for i := range f.plan.Injections {
		f.plan.Injections[i].Machines = slices.Clone(f.plan.Injections[i].Machines)
		for _, option := range []string{faultOption(i + 1), faultTimeOption(i + 1)} {
			if value, there := e.run.Options[option]; there {
				f.run.Options[option] = value
			}
		}
	}
	f.run.Fork = e.run.Fork
	if seed != e.Seed() {
		f.run.Fork = &run.Fork{Seed: e.Seed(), At: e.Now(), Folder: string(e.known), Of: e.run.Fork}
		f.run.Replay = run.CommandLine("muster", "fork", string(e.known), "--at", e.Now().String(), "--seed",
			strconv.FormatUint(seed, 10))
	} else if at, more := f.Next(); more && at < e.Now() && !f.isWaiting(e.Now()) {
		return nil, fmt.Errorf("%s has an earlier fault, at %v", scenario.Name, at)
	}
	// Clean up on failure, so that another run can use the folder.
	if f.recorder, err = e.recorder.fork(folder, f.header); err != nil {
		return nil, errors.Join(err, emptyFolder(folder))
	}
	if f.stage, err = forker.Fork(seed, folder, f.recorder); err != nil {
		return nil, errors.Join(err, f.recorder.close(), emptyFolder(folder))
	}
	return f, f.writeState()
}

// Stage returns the execution's stage.
func (e *Execution) Stage() Stage { return e.stage }

// checkpoint is an execution's state apart from its stage.
type checkpoint struct {
	Machines   []run.Machine   `json:"machines"`
	Injections []run.Injection `json:"strikes"`
	// Options holds the faults' drawn times and descriptions.
	Options  map[string]string `json:"options"`
	Roster   rosterState       `json:"roster"`
	Flapping []flapping        `json:"flapping"`
	Fork     *run.Fork         `json:"fork,omitempty"`
	// Lines is fileOutput.lineCounts.
	Lines map[string]int `json:"lines"`
	// Clients are the names of each workload's clients.
	Clients map[string][]string `json:"clients"`
	// Progress and Watch are set in a run with applications.
	Progress progress         `json:"progress,omitzero"`
	Watch    applicationWatch `json:"watch,omitzero"`
	// Changes is run.Run.Changes.
	Changes []run.Change `json:"changes,omitempty"`
}

// Keep writes a checkpoint for Restore. It fails if the stage is not a Keeper or the run was interrupted.
func (e *Execution) Keep(w io.Writer) error {
	keeper, can := e.stage.(Keeper)
	if !can {
		return fmt.Errorf("runs on the %s stage do not support checkpoints", e.stage.Name())
	}
	if e.interruption != nil {
		return fmt.Errorf("cannot checkpoint an interrupted run: %w", e.interruption)
	}
	if e.folder == NoFolder {
		return errNoFolder
	}
	state := checkpoint{
		Machines: e.run.Machines, Injections: e.plan.Injections, Options: e.run.Options,
		Flapping: e.flapping, Fork: e.run.Fork, Progress: e.progress, Changes: e.run.Changes,
	}
	e.recorder.keep(&state)
	w, err := encrypting(w, e.recorder)
	if err != nil {
		return fmt.Errorf("writing a checkpoint: %w", err)
	}
	if err := json.NewEncoder(w).Encode(state); err != nil {
		return fmt.Errorf("writing a checkpoint: %w", err)
	}
	return keeper.Keep(w)
}

// Restore resumes a run from a checkpoint and records into folder. It copies the earlier records from past, the
// original run folder, unless that is "". If it fails, it leaves no files of the new run.
func Restore(r *bufio.Reader, stage Keeper, resolved scenarios.Resolved, folder, past run.Folder) (*Execution, error) {
	if folder == NoFolder {
		return nil, errNoFolder
	}
	r, err := decrypting(r)
	if err != nil {
		return nil, fmt.Errorf("restoring a run: %w", err)
	}
	line, err := r.ReadBytes('\n')
	if err != nil {
		return nil, fmt.Errorf("restoring a run: %w", err)
	}
	var state checkpoint
	if err := json.Unmarshal(line, &state); err != nil {
		return nil, fmt.Errorf("restoring a run: %w", err)
	}
	e, err := prepare(stage, resolved, folder)
	if err != nil {
		return nil, err
	}
	if len(state.Injections) > len(e.scenario.Plan) {
		return nil, fmt.Errorf("restoring a run: %d faults were injected, but %s has only %d",
			len(state.Injections), e.scenario.Name, len(e.scenario.Plan))
	}
	if err := e.startRecorder(); err != nil {
		return nil, err
	}
	e.run.Machines = state.Machines
	e.run.Fork = state.Fork
	e.plan.Injections = state.Injections
	e.flapping = state.Flapping
	maps.Copy(e.run.Options, state.Options)
	e.progress, e.run.Changes = state.Progress, state.Changes
	e.deployment.Past = past
	err = e.recorder.restore(state, past)
	if err == nil {
		err = stage.Restore(r, e.deployment, e.recorder)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("restoring a run: %w", err), e.recorder.close(), emptyFolder(folder))
	}
	return e, nil
}
