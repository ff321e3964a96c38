package measure

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// This file measures the impacts that elections show.

// electionsIn returns the elections that were won in a vacancy, or at its end.
func electionsIn(v facts.Vacancy, all []run.NodeEvent) (won []run.NodeEvent) {
	for _, e := range all {
		if isInside := v.Span.From < e.T && e.T < v.Span.To; isInside || e.T == v.Span.To {
			won = append(won, e)
		}
	}
	return won
}

func electionCount(in history.Input, i *measurement) conclude.Doubt {
	all := history.LeaderEvents(in.Events)
	for _, v := range lapse.Vacancies(in) {
		for _, e := range electionsIn(v, all) {
			i.Value++
			i.Worst = cmp.Or(i.Worst, &verdict.Evidence{T: e.T, Node: e.Machine,
				Text: fmt.Sprintf("%s won the first at %s", e.Machine, words.Tenths(e.T))})
		}
	}
	return withLeader(in)
}

func longestVacancy(in history.Input, i *measurement) conclude.Doubt {
	for _, v := range lapse.Vacancies(in) {
		i.AtLeast = i.AtLeast || v.New == ""
		i.NeverRecovered = i.NeverRecovered || neverElected(in, v)
		i.raise(v.Span.Clipped(facts.Span{To: in.End()}), func() verdict.Evidence {
			ending := "no leader took over until the end"
			if v.Resumed {
				ending = "resumed at " + words.Tenths(v.Span.To)
			} else if v.New != "" {
				ending = fmt.Sprintf("%s was elected at %s", v.New, words.Tenths(v.Span.To))
			}
			return verdict.Evidence{T: v.Span.From, Node: v.Old,
				Text: fmt.Sprintf("%s ceased to lead at %s, and %s", v.Old, words.Tenths(v.Span.From), ending)}
		})
	}
	return withLeader(in)
}

// neverElected reports whether a vacancy lasted to the end, although a majority had its time to elect a leader. A call
// that needs a leader and succeeds shows that there was one, whatever the logs say.
func neverElected(in history.Input, v facts.Vacancy) bool {
	g := reach.Of(in)
	overdue := in.End()-v.Span.From > in.Bounds.Elect && !g.Epochs[g.At(in.End())].Majority.Empty()
	return v.New == "" && overdue && !slices.ContainsFunc(facts.InvokedFrom(in.Operations(), v.Span.From), lapse.WasLed)
}
