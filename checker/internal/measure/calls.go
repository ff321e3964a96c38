package measure

import (
	"encoding/json"
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// FairCalls returns the calls and polls whose outcome says something about the registry. It omits the calls sent before
// a node's first start or to a spare that had not joined, the polls of nodes that were not members, and the calls
// during which the client itself was stopped.
func FairCalls(in history.Input) []*model.Operation {
	ready := joinTimes(in)
	for _, e := range slices.Backward(in.Events) {
		if e.Name == run.EventNodeReady {
			ready[e.Machine] = e.T
		}
	}
	members, stalled := reach.Of(in), history.StalledClient(in)
	return slices.DeleteFunc(slices.Clone(in.Operations()), func(o *model.Operation) bool {
		mayBeInvalid := o.Invoked.Call == model.Send && o.Completed.Status/100 == 4
		pollsOutsider := o.Invoked.Call == model.Observe &&
			!members.Member(facts.View{Node: o.Invoked.Node, Answered: o.Completed.T})
		return o.Invoked.T < ready[o.Invoked.Node] || stalled(o) || mayBeInvalid || pollsOutsider
	})
}

// joinTimes returns when each spare node was first added to the cluster, which may be never.
func joinTimes(in history.Input) map[string]time.Duration {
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
		joined[node] = facts.Never
		for _, s := range in.Plan.Strikes {
			adds := s.Kind == run.KindAddNode || s.Kind == run.KindReplaceNode
			if adds && s.Skipped == "" && slices.Contains(s.Machines, node) {
				joined[node] = min(joined[node], s.At)
			}
		}
	}
	return joined
}
