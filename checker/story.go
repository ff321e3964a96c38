package checker

import (
	"cmp"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/exercise"
	"muster/checker/internal/incident"
	"muster/checker/internal/reach"
	"muster/checker/measure"
	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model"
)

// This file gathers the input of package story, which writes stories and advice.

// Tell returns the story of a run, in these parts:
//
//  1. If a property is violated, a summary of up to three sentences: what was wrong, and what preceded it.
//  2. The best evidence of each violated property, with the life of the instance that shows it.
//  3. All that clients suffered: instances that expired, lists that were wrong or empty, outages with their causes,
//     elections, and how long dead instances stayed listed. This includes what a fault or a tolerance excuses.
//  4. The failed calls, by cause.
//  5. What happened to the nodes that were wrong, unless all were.
//  6. The other faults, operations and elections.
//
// In a run with applications, the lists are those of the providers and consumers, and a violation says who is at fault.
// Each sentence about muster's own clients says so. The events end with the start and the end of the last provider.
func Tell(in Input, verdicts []verdict.Verdict) []story.Sentence {
	return storyOf(in.indexed(), verdicts)
}

func storyOf(in history.Input, verdicts []verdict.Verdict) []story.Sentence {
	var violations []story.Violation
	for _, v := range verdicts {
		if v.Outcome == verdict.Violated && len(v.Evidence) > 0 && v.Objective == nil {
			violations = append(violations, story.Violation{
				Property: v.Property, Evidence: v.Evidence, Unexpected: !v.AsExpected(), Blamed: blamedIn(v),
			})
		}
	}
	load, _ := in.Load()
	ofRollCall := func(v story.Violation) bool {
		return slices.ContainsFunc(v.Evidence, func(e verdict.Evidence) bool {
			return model.OfRollCall(e.Client, *cmp.Or(e.Service, &model.Service{}))
		})
	}
	outages := measure.WithStandings(in, verdicts)
	if !slices.ContainsFunc(violations, ofRollCall) {
		in = in.Measured()
	}
	return story.Write(story.Input{
		Run: in.Run, Plan: in.Plan, History: in.History, Events: in.Events, Delays: in.Delays,
		Bounds: storyBounds(in.Bounds), End: in.End(), Members: in.LastMembers(),
		BoundsFor:  func(actions []facts.Action) story.Bounds { return storyBounds(reach.Of(in).BoundsFor(actions)) },
		Operations: in.Operations(), Outages: outages, Routine: in.Routine(), Design: in.Design(),
		Ephemeral: in.Record(true), Persistent: in.Record(false), Lists: measure.Followed(in),
		Vacancies: measure.LeaderlessPeriods(in), HeartbeatInterval: load.BeatInterval,
		VoterChanges: reach.Of(in).VoterChanges, Settings: in.Scenario().Cluster.Settings,
		Request: in.Scenario().Applications.Request,
	}, violations)
}

// figuresOf returns the figures of a run, with the story's sentences about the faults of their table.
func figuresOf(in history.Input, verdicts []verdict.Verdict) measure.Figures {
	f := measure.Measure(in, verdicts)
	f.Paths.Faults, f.Paths.OtherFaults = story.FaultsDuring(story.Input{
		Run: in.Run, Plan: in.Plan, Events: in.Events, History: in.History, Bounds: storyBounds(in.Bounds),
		End: in.End(), Routine: in.Routine(),
	}, f.Paths.Sides[0].Span())
	return f
}

// blamedIn returns the incident of a verdict's best evidence, if it says who is at fault.
func blamedIn(v verdict.Verdict) *verdict.Incident {
	best := v.Evidence[0]
	for _, i := range v.Incidents {
		if i.AtFault != "" && i.Evidence.T == best.T && i.Evidence.Node == best.Node {
			return &i
		}
	}
	return nil
}

// addPrecedents sets the Before of each incident and missed objective.
func addPrecedents(in history.Input, verdicts []verdict.Verdict) {
	if !slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Outcome == verdict.Violated }) {
		return
	}
	precedents := story.NewPrecedents(story.Input{
		Run: in.Run, Plan: in.Plan, Events: in.Events, Delays: in.Delays, Bounds: storyBounds(in.Bounds),
		End: in.End(), Operations: in.Operations(), Routine: in.Routine(), Vacancies: measure.LeaderlessPeriods(in),
	})
	for n, v := range verdicts {
		for m, i := range v.Incidents {
			v.Incidents[m].Before = precedents.Of(i)
		}
		if v.Objective != nil && v.Outcome == verdict.Violated && len(v.Evidence) > 0 {
			verdicts[n].Before = precedents.Of(incident.Of(verdict.Late, v.Evidence[0]))
		}
	}
}

// Advise returns the change of the run's scenario that is most likely to decide an undecided verdict. It removes one
// obstacle, so the changed scenario may get further advice. It returns nothing if no change is known to help.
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
		Property: v.Property, Cause: v.Cause, Subject: v.Subject, Run: in.Run, Plan: in.Plan, Load: load,
		Bounds: storyBounds(in.Bounds), DefaultLinearize: history.DefaultBounds().Linearize,
		Nodes: len(t.Nodes), End: t.End, LastStep: history.LastStep(in), Settled: t.SettledAt,
		Recovers: reach.Recovers(in, v.Property), Obstacle: reach.Obstacle(in, v.Property),
		Needed: exercise.Needed(in.Bounds, facts.Kind(v.Subject)), Saturated: missed != nil && missed.Peak > 0,
	}
	a.Step = exercise.IdleStep(in, v.Cause)
	a.Bounds.ProbedDown = in.Bounds.ToNoticeOutage(load.Variety.Probe)
	a.Invoked, a.Succeeded = exercise.CountOperations(in)
	return a.Advise()
}

func storyBounds(b history.Bounds) story.Bounds {
	return story.Bounds{
		Converge: b.Converge, Sync: b.Sync, UnhealthyAfter: b.UnhealthyAfter, RemovedAfter: b.RemovedAfter,
		ExpirySlack: b.ExpirySlack, ProbedDown: b.ProbedDown, ProbedUp: b.ProbedUp, Linearize: b.Linearize,
		MinOperations: b.MinOperations,
	}
}
