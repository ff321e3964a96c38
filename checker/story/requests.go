package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"muster/checker/applications"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// This file has the sentences about the requests to a team's own consumers, and about how its programs ended.

// requestHarms describes the longest outages of requests since the applications had started, excused or not.
func requestHarms(in Input) (all []harm) {
	if in.Request == nil {
		return nil
	}
	shown := fmt.Sprintf("the events %q in the history", model.Requested)
	requests := applications.RequestsOf(in.History)
	ofPlan := applications.PlanPeriod(in.Run)
	for _, consumer := range slices.Sorted(maps.Keys(requests)) {
		for _, o := range requests[consumer].SentDuring(ofPlan).Outages(in.Request.Interval()) {
			sent := requests[consumer].SentDuring(span{From: o.From, To: o.Failed[len(o.Failed)-1].From + 1})
			h := newHarm(o.Span, plain(fmt.Sprintf("From %s to %s, %d of %s to %s failed (%s).", words.Tenths(o.From),
				words.Tenths(o.To), len(o.Failed), words.Counted(len(sent), "request"), consumer,
				o.Failed[0].Failure()), shown))
			h.nodes = []string{consumer}
			all = append(all, h)
		}
	}
	return longest(all, "outage of requests", "outages of requests", shown)
}

// abruptEnds describes the applications that were killed at the end of their grace period, or exited unexpectedly.
func abruptEnds(in Input) (all []harm) {
	for _, r := range in.History.Records {
		at, text := words.Tenths(r.T), ""
		switch {
		case r.Call == model.ProgramKilled:
			text = fmt.Sprintf("At %s, %s was killed, because it still ran at the end of its grace period.", at,
				r.Client)
		case r.Call == model.ProgramStopped && slices.Contains(r.Names, model.StoppedByExit):
			text = fmt.Sprintf("At %s, %s exited unexpectedly.", at, r.Client)
		default:
			continue
		}
		shown := fmt.Sprintf("the history: %s at %s", r.Call, at)
		all = append(all, newHarm(span{From: r.T, To: r.T}, plain(text, shown)))
	}
	return longest(all, "such end", "such ends", "the history")
}

// longest is like worst for harms that state no claim. one and many name them.
func longest(all []harm, one, many, shown string) []harm {
	slices.SortStableFunc(all, func(a, b harm) int { return cmp.Compare(b.weight, a.weight) })
	described := slices.Clone(all[:min(len(all), maxHarms)])
	slices.SortStableFunc(described, func(a, b harm) int { return cmp.Compare(a.span.From, b.span.From) })
	if others := all[len(described):]; len(others) > 0 {
		text := fmt.Sprintf("The run had %s.", words.Plural(len(others), "more "+one, "more "+many))
		described = append(described, newHarm(others[0].span, plain(text, shown)))
	}
	return described
}

// describeHandover returns the sentence about muster's closing steps in a run with requests, if it came so far.
func describeHandover(in Input) []Sentence {
	began := in.Run.ClosingBegan
	if began == 0 {
		return nil
	}
	text := fmt.Sprintf("To see whether requests still follow a change, muster handed them over to a new provider "+
		"from %s on. The figures leave that out.", words.Tenths(began))
	return []Sentence{sentence(began, "", plain(text, "closing_began_ns in "+run.RunFile))}
}
