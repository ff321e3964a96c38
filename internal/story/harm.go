package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/verdict"
	"muster/internal/engine/words"
	"muster/model"
)

// harm is a sentence about something that clients suffered.
type harm struct {
	Sentence
	span span
	// nodes are the nodes that were wrong, if the harm shows any.
	nodes []string
	// weight orders harms of one kind by severity.
	weight time.Duration
	// decisive is set if the evidence of a violation is part of it.
	decisive bool
}

// newHarm returns a harm with its sentence.
func newHarm(during span, clauses ...Clause) harm {
	h := harm{Sentence: sentence(during.From, "", clauses...), span: during, weight: during.Length()}
	h.About = AboutClients
	return h
}

// mostHarms is how many harms of one kind a story describes. It counts the others.
const mostHarms = 3

// harmsOf returns what clients suffered: first what a violation belongs to, then wrong lists, then outages. An expiry
// precedes the wrong lists that it caused, unless the client was dead.
func harmsOf(in Input, violations []verdict.Evidence) []harm {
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

// worst returns the decisive and the most severe of harms of one kind, in order. A last sentence counts the other
// harms; the parameter what is its beginning.
func worst(all []harm, what string) []harm {
	if len(all) <= mostHarms+1 {
		return all
	}
	bySeverity := slices.Clone(all)
	slices.SortStableFunc(bySeverity, func(a, b harm) int { return cmp.Compare(b.weight, a.weight) })
	var described, others []harm
	for i, h := range bySeverity {
		if h.decisive || i < mostHarms {
			described = append(described, h)
		} else {
			others = append(others, h)
		}
	}
	byTime := func(a, b harm) int { return cmp.Compare(a.T, b.T) }
	slices.SortStableFunc(described, byTime)
	if len(others) == 0 {
		return described
	}
	slices.SortStableFunc(others, byTime)
	during, periods := others[0].span, []string{}
	for _, h := range others {
		during.To, periods = max(during.To, h.span.To), append(periods, facts.Between(h.span.From, h.span.To))
	}
	text := fmt.Sprintf("%s in %s %s.", what, words.Counted(len(others), "lesser episode"), amid(during))
	return append(described, newHarm(during, Clause{text, "the episodes: " + strings.Join(periods, ", ")}))
}

// episode is a series of things that overlap or nearly do.
type episode[T any] struct {
	span  span
	parts []T
}

// episodesOf groups parts into episodes that are more than gap apart.
func episodesOf[T any](parts []T, gap time.Duration, spanOf func(T) span) (all []episode[T]) {
	parts = slices.Clone(parts)
	slices.SortStableFunc(parts, func(a, b T) int { return cmp.Compare(spanOf(a).From, spanOf(b).From) })
	for _, part := range parts {
		s := spanOf(part)
		if len(all) == 0 || s.From-all[len(all)-1].span.To > gap {
			all = append(all, episode[T]{span: s})
		}
		last := &all[len(all)-1]
		last.span.To, last.parts = max(last.span.To, s.To), append(last.parts, part)
	}
	return all
}

// unharmed describes what went well: lists without a missing instance, and calls that all succeeded. If there is no
// other sentence about clients, it counts the calls in any case.
func unharmed(in Input, harms []harm) (described []Sentence) {
	add := func(c Clause) { described = append(described, newHarm(span{}, c).Sentence) }
	lists := in.Lists
	lacks := func(l facts.Lapse) bool { return l.Flaw == facts.FlawMissing }
	if live := lists.LiveDuring(span{From: 0, To: facts.Never}); live > 0 && !slices.ContainsFunc(lists.Lapses, lacks) {
		text := fmt.Sprintf("No list lacked a live ephemeral instance (of %d)", live)
		if in.Run.Interrupted != "" {
			text += " before the run ended early"
		}
		add(Clause{text + ".", "all look-ups, polls and pushes of ephemeral services; " + liveRule(in.Bounds)})
	}
	calls, failed := 0, 0
	for _, o := range in.Operations {
		if _, ok := facts.KindOf(o.Invoked); ok {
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
		add(Clause{fmt.Sprintf("%d of %s succeeded.", calls-failed, words.Counted(calls, "call")), shown})
	}
	return described
}
