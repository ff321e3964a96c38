package checker

import (
	"context"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/requests"
	"muster/checker/measure"
	"muster/checker/verdict"
)

// This file joins the verdict on Available with the account of a run, so that the two cannot disagree.

// available judges Available. An outage that never recovered violates it, and a path that has stopped for
// good leaves it undecided at best.
func available(_ context.Context, in history.Input) verdict.Verdict {
	v := requests.Available(in, measure.Unrecovered(in), measure.Stopped(in))
	if unjudged := measure.Unjudged(in, true); unjudged != nil {
		v.Unjudged = unjudged.String()
		v.Reason += "; not checked: " + v.Unjudged
	}
	return v
}

// unnamedAvailable returns the check of Available that a run gets although it does not name that property, if any.
func unnamedAvailable(in history.Input) (_ guarantee, isNeeded bool) {
	if len(measure.Unrecovered(in)) > 0 {
		return guarantee{verdict.Available, available}, true
	}
	return guarantee{verdict.Available, func(context.Context, history.Input) verdict.Verdict {
		v := verdict.Verdict{Property: verdict.Available,
			Guarantee: "No path stops for good while enough nodes run and are connected."}
		return conclude.UndecidedBy(v, measure.Stopped(in))
	}}, measure.Stopped(in).Exists()
}

// onlyAvailable returns the verdict that gives outages their standings, if the run would get one.
func onlyAvailable(in history.Input) []verdict.Verdict {
	expected, isNamed := in.Run.Expect[string(verdict.Available)]
	if !isNamed && len(measure.Unrecovered(in)) == 0 {
		return nil
	}
	verdicts := []verdict.Verdict{checkSafely(context.Background(), guarantee{verdict.Available, available}, in)}
	verdicts[0].Expected = verdict.Holds
	if expected != "" {
		verdicts[0].Expected = verdict.Outcome(expected)
	}
	addPrecedents(in, verdicts)
	incident.MarkKnown(in, verdicts)
	return verdicts
}
