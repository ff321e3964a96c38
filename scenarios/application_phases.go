package scenarios

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/internal/base/applications"
	"muster/internal/base/facts"
	"muster/model/run"
)

// A run with applications has phases. Each but the plan ends as soon as the lists are right:
//
//	registry | providers | consumers | the plan | recovery | one more provider | its end |
//	<- StartsWithin for each phase ->           <- Bounds.Recover for each mismatch ---->
//
// A list that no longer changes may happen to be right. So the last two phases make two changes that each consumer
// must see. They also outlast the lease of a provider that has stopped its heartbeats unnoticed.

// phase is a part of a run with applications.
type phase int

const (
	awaitsRegistry phase = iota
	awaitsProviders
	awaitsConsumers
	runsPlan
	awaitsRecovery
	awaitsArrival
	awaitsDeparture
	finished
)

// progress says how far a run with applications has come. It is plain data.
type progress struct {
	Phase phase
	// Since is when the phase began, and Unsettled when it last had a mismatch.
	Since, Unsettled time.Duration
	// Ready is when the applications had started, and Closing when muster began its own steps.
	Ready, Closing time.Duration
}

// applicationExaminer is a stage that can look into applications.
type applicationExaminer interface {
	// BlockageOf returns the goroutines that are blocked for good on some machines. It does not change the run.
	BlockageOf(ctx context.Context, machines []string) (*run.Blockage, error)
}

func (e *Execution) hasApplications() bool { return e.scenario.Applications.Any() }

// startDelay returns by how much the start of the applications has postponed the plan and the end.
func (e *Execution) startDelay() time.Duration {
	if e.progress.Ready == 0 {
		return 0
	}
	first := e.scenario.Lasts
	if len(e.scenario.Plan) > 0 {
		first = e.scenario.Plan[0].At
	}
	return max(0, e.progress.Ready+tick-first)
}

// advanceTo advances tick by tick until a phase has begun, or until a time.
func (e *Execution) advanceTo(ctx context.Context, goal phase, until time.Duration) error {
	for e.hasApplications() && e.progress.Phase < goal && e.Now() < until {
		if err := e.advance(ctx, min(until, (e.Now()/tick+1)*tick)); err != nil {
			return err
		}
	}
	return nil
}

// tendApplications begins the next phase if the present one is over. It is called at each tick.
func (e *Execution) tendApplications(ctx context.Context) error {
	if !e.hasApplications() || e.progress.Phase == finished {
		return nil
	}
	watch, now, p := e.recorder.applications(), e.Now(), &e.progress
	if len(watch.State.Open) > 0 {
		p.Unsettled = now
	}
	over, err := e.phaseIsOver(watch)
	switch {
	case err != nil:
		return err
	case p.Phase > runsPlan && e.isHopeless(watch):
		p.Phase = finished
		return e.examineApplications(ctx, watch)
	case !over:
		return nil
	}
	p.Phase, p.Since, p.Unsettled = p.Phase+1, now, now
	providers := watch.machines(run.RoleProvider)
	first, last := providers[:len(providers)-1], providers[len(providers)-1:]
	switch p.Phase {
	case awaitsProviders:
		return e.operate(ctx, run.KindRestart, first)
	case awaitsConsumers:
		return e.operate(ctx, run.KindRestart, watch.machines(run.RoleConsumer))
	case runsPlan:
		p.Ready = now
	case awaitsArrival:
		p.Closing = now
		return e.operate(ctx, run.KindRestart, last)
	case awaitsDeparture:
		return e.operate(ctx, run.KindKill, last)
	}
	return nil
}

// machines returns the names of the machines with a role.
func (w *applicationWatch) machines(role string) (names []string) {
	for _, m := range w.Machines {
		if m.Role == role {
			names = append(names, m.Name)
		}
	}
	return names
}

// phaseIsOver reports whether the next phase may begin. It fails if the applications do not start.
func (e *Execution) phaseIsOver(watch applicationWatch) (bool, error) {
	now, p, load, bounds := e.Now(), e.progress, e.scenario.Load, e.scenario.Bounds.OrDefaults()
	isRight := len(watch.State.Open) == 0
	// By then each node has been polled, or its poll has timed out.
	isSettled := now-p.Unsettled >= load.ObserveInterval+load.Timeout
	switch p.Phase {
	case awaitsRegistry, awaitsProviders, awaitsConsumers:
		isRight = isRight && len(watch.State.Nodes) >= e.scenario.Cluster.Nodes
		if !isRight && now >= max(p.Since, load.WarmUp)+watch.Applications.StartsWithin {
			return false, watch.notStarted()
		}
		return isRight, nil
	case runsPlan: // a longer scenario may be forked at Lasts, so this one must not have moved on by then
		return len(e.plan.Strikes) == len(e.scenario.Plan) && now > e.scenario.Lasts+e.startDelay(), nil
	case awaitsRecovery:
		return isSettled, nil
	case awaitsArrival:
		return isRight, nil
	}
	providers, lease := watch.machines(run.RoleProvider), bounds.RemovedAfter+bounds.ExpirySlack
	listing, _ := watch.State.Listing(providers[len(providers)-1])
	hasLeft := len(listing) == 0 || now-p.Since >= lease+bounds.Recover // it may have no lease
	return isRight && hasLeft && now >= applications.LastChange(e.plan.Strikes)+lease, nil
}

// isHopeless reports whether waiting longer would not change the verdict: each mismatch is a violation by now, or new
// ones keep appearing.
func (e *Execution) isHopeless(watch applicationWatch) bool {
	bounds := e.scenario.Bounds.OrDefaults()
	longest := 3*bounds.Recover + bounds.RemovedAfter + bounds.ExpirySlack
	return watch.State.Overdue(e.Now(), applications.LastChange(e.plan.Strikes), bounds.Recover) ||
		e.Now()-e.progress.Since >= longest
}

// operate starts or stops applications. That is no step of the plan, so only the history shows it.
func (e *Execution) operate(ctx context.Context, kind run.Kind, machines []string) error {
	if len(machines) == 0 {
		return nil
	}
	// A stage knows a fault by its number. Those of the plan are positive.
	injection := Injection{Number: -int(e.progress.Phase), Kind: kind, Machines: machines}
	if _, err := e.injectOnStage(ctx, injection); err != nil {
		return fmt.Errorf("at %v: %w", e.Now(), err)
	}
	return nil
}

// injectOnStage injects a fault, and records what it does to applications.
func (e *Execution) injectOnStage(ctx context.Context, injection Injection) (at time.Duration, err error) {
	if boots(injection.Kind) { // a real process may print its list at once
		e.recorder.affected(injection, e.Now())
	}
	if at, err = e.stage.Strike(ctx, injection); err == nil && !boots(injection.Kind) {
		e.recorder.affected(injection, e.Now())
	}
	return at, err
}

// examineApplications records the blocked goroutines of the applications that have a mismatch.
func (e *Execution) examineApplications(ctx context.Context, watch applicationWatch) (err error) {
	var suspects []string
	for _, m := range watch.Machines {
		shows := func(d applications.Mismatch) bool { return d.Machine() == m.Name }
		if slices.ContainsFunc(watch.State.Open, shows) {
			suspects = append(suspects, m.Name)
		}
	}
	if stage, can := e.stage.(applicationExaminer); can && len(suspects) > 0 {
		e.run.ApplicationBlockage, err = stage.BlockageOf(ctx, suspects)
	}
	return err
}

// longest returns the time by which the run must have ended. With applications, that is not known in advance.
func (e *Execution) longest() time.Duration {
	if e.hasApplications() {
		return facts.Never
	}
	return e.scenario.Lasts
}

// expectedEnd estimates when the run ends.
func (e *Execution) expectedEnd() time.Duration {
	if !e.hasApplications() {
		return e.scenario.Lasts
	}
	bounds := e.scenario.Bounds.OrDefaults()
	if soonest := e.scenario.Lasts + e.startDelay() + bounds.RemovedAfter + bounds.ExpirySlack; e.Now() < soonest {
		return soonest
	}
	return max(e.Now(), e.progress.Since+bounds.Recover)
}
