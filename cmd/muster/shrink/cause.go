package shrink

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/search/reduce"
	"muster/model/explanation"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// Cause is what a reduced case must share with a failure, besides its signature.
//
// A violated guarantee is a bug, so any smaller case with its signature shows one. But a correct cluster misses an
// objective, and Nacos violates guarantees, for many reasons: a lone node loses its memory at any restart. Such a
// failure keeps its cluster. What cured it must still cure it, and it must still fail without what it could spare. It
// must reach beyond the victims of its faults if it did. An objective must be missed on the same path, and its time
// must stay at least half as long.
type Cause struct {
	explanation.Cause
	failure Failure
	// first is the run of the failure. It is nil if the signature is enough.
	first *observation
}

// observation is what a run shows of a failure's property.
type observation struct {
	verdict       verdict.Verdict
	onlyAtVictims bool
	// isIdle is set if the run could not pass, because its faults had no effect or met no call.
	isIdle bool
	// records is the length of its trace.
	records uint64
}

// isOfObjective reports whether the failure is a missed objective.
func (f Failure) isOfObjective() bool { return f.Scenario.HasObjectives() }

// hasManyCauses reports whether a smaller case could have the failure's signature for another reason; see Cause.
func (f Failure) hasManyCauses() bool { return f.isOfObjective() || f.Scenario.Cluster.AsNacos }

// FindCause repeats the failure without some of its nodes' switches and settings, on up to jobs runs at a time. Before
// each of these runs, it asks more. runCost is the number of trace records in the failure's own run.
func (f Failure) FindCause(ctx context.Context, jobs int, more func(runCost uint64) bool) (Cause, error) {
	c := Cause{failure: f}
	if !f.hasManyCauses() {
		return c, nil
	}
	first, err := f.observe(ctx, f.Scenario, f.Run.Seed)
	if err != nil || first.verdict.Outcome != verdict.Violated { // the caller finds that it does not reproduce
		return c, err
	}
	c.first = &first
	cluster := f.Scenario.Cluster
	factors := reduce.Factors{Switches: slices.Concat(cluster.Defects(), cluster.Imitated())}
	if f.isOfObjective() { // the bounds of a guarantee follow from the settings
		factors.Settings = slices.Sorted(maps.Keys(cluster.Settings))
	}
	timers, err := f.timers(first.verdict)
	if err != nil {
		return c, err
	}
	for _, timer := range timers {
		if timer.Shorter != "" { // otherwise no run can test it
			factors.Timers = append(factors.Timers, explanation.Need{Timer: timer.What, Shorter: timer.Shorter})
		}
	}
	rerun := func(ctx context.Context, s scenarios.Scenario, seed uint64) (reduce.Recurrence, error) {
		if !more(first.records) {
			return reduce.Unjudged, reduce.ErrBudget
		}
		o, err := f.observe(ctx, s, seed)
		return c.recurrence(o), err
	}
	if c.Cause, err = reduce.FindCause(ctx, f.Scenario, f.Run.Seed, factors, jobs, rerun); err != nil {
		return c, err
	}
	c.Behaviours = behaviours(c.Needs, cluster)
	return c, nil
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

// observe runs a scenario from its start. The verdict is zero if the run ends earlier than the failure's did.
func (f Failure) observe(ctx context.Context, s scenarios.Scenario, seed uint64) (o observation, _ error) {
	stage := f.System.NewStage(simulated.Options{Trace: trace.None})
	running, err := execution.BeginJob(ctx, stage, scenarios.Job{Scenario: s, Seed: seed, Folder: execution.NoFolder})
	if err != nil && ctx.Err() == nil && !runner.IsHostError(err) { // the nodes do not start without a setting
		return o, nil
	} else if err != nil {
		return o, err
	}
	result, in := runner.Conclude(ctx, running)
	if end := result.Run.Ending().Kind; end == run.Completed || end == f.Run.Ending().Kind {
		o.verdict, _ = result.Verdict(f.Property)
	}
	o.onlyAtVictims = signature.OnlyAtVictims(o.verdict, in.Plan)
	exercised, isJudged := result.Verdict(verdict.Exercised)
	o.isIdle = isJudged && exercised.Outcome != verdict.Holds
	o.records = result.Run.TraceRecords
	return o, cmp.Or(ctx.Err(), result.Err)
}

// recurrence compares a run with that of the failure.
func (c Cause) recurrence(o observation) reduce.Recurrence {
	staysAtVictims := o.onlyAtVictims && !c.first.onlyAtVictims
	isMuchShorter := measuredTime(o.verdict) < measuredTime(c.first.verdict)/2
	switch {
	case sameFailure(o.verdict, c.first.verdict) && !staysAtVictims && !isMuchShorter:
		return reduce.Recurs
	case o.verdict.Outcome == verdict.Holds || o.verdict.Known:
		return reduce.Gone
	case o.verdict.Outcome == verdict.Violated:
		return reduce.Changed
	}
	return reduce.Unjudged
}

// measuredTime returns the figure of an objective in milliseconds. It is 0 for any other verdict, and for a count,
// which falls with the load.
func measuredTime(v verdict.Verdict) float64 {
	if impact := measured(v); impact.Unit == verdict.UnitTime {
		return impact.Value
	}
	return 0
}

// measured returns the figure of an objective. It is zero for any other verdict.
func measured(v verdict.Verdict) verdict.Impact {
	if v.Objective == nil || v.Objective.Measured == nil {
		return verdict.Impact{}
	}
	return *v.Objective.Measured
}

// KeptIn reports whether a scenario has the cause, given that its run has the failure's signature. seed, verdict and
// injected are those of that run. It also returns the trace records of the control runs that it has made.
func (c Cause) KeptIn(
	ctx context.Context, s scenarios.Scenario, seed uint64, verdict verdict.Verdict, injected run.Plan,
) (isKept bool, records uint64, _ error) {
	if c.first == nil {
		return true, 0, nil
	}
	o := observation{verdict: verdict, onlyAtVictims: signature.OnlyAtVictims(verdict, injected)}
	return c.keptIn(ctx, s, seed, o)
}

// KeptBy is like KeptIn for a scenario that has not run yet.
func (c Cause) KeptBy(ctx context.Context, s scenarios.Scenario) (bool, error) {
	if c.first == nil {
		return true, nil
	}
	o, err := c.failure.observe(ctx, s, c.failure.Run.Seed)
	if err != nil {
		return false, err
	}
	isKept, _, err := c.keptIn(ctx, s, c.failure.Run.Seed, o)
	return isKept, err
}

func (c Cause) keptIn(
	ctx context.Context, s scenarios.Scenario, seed uint64, o observation,
) (isKept bool, records uint64, _ error) {
	isOnSamePath := measured(o.verdict).Path == measured(c.first.verdict).Path
	if !c.failure.keepsCluster(s.Cluster) || c.recurrence(o) != reduce.Recurs || !isOnSamePath {
		return false, 0, nil
	}
	for _, need := range c.Needs {
		control, err := c.failure.observe(ctx, reduce.WithoutNeed(s, need), seed)
		records += control.records
		result := c.recurrence(control)
		hasOtherCause := result == reduce.Changed && need.Changed == 0
		cannotConfirm := control.isIdle && !c.first.isIdle // the right fix would leave the case undecided
		if err != nil || result == reduce.Recurs || hasOtherCause || cannotConfirm {
			return false, records, err
		}
	}
	if len(c.Spare.Switches)+len(c.Spare.Settings) == 0 {
		return true, records, nil
	}
	control, err := c.failure.observe(ctx, reduce.WithoutNeed(s, c.Spare), seed)
	return err == nil && c.recurrence(control) == reduce.Recurs, records + control.records, err
}

// keepsCluster reports whether a cluster is large enough for the failure's cause.
func (f Failure) keepsCluster(c scenarios.Cluster) bool {
	return !f.hasManyCauses() || c.Nodes == f.Scenario.Cluster.Nodes
}
