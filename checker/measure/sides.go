package measure

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// CutFigures hold the availability on each side of a cut. One figure over all clients would hide a side that got
// nothing.
type CutFigures struct {
	// Text is the fault in words.
	Text string  `json:"text"`
	From float64 `json:"from_ms"`
	To   float64 `json:"to_ms"`
	// Sides starts with the part that was cut off. A partition has its own sides. Otherwise each node is a side.
	Sides []SideFigures `json:"sides"`
}

// SideFigures count the calls to one side's nodes. If the cut also separated clients, they count the calls from the
// clients in those nodes' zones instead.
type SideFigures struct {
	Nodes []string `json:"nodes"`
	// Off is true if this side was cut off from the rest.
	Off   bool        `json:"off,omitempty"`
	Calls []CallCount `json:"calls"`
}

// CallCount counts the calls of one kind, and how many of them succeeded.
type CallCount struct {
	Kind  facts.Kind `json:"kind"`
	OK    int        `json:"ok_count"`
	Total int        `json:"total_count"`
	// Unavailable is how long calls were tried and none succeeded.
	Unavailable float64 `json:"unavailable_ms"`
}

// cutsOf measures each cut that had an effect.
func cutsOf(in history.Input) []CutFigures {
	var found []CutFigures
	all, end := in.LastMembers(), in.End()
	f := newOutageFinder(in)
	for _, s := range in.Plan.Injections {
		if !s.Kind.Cuts() || s.Skipped != "" || !s.HadEffect {
			continue
		}
		var off, rest []string
		for _, node := range all {
			if slices.Contains(s.Machines, node) {
				off = append(off, node)
			} else {
				rest = append(rest, node)
			}
		}
		sides := []SideFigures{{Nodes: off, Off: true}, {Nodes: rest}}
		parted := s.Kind.Fault().Names != "" // such kinds do not say which part is cut off
		if parted || len(off) == 0 || len(rest) == 0 {
			sides = sidesOf(s, all)
		}
		at := func(o *model.Operation) string { return o.Invoked.Node }
		if history.HitsWorkload(in.Run, s) {
			home := homes(in.Run)
			at = func(o *model.Operation) string { return home[o.Invoked.Client] }
		}
		during := facts.Span{From: s.At, To: cmp.Or(s.Until, end)}
		calls := finished(in, facts.InvokedDuring(in.Operations(), during))
		for i := range sides {
			sides[i].Calls = f.callsOf(calls, func(o *model.Operation) bool {
				return slices.Contains(sides[i].Nodes, at(o))
			})
		}
		sides = slices.DeleteFunc(sides, func(s SideFigures) bool { return len(s.Calls) == 0 })
		found = append(found, CutFigures{s.Text, milliseconds(during.From), milliseconds(during.To), sides})
	}
	return found
}

// sidesOf returns the sides of a partition. Each other node is a side of its own.
func sidesOf(s run.Injection, nodes []string) (sides []SideFigures) {
	nodes = slices.Clone(nodes)
	if s.Kind == run.KindPartition {
		for _, side := range s.Sides {
			named := func(node string) bool { return slices.Contains(side, node) }
			on := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !named(node) })
			sides, nodes = append(sides, SideFigures{Nodes: on}), slices.DeleteFunc(nodes, named)
		}
	}
	for _, node := range nodes {
		sides = append(sides, SideFigures{Nodes: []string{node}})
	}
	return sides
}

// homes maps each client to the node in its zone.
func homes(r run.Run) map[string]string {
	home := map[string]string{}
	for _, m := range r.Machines {
		for _, client := range r.Clients[m.Name] {
			home[client] = m.Beside
		}
	}
	return home
}

// callsOf counts the selected calls by kind. Heartbeats are left out, because clients retry them on their own.
func (f *outageFinder) callsOf(operations []*model.Operation, counts func(*model.Operation) bool) []CallCount {
	of := map[facts.Kind][]*model.Operation{}
	for _, o := range operations {
		if kind, ok := f.design.KindOf(&o.Invoked); ok && kind != facts.Heartbeat && counts(o) {
			of[kind] = append(of[kind], o)
		}
	}
	var calls []CallCount
	for _, kind := range facts.Kinds {
		if len(of[kind]) == 0 {
			continue
		}
		outages := unavailability(f.aligned(of[kind]), func(account.Outage) bool { return true })
		call := CallCount{Kind: kind, Total: len(of[kind]), Unavailable: outages.Total}
		for _, o := range of[kind] {
			if o.Completed.Phase == model.OK {
				call.OK++
			}
		}
		calls = append(calls, call)
	}
	return calls
}

// silentNodes returns the nodes that served no client or observer for a second or more although they were called,
// whether or not a fault targeted them.
func silentNodes(outages []account.Outage) (silent []NodeUnavailability) {
	isSilence := func(o account.Outage) bool { return o.Use == "" && o.Node != "" && !o.HasFewCalls }
	var nodes []string
	for _, o := range outages {
		if isSilence(o) {
			nodes = append(nodes, o.Node)
		}
	}
	for _, node := range words.SortedNames(nodes) {
		own := unavailability(outages, func(o account.Outage) bool { return isSilence(o) && o.Node == node })
		silent = append(silent, NodeUnavailability{node, own})
	}
	return silent
}

// MissingFigures count the live instances that a node did not list. An instance is live from Bounds.Sync after its
// registration was acknowledged until its client deregisters it or dies. A client that is paused or cut off is alive.
type MissingFigures struct {
	// Node names the node or subscriber.
	Node      string `json:"node"`
	Instances int    `json:"instances_count"`
	// Longest is the longest absence of an instance, up to the first list that had it again. It began at From.
	Longest float64 `json:"longest_ms"`
	From    float64 `json:"from_ms"`
}

// missingOf returns what each node and subscriber failed to list, also during faults, and counts the live instances.
func missingOf(in history.Input) (all []MissingFigures, living int) {
	lists := Followed(in)
	missing := slices.DeleteFunc(slices.Clone(lists.Overdue), func(l facts.Lapse) bool {
		return l.Flaw != facts.FlawMissing
	})
	of, holders := facts.Grouped(missing, func(l facts.Lapse) string { return l.Holder }, strings.Compare)
	for _, holder := range holders {
		longest := slices.MaxFunc(of[holder], func(a, b facts.Lapse) int {
			return cmp.Compare(a.Span.Length(), b.Span.Length())
		}).Span
		all = append(all, MissingFigures{
			holder, len(facts.FirstLapses(of[holder])), milliseconds(longest.Length()), milliseconds(longest.From),
		})
	}
	slices.SortStableFunc(all, func(a, b MissingFigures) int { return cmp.Compare(b.Longest, a.Longest) })
	return all, lists.LiveDuring(facts.Span{From: 0, To: facts.Never})
}
