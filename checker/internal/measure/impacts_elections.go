package measure

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/internal/conclude"
	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/internal/base/verdict"
	"muster/internal/base/words"
	"muster/model"
)

// This file measures the impacts that elections show.

// LeaderlessPeriods returns the times without a leader that lasted into the clients' calls.
func LeaderlessPeriods(in history.Input) []facts.Vacancy {
	type key struct{}
	return history.Cached(in.Measured(), key{}, findVacancies)
}

func findVacancies(in history.Input) []facts.Vacancy {
	began, end := time.Duration(0), in.End()
	for _, o := range in.Operations() {
		if _, ok := facts.KindOf(o.Invoked); ok {
			began = o.Invoked.T
			break
		}
	}
	g, members := reach.Of(in), in.LastMembers()
	all := facts.Vacancies(in.Events, in.Plan, func(at time.Duration) []string {
		return facts.VotersAt(members, g.VoterChanges, at)
	})
	for i, v := range all {
		all[i].LostVotes = g.LostVotes(facts.Span{From: v.Span.From, To: min(v.Span.To, end)})
	}
	return slices.DeleteFunc(all, func(v facts.Vacancy) bool {
		shutDown := v.New == "" && !v.Forced && v.Span.From > end-facts.Noticeable // as real processes are in the end
		return v.Span.To < began || shutDown
	})
}

func electionCount(in history.Input, i *verdict.Impact) conclude.Doubt {
	for _, v := range LeaderlessPeriods(in) {
		if v.New == "" || v.Resumed {
			continue
		}
		i.Value++
		if i.Worst == nil {
			i.Worst = &verdict.Evidence{T: v.Span.To, Node: v.New,
				Text: fmt.Sprintf("%s won the first at %s", v.New, words.Tenths(v.Span.To))}
		}
	}
	return withLeader(in)
}

func longestVacancy(in history.Input, i *verdict.Impact) conclude.Doubt {
	for _, v := range LeaderlessPeriods(in) {
		i.AtLeast = i.AtLeast || v.New == ""
		i.NeverRecovered = i.NeverRecovered || neverElected(in, v)
		raise(i, min(v.Span.To, in.End())-v.Span.From, func() verdict.Evidence {
			ending := "nobody was elected until the end"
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
	led := func(o *model.Operation) bool { return history.NeedsLeader(o) && o.Completed.Phase == model.OK }
	return v.New == "" && overdue && !slices.ContainsFunc(facts.InvokedFrom(in.Operations(), v.Span.From), led)
}
