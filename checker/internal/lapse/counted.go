package lapse

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// This file selects the calls that count.

// Finished returns the calls, polls and probes in the order of invocation, without those that muster has cut short, or
// has sent before their node's first start. The caller must not change the result.
func Finished(in history.Input) []*model.Operation {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) []*model.Operation {
		readyAt := readyTimes(in)
		calls := slices.DeleteFunc(slices.Concat(in.Operations(), in.Probes()), func(o *model.Operation) bool {
			return o.Invoked.T < readyAt[o.Invoked.Node] || facts.IsCutShort(o, in.End())
		})
		slices.SortStableFunc(calls, func(a, b *model.Operation) int { return cmp.Compare(a.Invoked.T, b.Invoked.T) })
		return calls
	})
}

// Counted returns those of the finished calls whose outcome says something about the registry.
func Counted(in history.Input) []*model.Operation {
	members, isStalled := reach.Of(in), history.StalledClient(in)
	return facts.Selected(Finished(in), func(o *model.Operation) bool {
		mayBeInvalid := o.Invoked.Call == model.Send && o.Completed.Status/100 == 4
		missesOutsider := StaysAtNode(o) && !account.Succeeded(o) &&
			!members.IsFromMember(facts.View{Node: o.Invoked.Node, Answered: o.Completed.T})
		return !isStalled(o) && !mayBeInvalid && !missesOutsider
	})
}

// ByRow returns the counted calls of each row. Those that the table lacks have the use account.Others.
func ByRow(in history.Input) map[account.Row][]*model.Operation {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) map[account.Row][]*model.Operation {
		byRow, design := map[account.Row][]*model.Operation{}, in.Design()
		for _, o := range Counted(in) {
			row, _ := design.RowOf(&o.Invoked)
			byRow[row] = append(byRow[row], o)
		}
		return byRow
	})
}

// StaysAtNode reports whether the client of a call never tries another node.
func StaysAtNode(o *model.Operation) bool {
	return o.Invoked.Call == model.Observe || model.IsPinned(o.Invoked.Client)
}

// isAnswered reports whether a call shows that its node serves.
func isAnswered(o *model.Operation) bool { return account.Succeeded(o) || facts.FoundNoInstance(o) }

// readyTimes returns when each node first finished its start. That may be never for a spare.
func readyTimes(in history.Input) map[string]time.Duration {
	times := joinTimes(in)
	for _, e := range slices.Backward(in.Events) {
		if e.Name == run.EventNodeReady {
			times[e.Machine] = e.T
		}
	}
	return times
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
		for _, s := range in.Plan.Injections {
			if s.Kind.Has(run.StartsSpares) && s.Skipped == "" && slices.Contains(s.Machines, node) {
				joined[node] = min(joined[node], s.At)
			}
		}
	}
	return joined
}
