package execution

import (
	"context"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// A run with applications has phases. Each but the plan ends as soon as the lists are right and requests succeed:
//
//	registry | providers | consumers | the plan | recovery | closing steps                       |
//	<- StartsWithin for each phase ->           <- Bounds.Recover for each mismatch or failure ->
//
// A list that no longer changes may happen to be right. So the closing steps make changes that each consumer must see.
// They also outlast the lease of a provider that has stopped its heartbeats unnoticed. The steps in brackets
// need a request:
//
//	arrival       one more provider starts
//	[handover]    the others are terminated in turn, so a consumer with a frozen list has nobody to call
//	[return]      one of them starts again
//	departure     the new provider is killed
//	[vacancy]     the last one is killed too, so requests must fail if they depend on a provider at all

// phase is a part of a run with applications.
type phase int

const (
	awaitsRegistry phase = iota
	awaitsProviders
	awaitsConsumers
	runsPlan
	awaitsRecovery
	awaitsArrival
	awaitsHandover
	awaitsReturn
	awaitsDeparture
	awaitsVacancy
	finished
)

// next returns the phase that follows in a run with some applications.
func (p phase) next(a model.Applications) phase {
	p++
	for a.Request == nil && slices.Contains([]phase{awaitsHandover, awaitsReturn, awaitsVacancy}, p) {
		p++
	}
	return p
}

// refreshWithin is how long the handover gives a consumer to learn of a change, before that matters to one that retries
// at another provider. Eureka's client refreshes its list every 30 s, and Spring Cloud's balancer every 35 s.
const refreshWithin = 40 * time.Second

// progress says how far a run with applications has come. It is plain data.
type progress struct {
	Phase phase
	// Since is when the phase or its last step began, and Unsettled when it last had a mismatch or a change in
	// progress.
	Since, Unsettled time.Duration
	// Ready is when the applications had started, and Closing when muster began its own steps.
	Ready, Closing time.Duration
	// ProvidersTook is how long the first providers took to be listed.
	ProvidersTook time.Duration
	// Waited is for how long steps of the plan have waited for applications.
	Waited time.Duration
}

// applicationExaminer is a stage that can look into applications.
type applicationExaminer interface {
	// BlockageOf returns the goroutines that are blocked for good on some machines. It does not change the run.
	BlockageOf(ctx context.Context, machines []string) (*run.Blockage, error)
}

func (e *Execution) hasApplications() bool { return e.scenario.Applications.Any() }

// planDelay returns by how much waiting for the applications has postponed the rest of the plan, and the end.
func (e *Execution) planDelay() time.Duration {
	if e.progress.Ready == 0 {
		return 0
	}
	first := e.scenario.Lasts
	if len(e.scenario.Plan) > 0 {
		first = e.scenario.Plan[0].At
	}
	return max(0, e.progress.Ready+tick-first) + e.progress.Waited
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

// tendApplications supervises the applications, and begins the next phase if the present one is over. It is called at
// each tick.
func (e *Execution) tendApplications(ctx context.Context) error {
	if !e.hasApplications() || e.progress.Phase == finished {
		return nil
	}
	if err := e.supervise(ctx); err != nil {
		return err
	}
	watch, p := e.recorder.applications(), &e.progress
	if !e.isSettled(watch) {
		p.Unsettled = e.Now()
	}
	startedBy := max(p.Since, e.scenario.Load.WarmUp) + watch.Applications.StartsWithin
	switch {
	case p.Phase > runsPlan && e.isHopeless(watch):
		return e.giveUp(ctx, watch)
	case e.phaseIsOver(watch):
		return e.beginNextPhase(ctx, watch)
	case p.Phase < runsPlan && e.Now() >= startedBy:
		return e.endOverdueStart(ctx, watch)
	}
	return nil
}

// beginNextPhase starts or stops the applications that the next phase is about.
func (e *Execution) beginNextPhase(ctx context.Context, watch applicationWatch) error {
	now, p := e.Now(), &e.progress
	took := now - p.Since
	running := watch.oldProviders()
	if handoverContinues := p.Phase == awaitsHandover && len(running) > 0; !handoverContinues {
		p.Phase = p.Phase.next(watch.Applications)
	}
	p.Since = now
	p.Unsettled = now
	providers := watch.machines(run.RoleProvider)
	first, last := providers[:len(providers)-1], providers[len(providers)-1:]
	switch p.Phase {
	case awaitsProviders:
		return e.operate(ctx, run.KindRestart, first)
	case awaitsConsumers:
		p.ProvidersTook = took
		return e.operate(ctx, run.KindRestart, watch.machines(run.RoleConsumer))
	case runsPlan:
		p.Ready = now
	case awaitsArrival:
		p.Closing = now
		return e.operate(ctx, run.KindRestart, last)
	case awaitsHandover:
		return e.operate(ctx, run.KindTerminate, running[:min(1, len(running))])
	case awaitsReturn:
		stopped := watch.inState(processStopped, first)
		return e.operate(ctx, run.KindRestart, stopped[:min(1, len(stopped))])
	case awaitsDeparture:
		return e.operate(ctx, run.KindKill, last)
	case awaitsVacancy:
		return e.operate(ctx, run.KindKill, running)
	}
	return nil
}

// endOverdueStart deals with applications that are not ready in time. Requests that fail are for the checkers to judge.
// Anything else is a mistake in the commands.
func (e *Execution) endOverdueStart(ctx context.Context, watch applicationWatch) error {
	for _, m := range watch.Machines {
		if p := watch.Processes[m.Name]; p.Exits > 0 && !p.isStable(e.Now()) {
			return e.applicationExit(exit{t: p.Since, machine: m.Name, reason: p.Reason})
		}
	}
	isOfNodes := func(m applications.Mismatch) bool { return m.Kind != applications.Unlisted }
	hasWrongAddresses := len(watch.Entries) > 0 && !slices.ContainsFunc(watch.State.Open, isOfNodes)
	switch phase := e.progress.Phase; {
	case watch.Applications.Request == nil:
	case phase == awaitsProviders && hasWrongAddresses:
		return e.beginNextPhase(ctx, watch)
	case phase == awaitsConsumers && !watch.hasServed(0, watch.streakTime(atStart)):
		return e.giveUp(ctx, watch)
	}
	return watch.notStarted()
}

// giveUp ends a run whose verdict is certain.
func (e *Execution) giveUp(ctx context.Context, watch applicationWatch) error {
	e.progress.Phase = finished
	return e.examineApplications(ctx, watch)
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

// oldProviders returns the providers that run, except the one that the closing steps add.
func (w *applicationWatch) oldProviders() []string {
	providers := w.machines(run.RoleProvider)
	return slices.DeleteFunc(providers[:len(providers)-1], func(name string) bool {
		return !w.State.Providers[name].Runs()
	})
}

// isSettled reports whether the lists are right, and the change that began the phase is complete.
func (e *Execution) isSettled(watch applicationWatch) bool {
	now, p := e.Now(), e.progress
	for _, process := range watch.Processes {
		if !process.isStable(now) {
			return false
		}
	}
	if len(watch.State.Open) > 0 {
		return false
	}
	providers := watch.machines(run.RoleProvider)
	isListed := func(name string) bool {
		listing, _ := watch.State.Listing(name)
		return len(listing) > 0
	}
	isStarting := func(name string) bool { return watch.State.Providers[name].Runs() && !e.isReady(watch, name) }
	mayHaveNoLease := now-p.Since >= e.lease()+e.bounds.Recover
	switch p.Phase {
	case awaitsReturn:
		return !slices.ContainsFunc(providers, isStarting)
	case awaitsDeparture:
		return !isListed(providers[len(providers)-1]) || mayHaveNoLease
	}
	return true
}

// lease returns the longest time for which the registry lists a provider without heartbeats.
func (e *Execution) lease() time.Duration {
	bounds := e.bounds
	return bounds.RemovedAfter + bounds.ExpirySlack
}

// phaseIsOver reports whether the next phase may begin.
func (e *Execution) phaseIsOver(watch applicationWatch) bool {
	now, p, load := e.Now(), e.progress, e.scenario.Load
	isSettled := p.Unsettled < now
	// By then each node has been polled, or its poll has timed out.
	staysSettled := now-p.Unsettled >= load.ObserveInterval+load.Timeout
	hasRecovered := isSettled && watch.hasServed(p.Unsettled, watch.recoveryTime())
	leasesAreOver := now >= applications.LastChange(e.plan.Injections)+e.lease()
	hasRequest := watch.Applications.Request != nil
	switch p.Phase {
	case awaitsRegistry, awaitsProviders, awaitsConsumers:
		isRight := len(watch.State.Open) == 0 && len(watch.State.Nodes) >= e.scenario.Cluster.Nodes
		return isRight && watch.allRun() && watch.hasServed(0, watch.streakTime(atStart))
	case runsPlan: // a longer scenario may be forked at Lasts, so this one must not have moved on by then
		return len(e.plan.Injections) == len(e.scenario.Plan) && now > e.scenario.Lasts+e.planDelay()
	case awaitsRecovery:
		hasOutlastedProviders := !hasRequest || leasesAreOver // the handover ends them
		return staysSettled && hasRecovered && hasOutlastedProviders
	case awaitsArrival:
		endsLastOldNext := hasRequest && len(watch.oldProviders()) == 1
		if endsLastOldNext && now-p.Since < p.ProvidersTook+refreshWithin {
			return false
		}
	case awaitsHandover:
		if len(watch.oldProviders()) > 0 && now-p.Since < refreshWithin {
			return false
		}
	case awaitsDeparture:
		return hasRecovered && leasesAreOver
	case awaitsVacancy:
		timeout := watch.Applications.Request.WithDefaults().Timeout
		return staysSettled && now-p.Since >= watch.streakTime(atStart)+timeout
	}
	return hasRecovered
}

// allRun reports whether each application that has been started runs.
func (w *applicationWatch) allRun() bool {
	for _, p := range w.Processes {
		if p.State != processRunning {
			return false
		}
	}
	return true
}

// isHopeless reports whether waiting longer would not change the verdict: each mismatch and each failure of requests is
// a violation by now, or new ones keep appearing.
func (e *Execution) isHopeless(watch applicationWatch) bool {
	now, bound := e.Now(), e.bounds.Recover
	if now-e.progress.Since >= 3*bound+e.lease()+watch.Applications.GracePeriod {
		return true
	}
	changed := applications.LastChange(e.plan.Injections)
	listsAreOverdue := watch.State.Overdue(now, changed, bound)
	if watch.hasServed(0, watch.recoveryTime()) {
		return listsAreOverdue
	}
	for _, p := range watch.Processes {
		changed = max(changed, p.Since)
	}
	listsAreDecided := listsAreOverdue || len(watch.State.Open) == 0
	return listsAreDecided && now-changed >= e.lease()+bound+watch.recoveryTime()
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
	if soonest := e.scenario.Lasts + e.planDelay() + e.lease(); e.Now() < soonest {
		return soonest
	}
	return max(e.Now(), e.progress.Since+e.bounds.Recover)
}
