package measure

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// This file measures the impacts that elections show.

// LeaderlessPeriods returns the times without a leader that lasted into the clients' calls.
func LeaderlessPeriods(in history.Input) []facts.Vacancy {
	type key struct{}
	return history.Cached(in, key{}, findVacancies)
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
	all := withoutFutileLeaders(in, facts.Vacancies(in.Events, in.Plan, func(at time.Duration) []string {
		return facts.VotersAt(members, g.VoterChanges, at)
	}))
	for i, v := range all {
		all[i].LostVotes = g.LostVotes(facts.Span{From: v.Span.From, To: min(v.Span.To, end)})
	}
	return slices.DeleteFunc(all, func(v facts.Vacancy) bool {
		shutDown := v.New == "" && !v.Forced && v.Span.From > end-facts.Noticeable // as real processes are in the end
		return v.Span.To < began || shutDown
	})
}

// withoutFutileLeaders joins two vacancies if the leader between them served none of the calls that needed it, and lost
// its office within Bounds.Sync without being hit by a fault.
func withoutFutileLeaders(in history.Input, vacancies []facts.Vacancy) (joined []facts.Vacancy) {
	isFutile := func(before, after facts.Vacancy) bool {
		term := facts.Span{From: before.Span.To, To: after.Span.From}
		whole := facts.Span{From: before.Span.From, To: after.Span.From}
		return !after.Forced && term.Length() < in.Bounds.Sync &&
			!slices.ContainsFunc(facts.InvokedDuring(in.Operations(), whole), wasLed)
	}
	for _, v := range vacancies {
		last := len(joined) - 1
		if last < 0 || !isFutile(joined[last], v) {
			joined = append(joined, v)
			continue
		}
		joined[last].New = v.New
		joined[last].Span.To = v.Span.To
		joined[last].Resumed = false
	}
	return joined
}

// wasLed reports whether a call shows that there was a leader.
func wasLed(o *model.Operation) bool { return history.NeedsLeader(o) && o.Completed.Phase == model.OK }

// electionsIn returns the elections that were won in a vacancy, or at its end.
func electionsIn(v facts.Vacancy, all []run.NodeEvent) (won []run.NodeEvent) {
	for _, e := range all {
		if isInside := v.Span.From < e.T && e.T < v.Span.To; isInside || e.T == v.Span.To {
			won = append(won, e)
		}
	}
	return won
}

func electionCount(in history.Input, i *verdict.Impact) conclude.Doubt {
	all := history.LeaderEvents(in.Events)
	for _, v := range LeaderlessPeriods(in) {
		for _, e := range electionsIn(v, all) {
			i.Value++
			i.Worst = cmp.Or(i.Worst, &verdict.Evidence{T: e.T, Node: e.Machine,
				Text: fmt.Sprintf("%s won the first at %s", e.Machine, words.Tenths(e.T))})
		}
	}
	return withLeader(in)
}

func longestVacancy(in history.Input, i *verdict.Impact) conclude.Doubt {
	for _, v := range LeaderlessPeriods(in) {
		i.AtLeast = i.AtLeast || v.New == ""
		i.NeverRecovered = i.NeverRecovered || neverElected(in, v)
		raise(i, min(v.Span.To, in.End())-v.Span.From, func() verdict.Evidence {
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
	return v.New == "" && overdue && !slices.ContainsFunc(facts.InvokedFrom(in.Operations(), v.Span.From), wasLed)
}
