package checker

import (
	"fmt"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
)

// This file measures the impacts that elections show.

// leaderlessPeriods returns the times without a leader that lasted into the clients' calls.
func leaderlessPeriods(in runInput) []facts.Vacancy {
	began, end := time.Duration(0), in.end()
	for _, o := range in.operations() {
		if _, ok := KindOf(o.Invoked); ok {
			began = o.Invoked.T
			break
		}
	}
	return slices.DeleteFunc(facts.Vacancies(in.Events, in.Plan, in.lastMembers()), func(v facts.Vacancy) bool {
		shutDown := v.New == "" && !v.Forced && v.Span.From > end-facts.Noticeable // as real processes are in the end
		return v.Span.To < began || shutDown
	})
}

// withLeader says why a run shows no elections.
func withLeader(in runInput) doubt {
	if len(leaderEvents(in.Events)) == 0 {
		return doubtf(CauseUnsupported, "no node reported that it is the leader; remove this objective if the system "+
			"has none")
	}
	return doubt{}
}

func electionCount(in runInput, i *Impact) doubt {
	for _, v := range leaderlessPeriods(in) {
		if v.New == "" || v.Resumed {
			continue
		}
		i.Value++
		if i.Worst == nil {
			i.Worst = &Evidence{T: v.Span.To, Node: v.New,
				Text: fmt.Sprintf("%s won the first at %s", v.New, words.Tenths(v.Span.To))}
		}
	}
	return withLeader(in)
}

func longestVacancy(in runInput, i *Impact) doubt {
	for _, v := range leaderlessPeriods(in) {
		i.AtLeast = i.AtLeast || v.New == ""
		i.raise(min(v.Span.To, in.end())-v.Span.From, func() Evidence {
			ending := "nobody was elected until the end"
			if v.Resumed {
				ending = "resumed at " + words.Tenths(v.Span.To)
			} else if v.New != "" {
				ending = fmt.Sprintf("%s was elected at %s", v.New, words.Tenths(v.Span.To))
			}
			return Evidence{T: v.Span.From, Node: v.Old,
				Text: fmt.Sprintf("%s ceased to lead at %s, and %s", v.Old, words.Tenths(v.Span.From), ending)}
		})
	}
	return withLeader(in)
}
