package checker

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// CutFigures hold the availability on each side of a cut. One figure over all clients would hide a side that got
// nothing.
type CutFigures struct {
	// Text is the fault in words.
	Text string  `json:"text"`
	From float64 `json:"from_ms"`
	To   float64 `json:"to_ms"`
	// Sides starts with the part that was cut off. If there is no single such part, each node is a side.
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

// CallCount counts calls of one kind, and those of them that succeeded.
type CallCount struct {
	Kind  Kind `json:"kind"`
	OK    int  `json:"ok_count"`
	Total int  `json:"total_count"`
	// Unavailable is how long calls were tried and none succeeded.
	Unavailable float64 `json:"unavailable_ms"`
}

// cutsOf measures each cut that had an effect.
func cutsOf(in Input, operations []*model.Operation) []CutFigures {
	var found []CutFigures
	all, end := nodes(in), endOf(in)
	for _, s := range in.Plan.Strikes {
		if !s.Kind.Cuts() || s.Skipped != "" || !s.Bit {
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
			sides = nil
			for _, node := range all {
				sides = append(sides, SideFigures{Nodes: []string{node}})
			}
		}
		at := func(o *model.Operation) string { return o.Invoked.Node }
		if cutsClients(in.Run, s) {
			home := homes(in.Run)
			at = func(o *model.Operation) string { return home[o.Invoked.Client] }
		}
		during := span{s.At, cmp.Or(s.Until, end)}
		for i := range sides {
			sides[i].Calls = callsOf(operations, func(o *model.Operation) bool {
				return during.holds(o.Invoked.T) && slices.Contains(sides[i].Nodes, at(o))
			})
		}
		sides = slices.DeleteFunc(sides, func(s SideFigures) bool { return len(s.Calls) == 0 })
		found = append(found, CutFigures{s.Text, milliseconds(during.from), milliseconds(during.to), sides})
	}
	return found
}

// cutsClients reports whether a cut targets a workload machine.
func cutsClients(r run.Run, s run.Strike) bool {
	return slices.ContainsFunc(r.Machines, func(m run.Machine) bool {
		return m.Role == "workload" && slices.Contains(s.Machines, m.Name)
	})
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
func callsOf(operations []*model.Operation, counts func(*model.Operation) bool) []CallCount {
	of := map[Kind][]*model.Operation{}
	for _, o := range operations {
		if kind, ok := KindOf(o.Invoked); ok && kind != Heartbeat && counts(o) {
			of[kind] = append(of[kind], o)
		}
	}
	var calls []CallCount
	for _, kind := range Kinds {
		if len(of[kind]) == 0 {
			continue
		}
		call := CallCount{Kind: kind, Total: len(of[kind]), Unavailable: unavailability(of[kind]).Total}
		for _, o := range of[kind] {
			if o.Completed.Phase == model.OK {
				call.OK++
			}
		}
		calls = append(calls, call)
	}
	return calls
}

// silentNodes returns the nodes that served no client or observer for a second or more, whether or not a fault targeted
// them. A node's first start does not count.
func silentNodes(in Input, operations []*model.Operation) []NodeUnavailability {
	asked, _ := grouped(operations, func(o *model.Operation) string { return o.Invoked.Node }, strings.Compare)
	var silent []NodeUnavailability
	for _, node := range nodes(in) {
		ready := firstReady(in, node)
		early := func(o *model.Operation) bool { return o.Invoked.T < ready }
		later := slices.DeleteFunc(slices.Clone(asked[node]), early)
		if u := unavailability(later); u.Longest >= milliseconds(noticeable) {
			silent = append(silent, NodeUnavailability{node, u})
		}
	}
	return silent
}

// firstReady returns when a node first logged that it serves, or 0 if it never did.
func firstReady(in Input, node string) time.Duration {
	for _, e := range in.Events {
		if e.Machine == node && e.Name == run.EventNodeReady {
			return e.T
		}
	}
	return 0
}

// MissingFigures count the live instances that a node did not list. An instance is live if its registration has had
// time to replicate and its client still sends heartbeats.
type MissingFigures struct {
	// Node names the node or subscriber.
	Node      string `json:"node"`
	Instances int    `json:"instances_count"`
	// Longest is the longest absence of an instance. It began at From.
	Longest float64 `json:"longest_ms"`
	From    float64 `json:"from_ms"`
}

// missingOf tracks each live instance through every node's lists, also during faults, and counts the live instances.
func missingOf(in Input) (all []MissingFigures, living int) {
	times := timesOf(in)
	ephemeral := in.record(true)
	silent := silences(in.History, times.end)
	actions, ids := ephemeral.byInstance()
	views, _ := byService(ephemeral.observed())
	missing := map[string]*MissingFigures{}
	ofNode, seen := map[string][]view{}, []string{}
	for i, id := range ids {
		if i == 0 || id.service != ids[i-1].service {
			ofNode, seen = byNode(views[id.service])
		}
		due := listedFor(actions[id], silent, times, in.Bounds)
		due = slices.DeleteFunc(due, func(s span) bool { return s.length() < in.Bounds.Sync })
		due = reaching(due)
		if len(due) > 0 && len(seen) > 0 {
			living++
		}
		for _, node := range seen {
			longest, missed := span{}, span{from: never}
			for _, v := range ofNode[node] {
				_, listed := v.find(id.key)
				switch {
				case listed || !within(due, v.asked, v.answered) || !alive(actions[id], v.answered, in.Bounds):
					missed = span{from: never}
				case missed.from == never:
					missed.from = v.answered
				case v.asked-missed.from > longest.length():
					longest = span{missed.from, v.asked}
				}
			}
			if longest.length() == 0 {
				continue
			}
			m := missing[node]
			if m == nil {
				m = &MissingFigures{Node: node}
				missing[node] = m
			}
			m.Instances++
			if ms := milliseconds(longest.length()); ms > m.Longest {
				m.Longest, m.From = ms, milliseconds(longest.from)
			}
		}
	}
	for _, node := range sortedKeys(missing, strings.Compare) {
		all = append(all, *missing[node])
	}
	slices.SortStableFunc(all, func(a, b MissingFigures) int { return cmp.Compare(b.Longest, a.Longest) })
	return all, living
}
