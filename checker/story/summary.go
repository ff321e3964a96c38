package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// maxSuspects is the number of faults beyond which closeness in time says little about a violation's cause.
const maxSuspects = 3

// summarizeViolation returns the summary of a run with a violation: what was wrong, and what may have caused it.
func summarizeViolation(in Input, v Violation, one incident, harms []harm, events []event) []Sentence {
	e := v.Evidence[0]
	text, _, _ := strings.Cut(evidenceText(v.Property, e), "\n")
	what, began := plain(strings.ReplaceAll(text, "#"+model.DefaultCluster, ""), quoteEvidence(e)), e.T
	if v.Property == verdict.Linearizable && e.Orders != "" && e.Node != "" { // a stale list alone would be allowed
		what = plain(fmt.Sprintf("At %s, %s answered a linearizable read with a list that no order of the clients' "+
			"calls explains.", words.Tenths(e.T), e.Node), citeEvidence(e))
	} else if at := slices.IndexFunc(harms, func(h harm) bool { return h.shows(e) }); at >= 0 {
		what = harms[at].clauses[0]
		began = harms[at].span.From
	} else if e.Orders != "" {
		what = plain(fmt.Sprintf("At %s, %s gave an answer that no order of the clients' calls explains.",
			words.Tenths(e.T), cmp.Or(e.Node, "the system")), citeEvidence(e))
	}
	summary := []Sentence{about(AboutSummary, began, what)}
	if v.Blamed != nil {
		summary[0], began = about(AboutSummary, e.T, blameOf(*v.Blamed)...), e.T
	}
	if e.T > 0 { // otherwise the evidence is about the whole run
		summary = append(summary, one.suspects(in, e, events, began)...)
	}
	return summary
}

// suspects says in at most two sentences what may have caused a violation.
func (one incident) suspects(in Input, e verdict.Evidence, events []event, began time.Duration) (summary []Sentence) {
	preceded := precededBy(in, e.T)
	why := one.circumstances(in, events, began, len(events))
	preceded.Blamed = one.blamed
	noisy := preceded.Faults > maxSuspects || preceded.Delays > maxDelays
	if noisy {
		why = one.circumstances(in, slices.DeleteFunc(slices.Clone(events), func(h event) bool {
			return h.role != stateChange
		}), began, 1)
	}
	if why = append(why, delayDuring(in.Delays, e)...); len(why) > 0 {
		summary = append(summary, about(AboutSummary, one.onset, why...))
	}
	if noisy || preceded.Faults == 0 {
		summary = append(summary, about(AboutSummary, 0, stating(preceded, "the faults in "+run.PlanFile)))
	}
	return summary
}

// precededBy counts the effective faults and the delays up to a moment.
func precededBy(in Input, at time.Duration) claim.Preceded {
	p := claim.Preceded{At: at, Shrinkable: in.Run.Stage == "simulated" && in.Run.Options[run.OptionTest] == "" &&
		!strings.HasSuffix(in.Run.Scenario, "-shrunk")}
	effective, _ := facts.FaultsByEffect(in.Plan)
	for _, s := range effective {
		if s.At <= at {
			p.Faults++
		}
	}
	for _, d := range in.Delays {
		if d.T <= at {
			p.Delays++
		}
	}
	return p
}

// delayDuring describes the longest delay that was in progress on the wrong node at the time of the evidence. A few
// delays are events of their own, so it returns nothing for them.
func delayDuring(delays []run.Delay, e verdict.Evidence) (found []clause) {
	var longest time.Duration
	for _, d := range delays {
		if len(delays) > maxDelays && d.Machine == e.Node && d.T <= e.T && e.T <= d.T+d.For && d.For > longest {
			found = []clause{stating(claim.Circumstance{Event: claim.Delayed{Delay: d}}, citeDelay(d))}
			longest = d.For
		}
	}
	return found
}

// circumstances describes the events that are most likely to explain an incident, in order. The candidates began before
// its onset, and ended no longer ago than the system takes to converge, or after the write. Those on the wrong nodes
// are preferred, and then the most recent. began is the time that the preceding sentence gives.
func (one incident) circumstances(in Input, events []event, began time.Duration, maximum int) (clauses []clause) {
	since := one.onset - in.Bounds.Converge
	if one.since > 0 {
		since = min(since, one.since)
	}
	elsewhere := func(h event) int {
		if shareName(h.machines, one.nodes) {
			return 0
		}
		return 1
	}
	found := slices.DeleteFunc(slices.Clone(events), func(h event) bool {
		if h.role == stateChange { // a node logs it when it is complete, and may show it earlier
			return elsewhere(h) > 0 || !h.during.Overlaps(span{From: max(since, one.since), To: one.at + soon})
		}
		return h.role != disturbance || !h.during.Overlaps(span{From: since, To: one.onset})
	})
	slices.SortStableFunc(found, func(a, b event) int {
		return cmp.Or(cmp.Compare(elsewhere(a), elsewhere(b)),
			cmp.Compare(min(b.during.To, one.onset), min(a.during.To, one.onset)), cmp.Compare(b.T, a.T))
	})
	found = found[:min(len(found), maximum)]
	slices.SortStableFunc(found, func(a, b event) int { return cmp.Compare(a.T, b.T) })
	for i, h := range found {
		stated := h.claims[0]
		if i == 0 {
			stated = claim.Circumstance{Event: stated, Earlier: h.during.To < began}
		}
		clauses = append(clauses, stating(stated, h.Clauses[0].Shown))
		if lost, ok := h.claims[len(h.claims)-1].(claim.Losses); ok && one.violation {
			clauses = append(clauses, stating(lost, h.Clauses[0].Shown))
		}
	}
	return clauses
}
