package shrink

import (
	"context"
	"maps"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/internal/search/diagnose"
	"muster/internal/search/reduce"
	"muster/model/explanation"
	"muster/model/run"
	"muster/scenarios"
)

// A reduced case must share more with some failures than their signature.
//
// A violated guarantee is a bug, so any smaller case with its signature shows one. But a correct cluster misses an
// objective, and Nacos violates guarantees, for many reasons: a lone node loses its memory at any restart. Such a
// failure keeps its cluster. What cured it must still cure it, and it must still fail without what it could spare. It
// must reach beyond the victims of its faults if it did. An objective must be missed on the same path, and its time
// must stay at least half as long.

// hasManyCauses reports whether a smaller case could have the failure's signature for another reason.
func (f Failure) hasManyCauses() bool {
	return f.Scenario.HasObjectives() || f.Scenario.Cluster.AsNacos
}

// FindCause sets Cause. It repeats the failure without some of its nodes' switches and settings, and asks more before
// each of these runs.
func (r *Runner) FindCause(ctx context.Context, more func() bool) error {
	if !r.hasManyCauses() {
		return nil
	}
	cluster := r.Scenario.Cluster
	factors := reduce.Factors{Switches: slices.Concat(cluster.Defects(), cluster.Imitated())}
	if r.Scenario.HasObjectives() { // the bounds of a guarantee follow from the settings
		factors.Settings = slices.Sorted(maps.Keys(cluster.Settings))
	}
	timers, err := r.timers(r.First.verdict)
	if err != nil {
		return err
	}
	for _, timer := range timers {
		if timer.Shorter != "" { // otherwise no run can test it
			factors.Timers = append(factors.Timers, explanation.Need{Timer: timer.What, Shorter: timer.Shorter})
		}
	}
	rerun := func(ctx context.Context, s scenarios.Scenario, seed uint64) (reduce.Recurrence, error) {
		if !more() {
			return reduce.Unjudged, reduce.ErrBudget
		}
		o, err := r.fresh(ctx, r.NewStage(), s, seed)
		return r.recurrence(o), err
	}
	r.Cause, err = reduce.FindCause(ctx, r.Scenario, r.Run.Seed, factors, r.Jobs, rerun)
	r.Cause.Behaviours = behaviours(r.Cause.Needs, cluster)
	return err
}

// timers returns those of the failure's run that a violation has outlasted, or that it awaits at the run's end.
func (f Failure) timers(v verdict.Verdict) (timers []run.Omission, _ error) {
	const lastRound = 10 * time.Second // clients stop looking just before the end
	var until time.Duration
	for _, e := range v.Evidence {
		until = max(until, e.T)
	}
	for _, i := range v.Incidents {
		until = max(until, i.To)
	}
	omitted, err := f.Folder.ReadOmissions(run.OmittedFile)
	for _, o := range omitted {
		if o.IsTimer() && until >= min(o.Due, f.Run.Lasted-lastRound) {
			timers = append(timers, o)
		}
	}
	return timers, err
}

// behaviours describes the switches of some needs.
func behaviours(needs []explanation.Need, cluster scenarios.Cluster) (all []explanation.Behaviour) {
	for _, need := range needs {
		for _, name := range need.Switches {
			defect, _ := scenarios.FindDefect(name) // a file may name a failpoint of its own node
			all = append(all, explanation.Describe(name, defect.Does, cluster.Settings))
		}
	}
	return all
}

// recurrence compares a run with that of the failure.
func (r *Runner) recurrence(o Observation) reduce.Recurrence {
	staysAtVictims := o.onlyAtVictims && !r.First.onlyAtVictims
	was := measured(r.First.verdict)
	isTime := was.Unit == verdict.UnitTime // a count falls with the load
	isMuchShorter := isTime && measured(o.verdict).Value < was.Value/2
	switch {
	case o.Outcome == diagnose.Fails && !staysAtVictims && !isMuchShorter:
		return reduce.Recurs
	case o.verdict.Outcome == verdict.Holds || o.verdict.Known:
		return reduce.Gone
	case o.verdict.Outcome == verdict.Violated:
		return reduce.Changed
	}
	return reduce.Unjudged
}

// measured returns the figure of an objective. It is zero for any other verdict.
func measured(v verdict.Verdict) verdict.Impact {
	if v.Objective == nil || v.Objective.Measured == nil {
		return verdict.Impact{}
	}
	return *v.Objective.Measured
}

// HasCause reports whether a scenario has the cause, given that its run o with a seed has the failure's signature. It
// also returns the trace records of the control runs that it has made.
func (r *Runner) HasCause(
	ctx context.Context, s scenarios.Scenario, seed uint64, o Observation,
) (hasCause bool, records uint64, _ error) {
	if !r.hasManyCauses() {
		return true, 0, nil
	}
	isOnSamePath := measured(o.verdict).Path == measured(r.First.verdict).Path
	if s.Cluster.Nodes != r.Scenario.Cluster.Nodes || r.recurrence(o) != reduce.Recurs || !isOnSamePath {
		return false, 0, nil
	}
	for _, need := range r.Cause.Needs {
		control, err := r.fresh(ctx, r.NewStage(), reduce.WithoutNeed(s, need), seed)
		records += control.Records
		result := r.recurrence(control)
		hasOtherCause := result == reduce.Changed && need.Changed == 0
		cannotConfirm := control.idle != nil && r.First.idle == nil // the right fix would leave the case undecided
		if err != nil || result == reduce.Recurs || hasOtherCause || cannotConfirm {
			return false, records, err
		}
	}
	spare := r.Cause.Spare
	if len(spare.Switches)+len(spare.Settings) == 0 {
		return true, records, nil
	}
	control, err := r.fresh(ctx, r.NewStage(), reduce.WithoutNeed(s, spare), seed)
	return err == nil && r.recurrence(control) == reduce.Recurs, records + control.Records, err
}
