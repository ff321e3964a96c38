package checker

import (
	"context"

	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/incident"
	"muster/checker/internal/measure"
	"muster/checker/internal/requests"
)

// This file joins the verdict on Available with the account of a run, so that the two cannot disagree.

// available judges Available. An outage that never recovered violates it, and a path that has stopped for
// good leaves it undecided at best.
func available(_ context.Context, in history.Input) Verdict {
	v := requests.Available(in, measure.Unrecovered(in), measure.Stopped(in))
	if unjudged := measure.Unjudged(in, true); unjudged != nil {
		v.Unjudged = unjudged.String()
		v.Reason += "; not judged: " + v.Unjudged
	}
	return v
}

// unnamedAvailable returns the check of Available that a run gets although it does not name that property, if any.
func unnamedAvailable(in history.Input) (_ guarantee, isNeeded bool) {
	if len(measure.Unrecovered(in)) > 0 {
		return guarantee{Available, available}, true
	}
	return guarantee{Available, func(context.Context, history.Input) Verdict {
		v := Verdict{Property: Available, Guarantee: "No path stops for good while enough nodes run and are connected."}
		return conclude.UndecidedBy(v, measure.Stopped(in))
	}}, measure.Stopped(in).Exists()
}

// onlyAvailable returns the verdict that gives outages their standings, if the run would get one.
func onlyAvailable(in history.Input) []Verdict {
	expected, isNamed := in.Run.Expect[string(Available)]
	if !isNamed && len(measure.Unrecovered(in)) == 0 {
		return nil
	}
	verdicts := []Verdict{checkSafely(context.Background(), guarantee{Available, available}, in)}
	verdicts[0].Expected = Holds
	if expected != "" {
		verdicts[0].Expected = Outcome(expected)
	}
	addPrecedents(in, verdicts)
	incident.MarkKnown(in, verdicts)
	return verdicts
}
