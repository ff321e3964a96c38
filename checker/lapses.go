package checker

import (
	"cmp"
	"context"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/lapse"
	"muster/checker/internal/requests"
	"muster/checker/measure"
	"muster/checker/verdict"
)

// This file joins the verdicts with the lapses of a run, so that the two cannot disagree.

// Measure returns the figures of a run without its verdicts. What did not happen is left out, not zero.
func Measure(in Input) measure.Figures {
	indexed := in.indexed()
	return figuresOf(indexed, onlyAvailable(indexed))
}

// settle gives the lapses their standings by some verdicts, and names in that on Available what nothing has judged.
func settle(in history.Input, verdicts []verdict.Verdict) {
	lapse.Judge(in, verdicts)
	for i, v := range verdicts {
		if v.Property != verdict.Available {
			continue
		}
		verdicts[i].Unjudged = lapse.Unjudged(in)
		if verdicts[i].Unjudged != "" && v.Outcome != verdict.Undecided { // that reason ends with its advice
			verdicts[i].Reason += "; not checked: " + verdicts[i].Unjudged
		}
	}
}

// available judges Available. A lapse that never recovered violates it, and a path that has stopped for good leaves it
// undecided at best.
func available(_ context.Context, in history.Input) verdict.Verdict {
	return requests.Available(in, lapse.Unrecovered(in), lapse.Stopped(in))
}

// unnamedAvailable returns the check of Available that a run gets although it does not name that property, if any.
func unnamedAvailable(in history.Input) (_ guarantee, isNeeded bool) {
	if len(lapse.Unrecovered(in)) > 0 {
		return guarantee{verdict.Available, available}, true
	}
	return guarantee{verdict.Available, func(context.Context, history.Input) verdict.Verdict {
		v := verdict.Verdict{Property: verdict.Available,
			Guarantee: "No path stops for good while enough nodes run and are connected."}
		return conclude.UndecidedBy(v, lapse.Stopped(in))
	}}, lapse.Stopped(in).Exists()
}

// onlyAvailable settles a run by the verdict on Available, if it would get one.
func onlyAvailable(in history.Input) (verdicts []verdict.Verdict) {
	if expected, isNamed := in.Run.Expect[string(verdict.Available)]; isNamed || len(lapse.Unrecovered(in)) > 0 {
		verdicts = append(verdicts, checkSafely(context.Background(), guarantee{verdict.Available, available}, in))
		verdicts[0].Expected = cmp.Or(verdict.Outcome(expected), verdict.Holds)
		addPrecedents(in, verdicts)
		incident.MarkKnown(in, verdicts)
	}
	settle(in, verdicts)
	return verdicts
}
