package execution

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// tick is how often an execution samples clocks and checks for programs that exited.
const tick = 500 * time.Millisecond

// Drive runs a resolved scenario on a stage and writes a run folder. It returns what it wrote to run.json.
//
// The folder must be new, empty or an earlier simulated run's, which is replaced. It can be read during the run.
//
// The run ends early if ctx ends, a program exits unexpectedly or the stage fails. Drive then completes the folder as
// far as it got, records the reason under "interrupted" in run.json, and returns it as an error.
func Drive(ctx context.Context, stage Stage, resolved scenarios.Resolved, folder run.Folder) (run.Run, error) {
	execution, err := Begin(ctx, stage, resolved, folder)
	if err != nil {
		return run.Run{}, err
	}
	return execution.End(ctx)
}

// newExecution makes an execution without a recorder.
func newExecution(stage Stage, resolved scenarios.Resolved, folder run.Folder) (*Execution, error) {
	scenario, begun := resolved.Scenario(), resolved.Run(stage.Name())
	deployment, err := deploy(begun, folder)
	if err != nil {
		return nil, err
	}
	e := &Execution{
		Resolved: resolved, scenario: scenario, bounds: scenario.Bounds.OrDefaults(), run: begun,
		deployment: deployment, stage: stage, folder: folder, began: time.Now(), known: folder,
	}
	e.header = model.Header{
		Format: model.HistoryFormat, Scenario: begun.Scenario, Seed: begun.Seed, Stage: begun.Stage,
		Profile: begun.Profile,
	}
	for number := 1; number <= scenario.Cluster.Nodes; number++ {
		e.header.Nodes = append(e.header.Nodes, scenarios.NodeName(number))
	}
	if stage.Name() != scenarios.StageSimulated {
		e.run.Began = time.Now()
	}
	if scenario.Tolerances != nil {
		history.RecordTolerances(&e.run, withImplied(scenario))
	}
	e.plan = run.Plan{Format: run.Format, Injections: []run.Injection{}}
	return e, nil
}

func (e *Execution) boot(ctx context.Context) error {
	machines, err := e.stage.Boot(ctx, e.deployment, e.recorder)
	if err != nil { // a stage that waits for its nodes fails if one of them exits
		return cmp.Or(e.died(), fmt.Errorf("booting the %s stage: %w", e.stage.Name(),
			hiddenError{err, e.recorder.Secrets()}))
	}
	if changing, is := e.stage.(interface{ Changes(Deployment) []run.Change }); is {
		e.run.Changes = changing.Changes(e.deployment)
	}
	if !e.run.Began.IsZero() { // a stage may start true time only when its nodes are ready
		e.run.Began = time.Now().Add(-e.stage.Now())
	}
	for i, m := range machines {
		machines[i].Zone = e.scenario.Cluster.ZoneOf(m)
	}
	e.run.Machines = machines
	e.recorder.withRoster(func(c *roster) { c.machines(machines) })
	e.recorder.watch(e.scenario.Applications, e.run.Applications())
	return e.writeState()
}

// runUntil advances to until and injects the faults due before it.
func (e *Execution) runUntil(ctx context.Context, until time.Duration) error {
	err := e.advanceTo(ctx, runsPlan, until)
	isStarting := e.hasApplications() && e.progress.Ready == 0
	if err != nil || isStarting {
		return err
	}
	for done := len(e.plan.Injections); done < len(e.scenario.Plan); done = len(e.plan.Injections) {
		step := e.scenario.Plan[done]
		at := e.due(e.postponed())
		if at >= until {
			break
		}
		if err := e.advance(ctx, at); err != nil {
			return err
		}
		if step.AfterWrite {
			if isOver, err := e.awaitWrite(ctx, at, at+step.Within, until); err != nil || !isOver {
				return err
			}
		}
		if e.mustWait(done+1, step.Fault) {
			e.progress.Waited += tick
			continue
		}
		late := e.stage.Now() - e.draw(done+1, step) - e.planDelay() + e.progress.Waited
		if err := e.inject(ctx, done+1, step.Fault); err != nil {
			return err
		}
		if late >= facts.Noticeable && !step.AfterWrite && !e.scenario.IsBuiltIn() {
			e.plan.Injections[done].Late = late
		}
		e.unsavedSteps++
		if e.isSaveDue() {
			if err := e.writeState(); err != nil {
				return err
			}
		}
	}
	if e.hasApplications() {
		return e.advanceTo(ctx, finished, until)
	}
	return e.advance(ctx, until)
}

// isSaveDue reports whether the steps so far must be written now. Writing all steps after each would cost their square,
// so a simulated run, which can be repeated, lets a share of them wait for a short time.
func (e *Execution) isSaveDue() bool {
	const waitingShare, maxWait = 16, 10 * time.Second
	done := len(e.plan.Injections)
	isOld := e.stage.Now()-e.savedAt > maxWait
	return isOld || e.unsavedSteps > done/waitingShare || e.stage.Name() != scenarios.StageSimulated
}

// flush writes the records so far, unless steps wait. The folder of a killed run must not have the effects of a fault
// without the fault.
func (e *Execution) flush() error {
	if e.unsavedSteps > 0 {
		if !e.isSaveDue() {
			return nil
		}
		if err := e.writeState(); err != nil {
			return err
		}
	}
	return e.recorder.flush()
}

// Option names in run.json for a fault's description and its drawn time.
func faultOption(number int) string     { return fmt.Sprintf("strike-%d", number) }
func faultTimeOption(number int) string { return fmt.Sprintf("strike-%d-at", number) }

// due returns when the next step is injected, or begins to wait. postponed is the delay that the stage has caused.
func (e *Execution) due(postponed time.Duration) time.Duration {
	done := len(e.plan.Injections)
	return e.draw(done+1, e.scenario.Plan[done]) + max(postponed+e.planDelay(), e.lateness())
}

// draw returns when a step is injected, and records the time if it is random.
func (e *Execution) draw(number int, step scenarios.Step) time.Duration {
	at := drawnTime(step, seeding{e.Seed(), e.scenario.Name}, number)
	if step.Within > 0 && step.Fault.Undoes != "" {
		at = step.At + e.sharedDelay(step)
	}
	if step.Within > 0 && !step.AfterWrite {
		e.run.Options[faultTimeOption(number)] = at.String()
	}
	return at
}

// drawnTime returns when a step is injected, or begins to wait. number is its position in the plan, from 1.
func drawnTime(s scenarios.Step, from seeding, number int) time.Duration {
	if s.Within <= 0 || s.AfterWrite {
		return s.At
	}
	random := from.stream(fmt.Sprintf("strike %d: time", number))
	return s.At + time.Duration(random.Int64N(int64(s.Within))).Truncate(time.Millisecond)
}

// advance runs the machines until a time, tick by tick.
func (e *Execution) advance(ctx context.Context, until time.Duration) error {
	e.reportProgress(ctx) // the first tick of a large cluster takes long
	for now := e.stage.Now(); now < until; now = e.stage.Now() {
		next := min(until, (now/tick+1)*tick, e.nextToggle())
		if next <= now { // a toggle is overdue after a slow injection
			next = min(until, now+time.Millisecond)
		}
		if err := e.stage.Advance(ctx, next); err != nil {
			return fmt.Errorf("at %v: %w", e.stage.Now(), err)
		}
		if e.stage.Now() <= now {
			return fmt.Errorf("at %v: time does not advance on the %s stage", now, e.stage.Name())
		}
		e.reportProgress(ctx)
		if next%tick == 0 {
			e.recorder.sampled(e.stage.Clocks())
		}
		if err := e.toggle(ctx); err != nil {
			return fmt.Errorf("at %v: %w", e.stage.Now(), err)
		}
		if err := e.flush(); err != nil {
			return fmt.Errorf("at %v: run folder: %w", e.stage.Now(), err)
		}
		if err := e.died(); err != nil {
			return err
		}
		if next%tick == 0 {
			if err := e.tendApplications(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// ErrDied is wrapped by the error of a run in which a program exited unexpectedly.
var ErrDied = errors.New("no fault explains it")

// died returns an error if a node or an application exited unexpectedly, or a workload failed.
func (e *Execution) died() error {
	for _, exited := range e.recorder.ended() {
		isItsWorkload := func(m run.Machine) bool { return m.Name == exited.machine && m.Role == roleWorkload }
		if exited.orderly && slices.ContainsFunc(e.run.Machines, isItsWorkload) {
			continue
		}
		if e.run.HasApplication(exited.machine) {
			return e.applicationExit(exited)
		}
		return exitError{exited}
	}
	return nil
}

// exitError is the unexpected exit of a program.
type exitError struct{ exit }

func (e exitError) Error() string {
	return fmt.Sprintf("%s%v, and %v: %s (see %s)",
		run.ProgramEnded(e.machine), e.t, ErrDied, e.reason, path.Join(run.LogsFolder, e.machine+".jsonl"))
}

func (exitError) Unwrap() error { return ErrDied }

// ErrInjection is wrapped by the error of a run in which the stage failed to inject a fault.
var ErrInjection = errors.New("injecting fault")

// inject resolves a fault's roles, injects it and records the result.
func (e *Execution) inject(ctx context.Context, number int, fault scenarios.Fault) error {
	injection, text, err := e.recorder.resolve(number, fault)
	record := run.Injection{At: e.stage.Now(), Kind: fault.Kind, Text: text, Machines: injection.Machines}
	var interruption error
	switch {
	case err != nil:
		record.Text = describeUnresolved(fault)
		record.Skipped, record.SkipCause = err.Error(), run.SkipNoTarget
	default:
		e.gather(injection.Undone, true)
		began := record.At
		if err = e.bootDeferred(ctx, &injection, &record); err == nil {
			record.At, err = e.injectOnStage(ctx, injection)
		}
		if e.stage.Name() != scenarios.StageSimulated || record.At > began && len(record.Machines) > 1 {
			record.Began = began
		}
		switch {
		case errors.Is(err, ErrUnsupported):
			record.At, record.Skipped, record.SkipCause = e.stage.Now(), err.Error(), run.SkipUnsupported
			e.run.Claim = "" // the run no longer tests it
		case errors.Is(err, ErrNoBackup):
			record.At, record.Skipped, record.SkipCause = e.stage.Now(), err.Error(), run.SkipNoTarget
		case err != nil:
			return fmt.Errorf("at %v: %w %d, %s: %w", e.stage.Now(), ErrInjection, number, text,
				hiddenError{err, e.recorder.Secrets()})
		default:
			record.Sides, record.Links, record.Drift = injection.Sides, linksOf(injection.Links), injection.Drift
			record.Offset = injection.Offset
			record.Delay, record.Share, record.Period = injection.Delay, injection.Share, injection.Period
			record.Port, record.UDP = injection.Port, injection.UDP
			record.HalfOpen = injection.HalfOpen
			if len(injection.Down) > 0 && (injection.Kind.Stops() || injection.Kind.Has(run.StartsSpares)) {
				record.Down = injection.Down
			}
			if now := e.stage.Now(); e.stage.Name() != scenarios.StageSimulated && record.Harms() && now > record.At {
				record.Completed = now
			}
			if injection.Kind.Has(run.RepairsDisk) {
				failed := e.failedDisks()
				e.recorder.withRoster(func(c *roster) { c.repairs(injection, failed, record.At+e.bounds.Sync) })
			}
			injection.At = record.At
			e.recorder.withRoster(func(c *roster) { c.injected(injection) })
			interruption = e.awaitRestarts(ctx, &record, injection.Undone)
			e.undo(&record, injection)
			e.flap(record.At, injection)
			if !injection.Kind.Lasts() && !injection.Kind.Ends() {
				record.Until = record.At
			}
		}
	}
	e.run.Options[faultOption(number)] = record.Text
	e.plan.Injections = append(e.plan.Injections, record)
	return interruption
}

// failedDisks returns the numbers of the disk faults that have taken effect, and are not undone yet.
func (e *Execution) failedDisks() (numbers []int) {
	for i, fault := range e.plan.Injections {
		open := fault.Skipped == "" && fault.Until == 0 && fault.Kind.MayCauseExit()
		if open && (fault.HadEffect || e.stage.Evidence(i+1).HadEffect) {
			numbers = append(numbers, i+1)
		}
	}
	return numbers
}

// undo records the end of the faults that injection undid.
func (e *Execution) undo(record *run.Injection, injection Injection) {
	if !record.Ends() {
		return
	}
	record.IsSelective = injection.Undoes != ""
	for _, kept := range injection.Kept {
		if kept.Kind.Stops() { // the checkers take the machines of a resume to run again
			record.Machines = without(record.Machines, kept.Machines)
		}
	}
	var undone []string
	for _, number := range injection.Undone {
		earlier := &e.plan.Injections[number-1]
		earlier.Until = max(earlier.Until, record.At)
		undone = append(undone, earlier.Text)
	}
	record.HadEffect, record.Evidence = true, "ended the fault on some machines; it continues on others"
	if len(undone) > 0 {
		record.Evidence = "ended: " + strings.Join(undone, "; ")
	}
	if len(injection.Held) > 0 && len(record.Deferred) == 0 {
		record.Evidence += "; another fault still holds " + strings.Join(injection.Held, ", ")
	}
}

// gather records the stage's evidence for the numbered faults. undone says whether they are about to be undone.
func (e *Execution) gather(numbers []int, undone bool) {
	for _, number := range numbers {
		record := &e.plan.Injections[number-1]
		if record.Kind.IsOperation() { // see withResults
			continue
		}
		evidence := e.stage.Evidence(number)
		onlyStops := record.Kind.HasOnly(run.CutsPower | run.Kills | run.Terminates | run.Pauses)
		if onlyStops && len(record.Down) > 0 && !evidence.HadEffect {
			evidence.HadEffect = true
			evidence.Text = "held " + strings.Join(record.Down, ", ") + ", which another fault had already stopped"
		}
		record.HadEffect, record.Evidence, record.Losses = evidence.HadEffect, evidence.Text, evidence.Losses
		record.AllLosses = evidence.AllLosses
		if len(evidence.Links) > 0 {
			record.Links = linksOf(evidence.Links)
		}
		if undone || !record.Kind.Lasts() {
			record.Until = max(record.Until, evidence.Until)
		}
	}
}

// writeState writes run.json and plan.json as they stand, so that a run that is killed can still be read.
func (e *Execution) writeState() error {
	e.unsavedSteps = 0
	e.savedAt = e.stage.Now()
	if e.folder == NoFolder {
		return nil
	}
	plan := struct {
		run.Plan
		history.DataLoss
	}{e.wholePlan(), e.recorder.state().Tolerable}
	if err := e.folder.WriteJSON(run.PlanFile, plan); err != nil {
		return err
	}
	return e.folder.WriteJSON(run.RunFile, e.run)
}

// gatherOpen records the evidence of the faults that have not been undone.
func (e *Execution) gatherOpen() {
	var open []int
	for i, record := range e.plan.Injections {
		if record.Skipped == "" && !record.Ends() && (record.Until == 0 || !record.Kind.Lasts()) {
			open = append(open, i+1)
		}
	}
	e.gather(open, false)
}

// complete writes everything that is known only at the end.
func (e *Execution) complete(ending Ending, wall time.Duration, interruption error) error {
	e.gatherOpen()
	e.run.Lasted = e.stage.Now()
	e.recorder.complete(&e.run, &e.plan)
	for i := range e.plan.Injections { // a delay may outlast the run
		e.plan.Injections[i].Until = min(e.plan.Injections[i].Until, e.run.Lasted)
	}
	e.run.End, e.run.Interrupted = endOf(interruption, e.run.Lasted)
	if e.run.Fork == nil { // a fork inherits its parent's flags
		e.run.Replay = strings.TrimSpace(e.run.Replay + " " + run.CommandLine(ending.Flags...))
	}
	e.run.ApplicationsReady = e.progress.Ready
	e.run.ClosingBegan = e.progress.Closing
	e.run.Guests, e.run.Versions = ending.Guests, ending.Versions
	maps.Copy(e.run.Options, ending.Options)
	if ending.Traits != nil {
		e.run.Traits = new(ending.Traits.WithProfile(e.run.Profile))
		if slices.Contains(e.scenario.Cluster.Defects(), scenarios.PatientElections) {
			e.run.Traits.Promised = nil // it asks for elections as slow as Nacos's
		}
	}
	if e.scenario.Tolerances == nil { // only now has the stage named the system
		tolerances := tolerancesOf(e.run, e.scenario.Load, ending.Weaknesses)
		history.RecordTolerances(&e.run, slices.Concat(tolerances, e.commonTolerances(), e.scenario.Granted.Tolerances))
	}
	e.run.TraceHash, e.run.TraceRecords = ending.TraceHash, ending.TraceRecords
	e.run.Cost = run.Cost{Wall: wall, CPU: ending.CPU, Shared: ending.Shared}
	e.run.Host = ending.Host
	if interruption == nil {
		e.header.End = e.run.Lasted
	}
	if e.folder == NoFolder {
		return nil
	}
	err := e.recorder.close()
	if interruption == nil {
		err = errors.Join(err, setHistoryEnd(e.folder, e.header, largeHistory))
	}
	if err = errors.Join(err, e.writeState()); err != nil {
		return err
	}
	return e.folder.Seal(&e.run)
}

// endOf returns how a run ended that was interrupted at a time, as a value and as a sentence.
func endOf(interruption error, at time.Duration) (run.End, string) {
	switch e, exited := errors.AsType[exitError](interruption); {
	case interruption == nil:
		return run.End{}, ""
	case errors.Is(interruption, context.Canceled):
		return run.End{Kind: run.Canceled}, fmt.Sprintf("canceled at %v", at.Round(100*time.Millisecond))
	case exited:
		return run.End{Kind: run.Exited, Machine: e.machine, Reason: e.reason}, interruption.Error()
	case errors.Is(interruption, ErrInjection):
		return run.End{Kind: run.InjectionFailed}, interruption.Error()
	}
	return run.End{Kind: run.Aborted}, interruption.Error()
}
