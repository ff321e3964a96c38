package scenarios

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

// Play is a run in progress. It can be advanced (To), forked (Fork) and checkpointed (Keep, Restore). End completes its
// run folder. The caller closes the stage.
//
// A Play is not safe for concurrent use, but forks are independent of each other.
type Play struct {
	stage    Stage
	scenario Scenario
	seed     uint64
	folder   run.Folder
	header   model.Header
	recorder *Recorder
	run      run.Run
	// plan has a record for each step done so far. Step n is at index n-1.
	plan run.Plan
	// seen counts the program exits already checked.
	seen int
	// flapping holds the intermittent cuts in force.
	flapping []flapping
	// began is the wall time of the start.
	began time.Time
	// interruption is the error that ended the run early.
	interruption error
	// known is the folder by which commands find the run.
	known run.Folder
}

// Begin starts a run and boots its machines. It fails if the scenario is invalid or the folder is unusable. A failure
// to boot interrupts the run instead, and To and End return it. See Drive.
func Begin(ctx context.Context, stage Stage, scenario Scenario, seed uint64, folder run.Folder) (*Play, error) {
	p, err := prepare(stage, scenario, seed, folder)
	if err != nil {
		return nil, err
	}
	if p.recorder, err = newRecorder(folder, p.header); err != nil {
		return nil, fmt.Errorf("run folder: %w", err)
	}
	p.interruption = p.boot(ctx)
	return p, nil
}

// prepare makes a play without a recorder, in an empty folder.
func prepare(stage Stage, scenario Scenario, seed uint64, folder run.Folder) (*Play, error) {
	p, err := newPlay(stage, scenario, seed, folder)
	if err != nil {
		return nil, err
	}
	if err := clearFolder(folder); err != nil {
		return nil, fmt.Errorf("run folder: %w", err)
	}
	return p, nil
}

// KnownAs sets the original folder of a run that this play repeats elsewhere. The replay commands of its forks name
// that folder.
func (p *Play) KnownAs(folder run.Folder) { p.known = folder }

// Now returns the true time that has been reached.
func (p *Play) Now() time.Duration { return p.stage.Now() }

// Folder returns the run folder.
func (p *Play) Folder() run.Folder { return p.folder }

// Strikes returns the faults that have been injected or skipped so far.
func (p *Play) Strikes() []run.Injection { return slices.Clone(p.plan.Strikes) }

// Next returns when the next fault of the plan is due, or false if there is none left.
func (p *Play) Next() (time.Duration, bool) {
	done := len(p.plan.Strikes)
	if done >= len(p.scenario.Plan) {
		return 0, false
	}
	return p.draw(done+1, p.scenario.Plan[done]), true
}

// To advances the run to until, injecting the faults due strictly before it. It returns the error that interrupted the
// run, now or earlier.
func (p *Play) To(ctx context.Context, until time.Duration) error {
	if p.interruption == nil {
		p.interruption = p.play(ctx, min(until, p.scenario.Lasts))
	}
	return p.interruption
}

// End advances the run to its end, completes its folder, and returns what it wrote to run.json.
func (p *Play) End(ctx context.Context) (run.Run, error) {
	var interruption error
	if stage, visits := p.stage.(visitor); visits {
		interruption = p.attend(ctx, stage)
	} else {
		interruption = p.To(ctx, p.scenario.Lasts)
	}
	if stage, may := p.stage.(Delayer); may && interruption == nil {
		interruption = p.advance(ctx, p.scenario.Lasts+stage.Delay())
	}
	if interruption == nil {
		interruption = p.drain(ctx)
	}
	if interruption == nil {
		interruption = p.examine(ctx)
	}
	// Complete the folder even after an error or cancellation.
	ending, err := p.stage.Finish(context.WithoutCancel(ctx))
	if err != nil && interruption == nil {
		interruption = fmt.Errorf("ending the run: %w", err)
	}
	if err := p.complete(ending, time.Since(p.began), interruption); err != nil {
		return p.run, errors.Join(interruption, fmt.Errorf("run folder: %w", err))
	}
	return p.run, interruption
}

// drain records what checker.Released needs, if the scenario expects a verdict on it and the stage can measure it.
func (p *Play) drain(ctx context.Context) (err error) {
	stage, can := p.stage.(drainer)
	if _, expected := p.scenario.Expect[checker.Released]; !can || !expected {
		return nil
	}
	p.run.Drain, err = stage.Drain(ctx, p.deployment(), func(sample *run.Drain) bool {
		in := checker.Input{Run: run.Run{Drain: sample}, Plan: p.plan}
		return checker.Judge(ctx, in, Expect{checker.Released: checker.Holds})[0].Outcome != checker.Violated
	})
	if err != nil {
		return fmt.Errorf("measuring the nodes without clients: %w", err)
	}
	return nil
}

// examine records what checker.Unblocked needs, if the scenario expects a verdict on it and the stage can see it.
func (p *Play) examine(ctx context.Context) (err error) {
	stage, can := p.stage.(examiner)
	if _, expected := p.scenario.Expect[checker.Unblocked]; !can || !expected {
		return nil
	}
	p.run.Blockage, err = stage.Blockage(ctx)
	return err
}

// Abandon closes the run's files without completing its folder.
func (p *Play) Abandon() error { return p.recorder.close() }

// Fork returns a copy of the run with its own folder and stage. The caller must close that stage (see [Play.Stage]).
// The scenario may differ only in what is still to come. Another seed changes all later random choices, including the
// times and targets of faults.
func (p *Play) Fork(scenario Scenario, seed uint64, folder run.Folder) (*Play, error) {
	f, err := p.fork(scenario, seed, folder)
	if err != nil {
		return nil, fmt.Errorf("forking %s with seed %d at %v: %w", p.scenario.Name, p.seed, p.Now(), err)
	}
	return f, nil
}

func (p *Play) fork(scenario Scenario, seed uint64, folder run.Folder) (*Play, error) {
	forker, can := p.stage.(Forker)
	if !can {
		return nil, fmt.Errorf("runs on the %s stage cannot be forked", p.stage.Name())
	}
	if p.interruption != nil {
		return nil, fmt.Errorf("the run was interrupted: %w", p.interruption)
	}
	done := len(p.plan.Strikes)
	if !SameBeginning(p.scenario, scenario) || !samePlan(p.scenario.Plan, scenario.Plan, done) {
		return nil, fmt.Errorf(
			"%s must have the same cluster, load, profile and past faults as the original run",
			scenario.Name)
	}
	f, err := prepare(p.stage, scenario, seed, folder)
	if err != nil {
		return nil, err
	}
	f.run.Machines, f.seen, f.flapping = slices.Clone(p.run.Machines), p.seen, slices.Clone(p.flapping)
	f.plan.Strikes = slices.Clone(p.plan.Strikes)
	for i := range f.plan.Strikes {
		f.plan.Strikes[i].Machines = slices.Clone(f.plan.Strikes[i].Machines)
		for _, option := range []string{faultOption(i + 1), faultTimeOption(i + 1)} {
			if value, there := p.run.Options[option]; there {
				f.run.Options[option] = value
			}
		}
	}
	f.run.Fork = p.run.Fork
	if seed != p.seed {
		f.run.Fork = &run.Fork{Seed: p.seed, At: p.Now(), Folder: string(p.known), Of: p.run.Fork}
		f.run.Replay = run.CommandLine("muster", "fork", string(p.known), "--at", p.Now().String(), "--seed",
			strconv.FormatUint(seed, 10))
	} else if at, more := f.Next(); more && at < p.Now() {
		return nil, fmt.Errorf("%s has an earlier fault, at %v", scenario.Name, at)
	}
	// Clean up on failure, so that another run can use the folder.
	if f.recorder, err = p.recorder.fork(folder, f.header); err != nil {
		return nil, errors.Join(err, emptyFolder(folder))
	}
	if f.stage, err = forker.Fork(seed, folder, f.recorder); err != nil {
		return nil, errors.Join(err, f.recorder.close(), emptyFolder(folder))
	}
	return f, f.writeState()
}

// Stage returns the play's stage.
func (p *Play) Stage() Stage { return p.stage }

// FirstInjection returns the time of a run's first fault, or its length if it has none.
func FirstInjection(scenario Scenario, seed uint64) time.Duration {
	scenario = scenario.Drawn(seed)
	if len(scenario.Plan) == 0 {
		return scenario.Lasts
	}
	return scenario.Plan[0].drawn(seeding{seed, scenario.Name}, 1)
}

// SameBeginning reports whether two scenarios, run with one seed, are identical until the first fault.
func SameBeginning(one, other Scenario) bool {
	return one.Profiles[0] == other.Profiles[0] && slices.Equal(one.Plan.needs(), other.Plan.needs()) &&
		reflect.DeepEqual(one.Cluster, other.Cluster) && reflect.DeepEqual(one.Load, other.Load)
}

// samePlan reports whether the first steps of two plans are equal.
func samePlan(one, other Plan, steps int) bool {
	return min(len(one), len(other)) >= steps && (steps == 0 || reflect.DeepEqual(one[:steps], other[:steps]))
}

// checkpoint is a play's state apart from its stage.
type checkpoint struct {
	Machines []run.Machine   `json:"machines"`
	Strikes  []run.Injection `json:"strikes"`
	// Options holds the faults' drawn times and descriptions.
	Options   map[string]string `json:"options"`
	Names     map[string]string `json:"names"`
	Serving   map[string]string `json:"serving"`
	Leader    string            `json:"leader"`
	Term      float64           `json:"term"`
	Suffering []Injection       `json:"suffering"`
	Flapping  []flapping        `json:"flapping"`
	Fork      *run.Fork         `json:"fork,omitempty"`
	Taken     lineCounts        `json:"taken"`
	// Clients are the names of each workload's clients.
	Clients map[string][]string `json:"clients"`
	checker.DataLoss
}

// Keep writes a checkpoint for Restore. It fails if the stage is not a Keeper or the run was interrupted.
func (p *Play) Keep(w io.Writer) error {
	keeper, can := p.stage.(Keeper)
	if !can {
		return fmt.Errorf("runs on the %s stage do not support checkpoints", p.stage.Name())
	}
	if p.interruption != nil {
		return fmt.Errorf("cannot checkpoint an interrupted run: %w", p.interruption)
	}
	state := checkpoint{
		Machines: p.run.Machines, Strikes: p.plan.Strikes, Options: p.run.Options,
		Flapping: p.flapping, Fork: p.run.Fork,
	}
	p.recorder.keep(&state)
	if err := json.NewEncoder(w).Encode(state); err != nil {
		return fmt.Errorf("writing a checkpoint: %w", err)
	}
	return keeper.Keep(w)
}

// Restore resumes a run from a checkpoint and records into folder. It copies the earlier records from past, the
// original run folder, unless that is "". If it fails, it leaves no files of the new run.
func Restore(r *bufio.Reader, stage Keeper, scenario Scenario, seed uint64, folder, past run.Folder) (*Play, error) {
	line, err := r.ReadBytes('\n')
	if err != nil {
		return nil, fmt.Errorf("restoring a run: %w", err)
	}
	var state checkpoint
	if err := json.Unmarshal(line, &state); err != nil {
		return nil, fmt.Errorf("restoring a run: %w", err)
	}
	p, err := prepare(stage, scenario, seed, folder)
	if err != nil {
		return nil, err
	}
	if len(state.Strikes) > len(scenario.Plan) {
		return nil, fmt.Errorf("restoring a run: %d faults were injected, but %s has only %d",
			len(state.Strikes), scenario.Name, len(scenario.Plan))
	}
	if p.recorder, err = newRecorder(folder, p.header); err != nil {
		return nil, fmt.Errorf("run folder: %w", err)
	}
	p.run.Machines, p.run.Fork, p.plan.Strikes, p.flapping = state.Machines, state.Fork, state.Strikes, state.Flapping
	maps.Copy(p.run.Options, state.Options)
	deployment := p.deployment()
	deployment.Past = past
	err = p.recorder.restore(state, past)
	if err == nil {
		err = stage.Restore(r, deployment, p.recorder)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("restoring a run: %w", err), p.recorder.close(), emptyFolder(folder))
	}
	return p, nil
}
