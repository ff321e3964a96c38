package checker

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// fairCalls returns the calls and polls whose outcome says something about the registry. It omits the calls sent before
// a node's first start or to a spare that had not joined, the polls of nodes that were not members, and the calls
// during which the client itself was stopped.
func fairCalls(in runInput) []*model.Operation {
	ready := joinTimes(in)
	for _, e := range slices.Backward(in.Events) {
		if e.Name == run.EventNodeReady {
			ready[e.Machine] = e.T
		}
	}
	members, stalled := groupsOf(in), stalledClient(in)
	return slices.DeleteFunc(slices.Clone(in.operations()), func(o *model.Operation) bool {
		mayBeInvalid := o.Invoked.Call == model.Send && o.Completed.Status/100 == 4
		pollsOutsider := o.Invoked.Call == model.Observe &&
			!members.member(view{Node: o.Invoked.Node, Answered: o.Completed.T})
		return o.Invoked.T < ready[o.Invoked.Node] || stalled(o) || mayBeInvalid || pollsOutsider
	})
}

// joinTimes returns when each spare node was first added to the cluster, which may be never.
func joinTimes(in runInput) map[string]time.Duration {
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

// stalledClient returns a function that reports whether a fault stopped an operation's client while it waited.
func stalledClient(in runInput) func(*model.Operation) bool {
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
func workloadStops(in runInput) []run.Injection {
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
