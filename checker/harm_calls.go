package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/model"
)

// namedOutage is an outage of some calls, such as those to one node or of one kind.
type namedOutage struct {
	outage
	// which describes one of the calls: "call to n1". node is set if they went to one node.
	which, node string
}

// outageHarms describes when no call at all succeeded, then the outages of single nodes and of single kinds of calls.
// It omits those that add little to an outage of all calls.
func outageHarms(in Input) []harm {
	calls := fairCalls(in)
	var total, ofNodes, ofKinds []namedOutage
	var covered []span
	outages, names := nodeOutages(calls)
	for _, o := range outagesOf(calls) {
		if called := nodesCalled(calls, o.span); len(called) != 1 || called[0] == "" {
			total, covered = append(total, namedOutage{outage: o, which: "call"}), append(covered, o.span)
		}
	}
	adds := func(o outage) bool {
		left := o.span.without(covered)
		return len(left) == 1 && left[0] == o.span ||
			slices.ContainsFunc(left, func(s span) bool { return s.length() >= longOutage })
	}
	for _, node := range names {
		for _, o := range outages[node] {
			if adds(o) {
				ofNodes = append(ofNodes, namedOutage{o, "call to " + node, node})
			}
		}
	}
	byKind, _ := grouped(calls, func(o *model.Operation) Kind {
		kind, _ := KindOf(o.Invoked)
		return kind
	}, cmp.Compare[Kind])
	for _, kind := range Kinds {
		for _, o := range outagesOf(byKind[kind]) {
			if adds(o) {
				ofKinds = append(ofKinds, namedOutage{outage: o, which: kindNoun(kind)})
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
	for _, o := range invokedDuring(calls, during) {
		if o.Invoked.T < during.to && !slices.Contains(nodes, o.Invoked.Node) {
			nodes = append(nodes, o.Invoked.Node)
		}
	}
	return nodes
}

// kindNoun names one call of a kind.
func kindNoun(kind Kind) string {
	if kind == Heartbeat {
		return "heartbeat"
	}
	return strings.ReplaceAll(string(kind), "_", " ")
}

// describeOutages returns a harm for each group of overlapping outages. It describes the longest few of a group.
func describeOutages(outages []namedOutage) (all []harm) {
	for _, e := range episodesOf(outages, 0, func(o namedOutage) span { return o.span }) {
		told := slices.Clone(e.parts)
		slices.SortStableFunc(told, func(a, b namedOutage) int { return cmp.Compare(b.span.length(), a.span.length()) })
		told = told[:min(len(told), mostNames)]
		var clauses []Clause
		var nodes, others []string
		for _, o := range e.parts {
			if o.node != "" {
				nodes = append(nodes, o.node)
			}
			if !slices.Contains(told, o) {
				others = append(others, fmt.Sprintf("no %s in %s", o.which, between(o.span.from, o.span.to)))
				continue
			}
			clauses = append(clauses, Clause{
				fmt.Sprintf("No %s succeeded %s (%d failed or hung).", o.which, period(o.span), o.calls),
				fmt.Sprintf("the history, %s: %d were sent that did not succeed within %s, counting observers' polls",
					between(o.span.from, o.span.to), o.calls, bound(noticeable)),
			})
		}
		if len(others) > 0 {
			text := fmt.Sprintf("%s overlapped with these.", counted(len(others), "shorter outage"))
			clauses = append(clauses, Clause{text, strings.Join(others, "; ")})
		}
		h := newHarm(e.span, clauses...)
		h.nodes = nodes
		all = append(all, h)
	}
	return all
}
