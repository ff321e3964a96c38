package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// harm is a sentence about something that clients suffered.
type harm struct {
	Sentence
	span span
	// nodes are those that were wrong, if the harm shows any.
	nodes []string
	// weight orders harms of one kind by severity.
	weight time.Duration
	// decisive is set if the evidence of a violation is part of it.
	decisive bool
}

// newHarm returns a harm with its sentence.
func newHarm(during span, clauses ...Clause) harm {
	h := harm{Sentence: sentence(during.from, "", clauses...), span: during, weight: during.length()}
	h.About = AboutClients
	return h
}

// mostHarms is how many harms of one kind a story describes. It counts the others.
const mostHarms = 3

// harmsOf returns what clients suffered: first what a violation belongs to, then wrong lists, then outages. An expiry
// precedes the wrong lists that it caused, unless the client was dead.
func harmsOf(in Input, violations []Evidence) []harm {
	wrongly, rightly := expiryHarms(in)
	all := slices.Concat(wrongly, listHarms(in, violations), outageHarms(in), silenceHarms(in), rightly)
	var decisive, others []harm
	for _, h := range all {
		if h.decisive {
			decisive = append(decisive, h)
		} else {
			others = append(others, h)
		}
	}
	return append(decisive, others...)
}

// worst returns the decisive and the most severe of harms of one kind, in order. A last sentence, which begins with
// what, counts the others.
func worst(all []harm, what string) []harm {
	if len(all) <= mostHarms+1 {
		return all
	}
	bySeverity := slices.Clone(all)
	slices.SortStableFunc(bySeverity, func(a, b harm) int { return cmp.Compare(b.weight, a.weight) })
	var told, others []harm
	for i, h := range bySeverity {
		if h.decisive || i < mostHarms {
			told = append(told, h)
		} else {
			others = append(others, h)
		}
	}
	byTime := func(a, b harm) int { return cmp.Compare(a.T, b.T) }
	slices.SortStableFunc(told, byTime)
	if len(others) == 0 {
		return told
	}
	slices.SortStableFunc(others, byTime)
	during, periods := others[0].span, []string{}
	for _, h := range others {
		during.to, periods = max(during.to, h.span.to), append(periods, between(h.span.from, h.span.to))
	}
	text := fmt.Sprintf("%s in %s %s.", what, counted(len(others), "lesser episode"), amid(during))
	return append(told, newHarm(during, Clause{text, "the episodes: " + strings.Join(periods, ", ")}))
}

// episode is a series of things that overlap or nearly do.
type episode[T any] struct {
	span  span
	parts []T
}

// episodesOf groups parts into episodes that are more than gap apart.
func episodesOf[T any](parts []T, gap time.Duration, spanOf func(T) span) (all []episode[T]) {
	parts = slices.Clone(parts)
	slices.SortStableFunc(parts, func(a, b T) int { return cmp.Compare(spanOf(a).from, spanOf(b).from) })
	for _, part := range parts {
		s := spanOf(part)
		if len(all) == 0 || s.from-all[len(all)-1].span.to > gap {
			all = append(all, episode[T]{span: s})
		}
		last := &all[len(all)-1]
		last.span.to, last.parts = max(last.span.to, s.to), append(last.parts, part)
	}
	return all
}

// unharmed describes what went well: lists without a missing instance, and calls that all succeeded. If there is no
// other sentence about clients, it counts the calls in any case.
func unharmed(in Input, harms []harm) (told []Sentence) {
	add := func(c Clause) { told = append(told, newHarm(span{}, c).Sentence) }
	lists := in.followed()
	lacks := func(l lapse) bool { return l.flaw == flawMissing }
	if live := lists.liveDuring(span{0, never}); live > 0 && !slices.ContainsFunc(lists.lapses, lacks) {
		text := fmt.Sprintf("No list lacked a live ephemeral instance (of %d)", live)
		if in.Run.Interrupted != "" {
			text += " before the run ended early"
		}
		add(Clause{text + ".", "all look-ups, polls and pushes of ephemeral services; " + liveRule(in.Bounds)})
	}
	calls, failed := 0, 0
	for _, o := range in.operations() {
		if _, ok := KindOf(o.Invoked); ok {
			calls++
			if o.Completed.Phase != model.OK {
				failed++
			}
		}
	}
	const shown = "the history, without the observers' polls"
	switch {
	case calls > 0 && failed == 0:
		add(Clause{fmt.Sprintf("Every call succeeded (%d in total).", calls), shown})
	case calls > 0 && len(harms) == 0:
		add(Clause{fmt.Sprintf("%d of %s succeeded.", calls-failed, counted(calls, "call")), shown})
	}
	return told
}
