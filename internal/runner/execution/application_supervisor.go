package execution

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// This file runs the processes of applications as a deployment does:
//
//	           start             terminate              exit, or kill after the grace period
//	stopped ---------> running -------------> draining --------------------------------------> stopped
//	                    |   ^
//	               exit v   | after a pause, with RestartOnExit
//	                 backing off

// processState is one of the states above.
type processState int

const (
	processStopped processState = iota
	processRunning
	processDraining
	processBackingOff
)

// process is the state of an application's process. It is plain data.
type process struct {
	State processState
	// Since is when it entered the state, and Deployed when it was last started other than after its own exit.
	Since, Deployed time.Duration
	// Exits counts its unexpected exits in a row. The first was at FirstExit, and the last had Reason.
	Exits     int
	FirstExit time.Duration
	Reason    string
}

// The pause before a restart doubles from firstBackOff to maxBackOff. A program that has run for stableAfter begins
// with the shortest again.
const firstBackOff, maxBackOff, stableAfter = time.Second, 30 * time.Second, 30 * time.Second

// backOff returns the pause after the last exit.
func (p process) backOff() time.Duration { return min(firstBackOff<<min(p.Exits-1, 10), maxBackOff) }

// isStable reports whether the process is expected to stay in its state.
func (p process) isStable(now time.Duration) bool {
	if p.State == processRunning {
		return p.Exits == 0 || now-p.Since >= stableAfter
	}
	return p.State == processStopped
}

// followProcess updates the state of a process from a record of the history.
func (w *applicationWatch) followProcess(r model.Record) {
	p := w.Processes[r.Client]
	switch r.Call {
	case model.ProviderStarted, model.ConsumerStarted:
		if p.State != processBackingOff {
			p.Deployed = r.T
		}
		p.State = processRunning
	case model.ProgramStopped:
		p = p.stoppedBy(r)
	case model.ProgramExited, model.ProgramKilled:
		p.Reason = r.Body
		if p.State == processDraining {
			p.State = processStopped
		}
	default:
		return
	}
	p.Since = r.T
	w.Processes[r.Client] = p
}

// stoppedBy returns the process after a ProgramStopped.
func (p process) stoppedBy(r model.Record) process {
	switch {
	case slices.Contains(r.Names, model.StoppedByExit) && p.isStable(r.T):
		return process{State: processBackingOff, Deployed: p.Deployed, Exits: 1, FirstExit: r.T}
	case slices.Contains(r.Names, model.StoppedByExit):
		return process{State: processBackingOff, Deployed: p.Deployed, Exits: p.Exits + 1, FirstExit: p.FirstExit}
	case slices.Contains(r.Names, string(run.KindTerminate)) && p.State != processStopped:
		return process{State: processDraining}
	}
	return process{}
}

// exited returns the events of an application's exit, and reports whether the run continues.
func (w *applicationWatch) exited(exit history.Exit) (events []model.Record, continues bool) {
	at := max(exit.At, w.Latest) // a stage may notice an exit after later records
	event := w.event(at, exit.Machine, model.ProgramExited)
	event.Body = exit.Reason
	switch restarts := w.Applications.RestartOnExit; {
	case w.Processes[exit.Machine].State != processRunning:
		return []model.Record{event}, exit.Complies() || restarts
	case restarts:
		return []model.Record{w.stopped(at, exit.Machine, model.StoppedByExit), event}, true
	}
	return nil, false
}

// inState returns those of some machines whose applications are in a state.
func (w *applicationWatch) inState(state processState, machines []string) []string {
	return slices.DeleteFunc(slices.Clone(machines), func(name string) bool {
		return w.roleOf(name) == "" || w.Processes[name].State != state
	})
}

// supervise kills the programs whose grace period is over, and restarts those whose pause is. It fails if a program
// still keeps exiting long after the plan.
func (e *Execution) supervise(ctx context.Context) error {
	watch, now := e.recorder.applications(), e.Now()
	for _, m := range watch.Machines {
		var err error
		switch p := watch.Processes[m.Name]; {
		case p.State == processDraining && now-p.Since >= watch.Applications.GracePeriod:
			err = e.killOverdue(ctx, watch.event(now, m.Name, model.ProgramKilled))
		case p.State != processBackingOff:
		case e.progress.Phase > runsPlan && e.hasOutlastedRecovery(p.FirstExit):
			err = e.applicationExit(exit{t: p.Since, machine: m.Name, reason: p.Reason})
		case now-p.Since >= p.backOff():
			err = e.operate(ctx, run.KindRestart, []string{m.Name})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hasOutlastedRecovery reports whether something that began at a moment has had the time to recover from the plan.
func (e *Execution) hasOutlastedRecovery(began time.Duration) bool {
	return e.Now()-max(began, applications.LastChange(e.plan.Injections)) >= e.bounds.Recover
}

// ownStep is the number of each injection that is no step of the plan. Those of the plan are positive.
const ownStep = -1

// killOverdue kills the program of a ProgramKilled, and records that event.
func (e *Execution) killOverdue(ctx context.Context, event model.Record) error {
	injection := Injection{Number: ownStep, Kind: run.KindKill, Machines: []string{event.Client}}
	if _, err := e.stage.Inject(ctx, injection); err != nil {
		return fmt.Errorf("at %v: %w", e.Now(), err)
	}
	event.T = e.Now()
	e.recorder.recordEvent(event)
	return nil
}

// operate starts or stops applications. That is no step of the plan, so only the history shows it.
func (e *Execution) operate(ctx context.Context, kind run.Kind, machines []string) error {
	if len(machines) == 0 {
		return nil
	}
	if _, err := e.injectOnStage(ctx, Injection{Number: ownStep, Kind: kind, Machines: machines}); err != nil {
		return fmt.Errorf("at %v: %w", e.Now(), err)
	}
	return nil
}

// injectOnStage injects a fault, and records what it does to applications.
func (e *Execution) injectOnStage(ctx context.Context, injection Injection) (at time.Duration, err error) {
	if watch := e.recorder.applications(); injection.Kind.Stops() {
		// A plan cannot know which programs have exited.
		if err := e.operate(ctx, run.KindRestart, watch.inState(processBackingOff, injection.Machines)); err != nil {
			return 0, err
		}
		injection.Machines = without(injection.Machines, watch.inState(processStopped, injection.Machines))
	}
	// A real process may print its list, exit, or fail requests before the stage returns.
	recordsFirst := injection.Kind.HasOnly(run.Terminates|run.Kills) || injection.Kind.Has(run.Boots)
	if recordsFirst {
		e.recorder.affected(injection, e.Now())
	}
	if at, err = e.stage.Inject(ctx, injection); err == nil && !recordsFirst {
		e.recorder.affected(injection, e.Now())
	}
	return at, err
}

// mustWait reports whether a step of the plan has to wait, as a rollout does. A program starts only when the old one
// has exited, and a provider is terminated only when the new ones are ready.
func (e *Execution) mustWait(number int, fault scenarios.Fault) bool {
	isOfRollout := fault.Kind.Has(run.Boots | run.Terminates)
	if !e.hasApplications() || !isOfRollout {
		return false
	}
	injection, _, err := e.recorder.resolve(number, fault)
	if err != nil { // the step is skipped
		return false
	}
	watch := e.recorder.applications()
	if fault.Kind.Has(run.Boots) {
		return len(watch.inState(processDraining, injection.Machines)) > 0
	}
	providers := watch.machines(run.RoleProvider)
	others := without(providers, injection.Machines)
	isStarting := func(name string) bool {
		p := watch.Processes[name]
		isNew := p.Since > e.progress.Ready && e.Now()-p.Since < watch.Applications.StartsWithin
		return isNew && watch.State.Providers[name].Runs() && !e.isReady(watch, name)
	}
	return len(others) < len(providers) && e.isCalm() && slices.ContainsFunc(others, isStarting)
}

// isReady reports whether all nodes list a provider. The entry may be that of its last life, so it must also have run
// for as long as the first providers took to be listed.
func (e *Execution) isReady(watch applicationWatch, provider string) bool {
	with, without := watch.State.Listing(provider)
	hasHadTime := e.Now()-watch.Processes[provider].Since >= e.progress.ProvidersTook
	return len(with) > 0 && len(without) == 0 && hasHadTime
}

// isCalm reports whether no fault in force may keep a provider from being listed.
func (e *Execution) isCalm() bool {
	calm := applications.Calm(e.run, e.scenario.Applications, e.plan.Injections)
	return len(calm) > 0 && calm[len(calm)-1].To == facts.Never
}
