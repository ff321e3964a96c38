package checker

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/exercise"
	"muster/checker/internal/incident"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/checker/life"
	"muster/checker/measure"
	"muster/checker/story"
	"muster/checker/verdict"
)

// This file gathers the input of package story, which describes faults and gives advice.

// figuresOf returns the figures of a run, with the sentences about its faults.
func figuresOf(in history.Input, verdicts []verdict.Verdict) measure.Figures {
	f := measure.Measure(in, verdicts)
	f.Paths.Faults, f.Paths.OtherFaults = story.Faults(storyInput(in), f.Paths.Sides[0].Span())
	return f
}

func storyInput(in history.Input) story.Input {
	return story.Input{
		Run: in.Run, Plan: in.Plan, History: in.History, Events: in.Events, Delays: in.Delays, End: in.End(),
		Bounds: storyBounds(in.Bounds), Operations: in.Operations(), Routine: in.Routine(),
		Vacancies: lapse.Vacancies(in),
	}
}

// Lives returns the lives of a run's instances, and its faults.
func Lives(in Input) (life.Index, []account.Fault) {
	indexed := in.indexed()
	faults, _ := story.Faults(storyInput(indexed), facts.Span{To: facts.Never})
	return life.NewIndex(indexed), faults
}

// addPrecedents sets the Before of each incident and missed objective.
func addPrecedents(in history.Input, verdicts []verdict.Verdict) {
	if !slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Outcome == verdict.Violated }) {
		return
	}
	precedents := story.NewPrecedents(storyInput(in))
	lives := life.NewIndex(in)
	withTroubles := func(before verdict.Before, e verdict.Evidence) verdict.Before {
		before.Instance, before.Troubles = lives.Troubles(e)
		return before
	}
	for n, v := range verdicts {
		for m, i := range v.Incidents {
			v.Incidents[m].Before = withTroubles(precedents.Of(i), i.Evidence)
		}
		if v.Objective != nil && v.Outcome == verdict.Violated && len(v.Evidence) > 0 {
			verdicts[n].Before = withTroubles(precedentsOfMiss(precedents, v), v.Evidence[0])
		}
	}
}

// precedentsOfMiss returns what preceded the worst case of a missed objective. The faults that came during that case
// are no precedents, but the run was not calm either.
func precedentsOfMiss(precedents story.Precedents, v verdict.Verdict) verdict.Before {
	e := v.Evidence[0]
	whole := precedents.Of(incident.Of(verdict.Late, e))
	if measured := v.Objective.Measured; measured != nil && measured.Began > 0 {
		e.T = measured.Began
	}
	before := precedents.Of(incident.Of(verdict.Late, e))
	before.Faults = whole.Faults
	before.Calm = whole.Calm && before.Calm
	return before
}

// Advise returns all changes of the run's scenario that an undecided verdict is known to need. It returns nothing if no
// change is known to help.
func Advise(in Input, v verdict.Verdict) []story.Edit {
	return adviceOn(in.indexed(), v).Edits
}

func adviceOn(in history.Input, v verdict.Verdict) story.Advice {
	if v.Outcome != verdict.Undecided || in.Run.Interrupted != "" || v.Cause == verdict.CauseCheckerFailed ||
		v.Objective != nil {
		return story.Advice{}
	}
	load, ok := in.Load()
	if !ok {
		return story.Advice{}
	}
	t, missed := reach.TimesOf(in), measure.MissedRateOf(in)
	a := story.Adviser{
		Property: v.Property, Run: in.Run, Plan: in.Plan, Load: load.Migrated(),
		Bounds: storyBounds(in.Bounds), DefaultLinearize: history.DefaultBounds().Linearize,
		Nodes: len(t.Nodes), End: t.End, LastStep: history.LastStep(in), Settled: t.SettledAt,
		Recovers: reach.Recovers(in, v.Property), Obstacles: reach.Obstacles(in, v.Property),
		Steps: exercise.IdleSteps(in, v), Saturated: missed != nil && missed.Peak > 0,
	}
	a.Bounds.ProbedDown = in.Bounds.ToNoticeOutage(load.Variety.Probe)
	a.Invoked, a.Succeeded = exercise.CountOperations(in)
	var advice story.Advice
	for a.Cause, a.Subject = range exercise.Causes(in, v) {
		a.Needed = exercise.Needed(in.Bounds, facts.Kind(a.Subject))
		advice = a.AddTo(advice)
	}
	if in.Run.IsBuiltIn() {
		return advice.ForBuiltIn()
	}
	return advice
}

func storyBounds(b history.Bounds) story.Bounds {
	return story.Bounds{
		Converge: b.Converge, Sync: b.Sync, ProbedDown: b.ProbedDown, ProbedUp: b.ProbedUp, Linearize: b.Linearize,
		MinOperations: b.MinOperations,
	}
}
