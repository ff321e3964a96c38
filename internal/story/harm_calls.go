package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model"
)

// namedOutage is an outage of some calls, such as the calls to one node, or the calls of one kind.
type namedOutage struct {
	facts.Outage
	// which describes one of the calls: "call to n1". node is set if they went to one node.
	which, node string
}

// outageHarms describes when no call at all succeeded, then the outages of single nodes and of single kinds of calls.
// It omits the outages that add little to an outage of all calls.
func outageHarms(in Input) []harm {
	calls := in.FairCalls
	var total, ofNodes, ofKinds []namedOutage
	var covered []span
	outages, names := facts.NodeOutages(calls)
	for _, o := range facts.OutagesOf(calls) {
		if called := nodesCalled(calls, o.Span); len(called) != 1 || called[0] == "" {
			total, covered = append(total, namedOutage{Outage: o, which: "call"}), append(covered, o.Span)
		}
	}
	adds := func(o facts.Outage) bool {
		left := o.Span.Without(covered)
		return len(left) == 1 && left[0] == o.Span ||
			slices.ContainsFunc(left, func(s span) bool { return s.Length() >= facts.LongOutage })
	}
	for _, node := range names {
		for _, o := range outages[node] {
			if adds(o) {
				ofNodes = append(ofNodes, namedOutage{o, "call to " + node, node})
			}
		}
	}
	byKind, _ := facts.Grouped(calls, func(o *model.Operation) facts.Kind {
		kind, _ := facts.KindOf(o.Invoked)
		return kind
	}, cmp.Compare[facts.Kind])
	for _, kind := range facts.Kinds {
		for _, o := range facts.OutagesOf(byKind[kind]) {
			if adds(o) {
				ofKinds = append(ofKinds, namedOutage{Outage: o, which: kindNoun(kind)})
			}
		}
	}
	return slices.Concat(
		worst(describeOutages(total), "All calls also failed"),
		worst(describeOutages(ofKinds), "All calls of some kind also failed"),
		worst(describeOutages(ofNodes), "All calls to some node also failed"))
}

// nodesCalled returns the nodes to which calls were sent in a period.
func nodesCalled(calls []*model.Operation, during span) (nodes []string) {
	for _, o := range facts.InvokedDuring(calls, during) {
		if o.Invoked.T < during.To && !slices.Contains(nodes, o.Invoked.Node) {
			nodes = append(nodes, o.Invoked.Node)
		}
	}
	return nodes
}

// kindNoun names one call of a kind.
func kindNoun(kind facts.Kind) string {
	if kind == facts.Heartbeat {
		return "heartbeat"
	}
	return strings.ReplaceAll(string(kind), "_", " ")
}

// describeOutages returns a harm for each group of overlapping outages. It describes the longest few of a group.
func describeOutages(outages []namedOutage) (all []harm) {
	for _, e := range episodesOf(outages, 0, func(o namedOutage) span { return o.Span }) {
		longest := slices.Clone(e.parts)
		slices.SortStableFunc(longest, func(a, b namedOutage) int {
			return cmp.Compare(b.Span.Length(), a.Span.Length())
		})
		longest = longest[:min(len(longest), mostNames)]
		var clauses []Clause
		var nodes, others []string
		for _, o := range e.parts {
			if o.node != "" {
				nodes = append(nodes, o.node)
			}
			if !slices.Contains(longest, o) {
				others = append(others, fmt.Sprintf("no %s in %s", o.which, facts.Between(o.Span.From, o.Span.To)))
				continue
			}
			clauses = append(clauses, Clause{
				fmt.Sprintf("No %s succeeded %s (%d failed or hung).", o.which, period(o.Span), o.Calls),
				fmt.Sprintf("the history, %s: %d were sent that did not succeed within %s, counting observers' polls",
					facts.Between(o.Span.From, o.Span.To), o.Calls, words.Bound(facts.Noticeable)),
			})
		}
		if len(others) > 0 {
			text := fmt.Sprintf("%s overlapped with these.", words.Counted(len(others), "shorter outage"))
			clauses = append(clauses, Clause{text, strings.Join(others, "; ")})
		}
		h := newHarm(e.span, clauses...)
		h.nodes = nodes
		all = append(all, h)
	}
	return all
}
