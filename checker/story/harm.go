package story

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model/words"
)

// harm is something that clients suffered.
type harm struct {
	// clauses describe it, and the first can stand alone.
	clauses []clause
	span    span
	// nodes are the nodes and consumers that were wrong, if any. secondary is set if others were more so.
	nodes     []string
	secondary bool
	// lapses are the wrong lists that it consists of, if any.
	lapses []facts.Lapse
	// weight orders harms of one kind by severity.
	weight time.Duration
	// decisive is set if the evidence of a violation is part of it.
	decisive bool
}

func newHarm(during span, clauses ...clause) harm {
	return harm{clauses: clauses, span: during, weight: during.Length()}
}

// shows reports whether a piece of evidence is part of the harm.
func (h harm) shows(e verdict.Evidence) bool {
	return slices.ContainsFunc(h.lapses, func(l facts.Lapse) bool { return lapseShows(l, e) })
}

// maxHarms is how many harms of one kind a story describes. It counts the others.
const maxHarms = 3

// harmsOf returns what clients suffered: first what a violation belongs to, then wrong lists, then outages, elections
// and deaths. An expiry precedes the wrong lists that it caused, unless the client was dead.
func harmsOf(d *diagnosis, violations []verdict.Evidence) []harm {
	var all, decisive, others []harm
	if d.in.hasApplications() {
		all = harmsWithApplications(d, violations)
	} else {
		wrongly, rightly := expiryHarms(d.in)
		all = slices.Concat(wrongly, listHarms(d.in, violations), outageHarms(d), electionHarms(d.in),
			worst(silences(d.in)), deathHarms(d.in, violations), rightly)
	}
	for _, h := range all {
		if h.decisive {
			decisive = append(decisive, h)
		} else {
			others = append(others, h)
		}
	}
	return append(decisive, others...)
}

// worst returns the decisive and the most severe of harms of one kind, in order. A last sentence counts the others.
func worst(all []harm) []harm {
	byTime := func(a, b harm) int { return cmp.Compare(a.span.From, b.span.From) }
	slices.SortStableFunc(all, byTime)
	if len(all) <= maxHarms+1 {
		return all
	}
	bySeverity := slices.Clone(all)
	slices.SortStableFunc(bySeverity, func(a, b harm) int { return cmp.Compare(b.weight, a.weight) })
	var described, others []harm
	for i, h := range bySeverity {
		if h.decisive || i < maxHarms {
			described = append(described, h)
		} else {
			others = append(others, h)
		}
	}
	slices.SortStableFunc(described, byTime)
	if len(others) == 0 {
		return described
	}
	slices.SortStableFunc(others, byTime)
	during, periods := others[0].span, []string{}
	for _, h := range others {
		during.To, periods = max(during.To, h.span.To), append(periods, facts.Between(h.span.From, h.span.To))
	}
	lesser := claim.Lesser{Like: others[0].clauses[0].claim, Episodes: len(others), During: during}
	return append(described, newHarm(during, stating(lesser, citeEpisodes(periods))))
}

func citeEpisodes(periods []string) string {
	const maxLength = 500
	return "the episodes: " + words.Truncated(strings.Join(periods, ", "), maxLength)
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
