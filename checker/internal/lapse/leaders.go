package lapse

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
)

// Vacancies returns the times without a leader that lasted into the clients' calls.
func Vacancies(in history.Input) []facts.Vacancy {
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
			!slices.ContainsFunc(facts.InvokedDuring(in.Operations(), whole), WasLed)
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

// WasLed reports whether a call shows that there was a leader.
func WasLed(o *model.Operation) bool { return history.NeedsLeader(o) && o.Completed.Phase == model.OK }
