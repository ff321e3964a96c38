package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/search/cases"
	"muster/internal/search/diagnose"
	"muster/internal/search/reduce"
	"muster/model"
	"muster/model/explanation"
	"muster/model/minimize"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/trace"
)

// Runner runs variants of a failure's scenario, and compares each run with the failure. Up to Jobs runs may overlap.
type Runner struct {
	Failure
	Jobs int
	// NewStage returns the stage of a run. It defaults to that of the failure's system.
	NewStage func() execution.Stage
	// Code, if not nil, turns what each run executes into steps.
	Code *diagnose.Code
	// First is the run of the failure's own scenario. Reproduce sets it.
	First Observation
	// Cause is set by FindCause.
	Cause explanation.Cause

	// idle holds the paused runs of each job that is free.
	idle chan *reduce.Forks
}

// Observation is a judged run.
type Observation struct {
	diagnose.Run
	made run.Run
	// verdict is that of the failure's property. It is undecided if the run ends early, unless the failure's did too.
	verdict verdict.Verdict
	// idle, if not nil, is the verdict that the faults had no effect or met no call. Such a run cannot pass.
	idle          *verdict.Verdict
	onlyAtVictims bool
	delays        []run.Delay
}

// Reproduce makes the first run, which must fail. Call Close afterwards, even after an error.
func (r *Runner) Reproduce(ctx context.Context) (err error) {
	if r.NewStage == nil {
		r.NewStage = func() execution.Stage { return r.System.NewStage(simulated.Options{Trace: trace.None}) }
	}
	r.idle = make(chan *reduce.Forks, max(r.Jobs, 1))
	for range cap(r.idle) {
		r.idle <- &reduce.Forks{Seed: r.Run.Seed, NewStage: r.NewStage}
	}
	if r.First, err = r.similar(ctx, r.Scenario); err == nil && r.First.verdict.Outcome != verdict.Violated {
		err = fmt.Errorf("%w: %s %s (muster replay shows whether the run has changed)",
			diagnose.ErrNotRepeated, r.Property, describe(r.First.conclusion()))
	}
	return err
}

// Close releases the paused runs.
func (r *Runner) Close() (err error) {
	for range cap(r.idle) {
		err = errors.Join(err, (<-r.idle).Close())
	}
	return err
}

// Fork runs a scenario that begin starts, or forks from an earlier run.
func (r *Runner) Fork(
	ctx context.Context, begin func(*reduce.Forks) (*execution.Execution, error),
) (Observation, error) {
	forks := <-r.idle
	defer func() { r.idle <- forks }()
	running, err := begin(forks)
	return r.conclude(ctx, running, err)
}

// similar runs a scenario that may begin like the previous one, with the failure's seed.
func (r *Runner) similar(ctx context.Context, s scenarios.Scenario) (Observation, error) {
	return r.Fork(ctx, func(forks *reduce.Forks) (*execution.Execution, error) { return forks.Begin(ctx, s) })
}

// fresh runs a scenario from its start.
func (r *Runner) fresh(
	ctx context.Context, stage execution.Stage, s scenarios.Scenario, seed uint64,
) (Observation, error) {
	running, err := execution.BeginJob(ctx, stage, scenarios.Job{Scenario: s, Seed: seed, Folder: execution.NoFolder})
	return r.conclude(ctx, running, err)
}

// conclude completes and judges a run. notBegun is the error of its beginning.
func (r *Runner) conclude(ctx context.Context, running *execution.Execution, notBegun error) (o Observation, _ error) {
	if notBegun != nil { // the nodes may not start without a setting
		o.verdict = verdict.Verdict{Outcome: verdict.Undecided, Reason: notBegun.Error()}
		return o, cmp.Or(ctx.Err(), ofHost(notBegun))
	}
	var world *sim.World
	if r.Code != nil {
		world = running.Stage().(*simulated.Stage).World()
	}
	result, in := runner.Conclude(ctx, running)
	o.made = result.Run
	o.Records = result.Run.TraceRecords
	end := result.Run.Ending().Kind
	if end != run.Completed && end != r.Run.Ending().Kind {
		o.verdict = verdict.Verdict{Outcome: verdict.Undecided, Reason: result.Run.Interrupted}
		return o, cmp.Or(ctx.Err(), ofHost(result.Err))
	}
	if err := cmp.Or(ctx.Err(), result.Err); err != nil {
		return o, err
	}
	o.verdict, _ = result.Verdict(r.Property)
	o.onlyAtVictims = signature.OnlyAtVictims(o.verdict, in.Plan)
	o.delays = in.Delays
	if exercised, isJudged := result.Verdict(verdict.Exercised); isJudged && exercised.Outcome != verdict.Holds {
		o.idle = &exercised
	}
	first := r.First.verdict
	isFirst := first.Outcome != verdict.Violated
	isSame := o.verdict.Known == first.Known && signature.Of(o.verdict) == signature.Of(first)
	isViolated := o.verdict.Outcome == verdict.Violated
	isNews := isViolated && !o.verdict.Known
	switch {
	case isViolated && isFirst, isViolated && isSame:
		o.Run = diagnose.NewRun(in, diagnose.Fails, o.verdict)
	case !isNews && end == run.Completed:
		o.Run = diagnose.NewRun(in, diagnose.Passes, o.verdict)
	}
	if r.Code != nil && o.Outcome != diagnose.Unusable {
		o.Steps = r.Code.Steps(world, linesOf(running, result.Run))
	}
	return o, nil
}

// ofHost returns an error unless the scenario or the seed has caused it.
func ofHost(err error) error {
	if runner.IsHostError(err) {
		return err
	}
	return nil
}

// linesOf returns what the nodes and the applications have printed.
func linesOf(running *execution.Execution, made run.Run) (lines []sim.Line) {
	machines := made.Nodes()
	for _, m := range made.Applications() {
		machines = append(machines, m.Name)
	}
	for _, machine := range machines {
		logged, _ := running.Logs(machine) // they are in memory
		for _, line := range logged {
			lines = append(lines, sim.Line{At: line.T, Machine: machine, Text: line.Text})
		}
	}
	return lines
}

// conclusion returns the verdict. A property does not count as holding in an idle run.
func (o Observation) conclusion() verdict.Verdict {
	if o.verdict.Outcome == verdict.Holds && o.idle != nil {
		return *o.idle
	}
	return o.verdict
}

// Margin returns how long a scenario must continue after its failure shows, so that a fixed build can pass it. One
// round of the observers can show that the nodes disagree, but it takes two whole rounds to show that they agree.
func (r *Runner) Margin(s scenarios.Scenario) time.Duration {
	if r.Property != verdict.Converged {
		return 0
	}
	return 3 * s.Load.ObserveInterval
}

// Controls returns the case without each of the faults that are part of its load.
func (*Runner) Controls(c Case) (controls []diagnose.Control[cases.Setup]) {
	add := func(text string, remove func(*model.Load)) {
		fewer := c
		remove(&fewer.Load.Load)
		controls = append(controls, diagnose.Control[cases.Setup]{Case: fewer, Text: text})
	}
	load := c.Load.Load
	if load.SteadyCalls.Deaths {
		add("the deaths among the steady calls", func(l *model.Load) { l.SteadyCalls.Deaths = false })
	}
	for i, outage := range load.Outages {
		add(fmt.Sprintf("the outage of server %d %s", outage.Server, during(outage.From, outage.For)),
			func(l *model.Load) { l.Outages = minimize.Without(l.Outages, i, i+1) })
	}
	for i, silence := range load.Silences {
		add(fmt.Sprintf("the silence of client %d %s", silence.Client, during(silence.From, silence.For)),
			func(l *model.Load) { l.Silences = minimize.Without(l.Silences, i, i+1) })
	}
	return controls
}

// during describes the time of a silence or an outage. One that lasts 0 has no end.
func during(from, lasts time.Duration) string {
	if lasts == 0 {
		return fmt.Sprintf("from %v on", from)
	}
	return fmt.Sprintf("from %v to %v", from, from+lasts)
}

// Checks returns the ways to check a fix, the preferred one first. folder will hold the run of the reduced scenario.
func (r *Runner) Checks(reduced scenarios.Scenario, folder run.Folder) []diagnose.Check {
	check := func(name string, s scenarios.Scenario, command string) diagnose.Check {
		s.Expect = r.Scenario.Expect
		s.Sometimes = nil
		s.Objectives = r.Scenario.Objectives
		s.ZoneObjectives = r.Scenario.ZoneObjectives
		return diagnose.Check{
			Case: name,
			Run: func(ctx context.Context, seed uint64) (diagnose.Run, error) {
				o, err := r.fresh(ctx, r.NewStage(), s, seed)
				return o.Run, err
			},
			Command: func(seeds int) string { return command + " --seeds " + strconv.Itoa(seeds) },
		}
	}
	again := r.Run.Replay
	if words := strings.Fields(again); len(words) < 2 || words[1] == "explore" || words[1] == "replay" {
		// These take no seeds of one scenario. Only the run's folder has it.
		again = run.CommandLine("muster", "fork", string(r.Folder), "--at", "1ms")
	}
	original := check("the original scenario", r.Original, again)
	// A fix moves the lines that a fault names.
	if slices.ContainsFunc(cases.Of(reduced, 0).Faults(), func(f cases.Fault) bool { return len(f.Sites()) > 0 }) {
		return []diagnose.Check{original}
	}
	small := check("the reduced scenario", reduced, r.simulate(string(folder)+runs.ScenarioExtension))
	return []diagnose.Check{small, original}
}

// simulate returns the command muster simulate with some arguments, on the failure's system.
func (r *Runner) simulate(arguments ...string) string {
	command := []string{"muster", "simulate"}
	return run.CommandLine(slices.Concat(command, arguments, r.System.Spec.Flags(), r.Scenario.Known.Flags())...)
}
