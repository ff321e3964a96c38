package checker

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// outage is a period in which calls were made and none succeeded. It begins with the first call that failed or hung.
// It ends with the next success if that follows soon, or else with the last such call.
type outage struct {
	span span
	// calls counts those that were sent in the period, and failed or took at least a second.
	calls int
}

const (
	// An outage needs enoughCalls over a second, or fewCalls over longOutage. Less says nothing about a node.
	enoughCalls, fewCalls = 5, 3
	longOutage            = 5 * time.Second
	// idleGap is the longest time without any call within an outage. recoveryGap is the longest such time before the
	// success that ends it.
	idleGap, recoveryGap = 5 * time.Second, 2 * time.Second
)

// outagesOf finds the outages of a second or more among calls that are sorted by invocation.
func outagesOf(calls []*model.Operation) (all []outage) {
	var successes []time.Duration
	for _, o := range calls {
		if o.Completed.Phase == model.OK {
			successes = append(successes, o.Completed.T)
		}
	}
	slices.Sort(successes)
	var open outage
	success := never // the first one after the open outage began
	finish := func() {
		tried := min(open.span.to, success) - open.span.from
		if success-open.span.to <= recoveryGap {
			open.span.to = success
		}
		if open.calls >= enoughCalls && tried >= noticeable || open.calls >= fewCalls && tried >= longOutage {
			all = append(all, open)
		}
	}
	for _, o := range calls {
		if o.Completed.Phase == model.OK && o.Completed.T-o.Invoked.T < noticeable {
			continue
		}
		if open.calls == 0 || o.Invoked.T >= success || o.Invoked.T-open.span.to > idleGap {
			finish()
			open, success = outage{span: span{o.Invoked.T, o.Invoked.T}}, never
			if next, _ := slices.BinarySearch(successes, o.Invoked.T+1); next < len(successes) {
				success = successes[next]
			}
		}
		open.calls++
		open.span.to = max(open.span.to, o.Completed.T)
	}
	finish()
	return all
}

// fairCalls returns the calls and polls whose outcome says something about the registry. It omits those sent before a
// node's first start or to a spare that had not joined, the polls of nodes that were not members, and those during
// which the client itself was stopped.
func fairCalls(in Input) []*model.Operation {
	ready := joinTimes(in)
	for _, e := range slices.Backward(in.Events) {
		if e.Name == run.EventNodeReady {
			ready[e.Machine] = e.T
		}
	}
	members, stalled := groupsOf(in), stalledClient(in)
	return slices.DeleteFunc(slices.Clone(in.operations()), func(o *model.Operation) bool {
		return o.Invoked.T < ready[o.Invoked.Node] || stalled(o) ||
			o.Invoked.Call == model.Observe && !members.member(view{node: o.Invoked.Node, answered: o.Completed.T})
	})
}

// joinTimes returns when each spare node was first added to the cluster, which may be never.
func joinTimes(in Input) map[string]time.Duration {
	var scenario struct {
		Cluster struct{ Nodes, Spares int }
	}
	joined, nodes := map[string]time.Duration{}, in.Run.Nodes()
	err := json.Unmarshal(in.Run.Details, &scenario)
	if err != nil || scenario.Cluster.Nodes+scenario.Cluster.Spares != len(nodes) {
		return joined // the scenario did not lay out this cluster
	}
	for i, node := range nodes {
		if i < scenario.Cluster.Nodes {
			continue
		}
		joined[node] = never
		for _, s := range in.Plan.Strikes {
			adds := s.Kind == run.KindAddNode || s.Kind == run.KindReplaceNode
			if adds && s.Skipped == "" && slices.Contains(s.Machines, node) {
				joined[node] = min(joined[node], s.At)
			}
		}
	}
	return joined
}

// nodeOutages returns the outages of each node that was called, and the sorted names of those nodes.
func nodeOutages(calls []*model.Operation) (map[string][]outage, []string) {
	asked, names := grouped(calls, func(o *model.Operation) string { return o.Invoked.Node }, strings.Compare)
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	outages := map[string][]outage{}
	for _, node := range names {
		outages[node] = outagesOf(asked[node])
	}
	return outages, sortedNames(names)
}

// stalledClient returns a function that reports whether a fault stopped an operation's client while it waited.
func stalledClient(in Input) func(*model.Operation) bool {
	stops := workloadStops(in)
	return func(o *model.Operation) bool {
		for i := range stops {
			s := &stops[i]
			if o.Invoked.T < cmp.Or(s.Until, never) && s.At <= o.Completed.T &&
				hitsClient(in.Run, *s, o.Invoked.Client) {
				return true
			}
		}
		return false
	}
}

// workloadStops returns the faults that stopped a machine of the clients.
func workloadStops(in Input) []run.Injection {
	return slices.DeleteFunc(slices.Clone(in.Plan.Strikes), func(s run.Injection) bool {
		return s.Skipped != "" || !s.Kind.Fault().Stops || !hitsWorkload(in.Run, s)
	})
}

// hitsClient reports whether a fault of a workload machine affects a client.
func hitsClient(r run.Run, s run.Injection, client string) bool {
	return len(r.Clients) == 0 || slices.ContainsFunc(s.Machines, func(machine string) bool {
		return slices.Contains(r.Clients[machine], client)
	})
}
