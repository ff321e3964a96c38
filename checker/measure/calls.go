package measure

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

// counted holds the calls, polls and probes whose outcome says something about the registry, by invocation.
type counted struct {
	// all includes the calls without a row.
	all   []*model.Operation
	byRow map[account.Row][]*model.Operation
	// answersByRow also has the heartbeats that found no instance, as successes. They show that a node is back.
	answersByRow map[account.Row][]*model.Operation
}

// countedIn returns the calls of a run that count.
func countedIn(in history.Input) *counted {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) *counted {
		fair := slices.DeleteFunc(slices.Clone(in.Operations()), unfairIn(in))
		calls := finished(in, append(fair, in.Probes()...))
		slices.SortStableFunc(calls, func(a, b *model.Operation) int { return cmp.Compare(a.Invoked.T, b.Invoked.T) })
		c := &counted{byRow: map[account.Row][]*model.Operation{}, answersByRow: map[account.Row][]*model.Operation{}}
		design := in.Design()
		for _, o := range calls {
			row, hasRow := design.RowOf(&o.Invoked)
			switch {
			case facts.FoundNoInstance(o):
				answered := *o
				answered.Completed.Phase = model.OK
				c.answersByRow[row] = append(c.answersByRow[row], &answered)
			case hasRow:
				c.byRow[row] = append(c.byRow[row], o)
				c.answersByRow[row] = append(c.answersByRow[row], o)
				fallthrough
			default:
				c.all = append(c.all, o)
			}
		}
		return c
	})
}

// unfairIn returns a test for the failed calls that insist on a node that was no member, and the calls during
// which the client was stopped.
func unfairIn(in history.Input) func(*model.Operation) bool {
	members := reach.Of(in)
	stalled := history.StalledClient(in)
	return func(o *model.Operation) bool {
		mayBeInvalid := o.Invoked.Call == model.Send && o.Completed.Status/100 == 4
		missesOutsider := staysAtNode(o) && !account.Succeeded(o) &&
			!members.IsFromMember(facts.View{Node: o.Invoked.Node, Answered: o.Completed.T})
		return stalled(o) || mayBeInvalid || missesOutsider
	}
}

// finished returns some calls without those that muster has cut short, or has sent before their node's first start or
// to a spare that had not joined.
func finished(in history.Input, calls []*model.Operation) []*model.Operation {
	type key struct{}
	readyAt := history.Cached(in, key{}, func(in history.Input) map[string]time.Duration {
		times := joinTimes(in)
		for _, e := range slices.Backward(in.Events) {
			if e.Name == run.EventNodeReady {
				times[e.Machine] = e.T
			}
		}
		return times
	})
	return selected(calls, func(o *model.Operation) bool {
		return o.Invoked.T >= readyAt[o.Invoked.Node] && !facts.IsCutShort(o, in.End())
	})
}

// troubled reports whether a call failed or was slow.
func troubled(o *model.Operation) bool {
	return !account.Succeeded(o) || o.Completed.T-o.Invoked.T >= facts.Noticeable
}

func isPoll(o *model.Operation) bool { return o.Invoked.Call == model.Observe }

// staysAtNode reports whether the client of a call never tries another node.
func staysAtNode(o *model.Operation) bool { return isPoll(o) || model.IsPinned(o.Invoked.Client) }

// selected returns the calls that a test accepts.
func selected(calls []*model.Operation, accepts func(*model.Operation) bool) (some []*model.Operation) {
	for _, o := range calls {
		if accepts(o) {
			some = append(some, o)
		}
	}
	return some
}

// uncountedIn returns Account.Uncounted.
func uncountedIn(in history.Input) map[string][]account.Calls {
	type call struct {
		client string
		op     int64
		// sent leaves out the nanosecond by which the checkers may have moved the call.
		sent time.Duration
	}
	idOf := func(r *model.Record) call { return call{r.Client, r.Op, r.T.Truncate(time.Second)} }
	counts := map[call]bool{}
	for _, calls := range countedIn(in).answersByRow {
		for _, o := range calls {
			counts[idOf(&o.Invoked)] = true
		}
	}
	all := map[string][]account.Calls{}
	continues := map[string]bool{} // by client: its last call did not count
	design := in.Design()
	for i := range in.History.Records {
		r := &in.History.Records[i]
		if _, hasRow := design.RowOf(r); r.Phase != model.Invoke || !hasRow {
			continue
		}
		own := all[r.Client]
		switch {
		case counts[idOf(r)]:
		case continues[r.Client]:
			last := &own[len(own)-1]
			*last = account.Calls{From: last.From, To: r.T, First: min(last.First, r.Op), Last: max(last.Last, r.Op)}
		default:
			all[r.Client] = append(own, account.Calls{From: r.T, To: r.T, First: r.Op, Last: r.Op})
		}
		continues[r.Client] = !counts[idOf(r)]
	}
	if len(all) == 0 {
		return nil
	}
	return all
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
