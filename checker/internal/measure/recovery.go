package measure

import (
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/model"
)

// This file decides whether an outage never ended. The length of such an outage says only when the clients stopped.
//
//	n3 is cut off     |===========|
//	calls at n1    o o x x x x x x x x     never recovered
//	calls at n3    o o x x                 its clients moved on, so this says nothing about its recovery

// NeverRecovered reports whether some calls end in failures at nodes that should recover: nodes that were in a majority
// then, and are in the end. The calls must be sorted by invocation.
func NeverRecovered(in history.Input, calls []*model.Operation) bool {
	return endsInFailures(in, calls, func(e *reach.Epoch, home int) reach.NodeSet {
		return e.Quorum.Intersection(e.Reached[home])
	}) && !succeededLater(in, calls[len(calls)-1], "")
}

// NodeNeverRecovered is like NeverRecovered for the calls to one node. Clients leave a node that fails and need not
// return, so it counts only the failures after the node's time to recover. Roll calls do return, so theirs count too.
func NodeNeverRecovered(in history.Input, calls []*model.Operation) bool {
	if len(calls) == 0 {
		return false
	}
	last := calls[len(calls)-1]
	calls = slices.Clip(calls)
	for _, o := range in.RollCalls() {
		isSimilar := history.NodeOf(o) == history.NodeOf(last) && kindOf(in, o) == kindOf(in, last)
		if isSimilar && o.Invoked.T > last.Invoked.T {
			calls = append(calls, o)
		}
	}
	return endsInFailures(in, calls, func(e *reach.Epoch, home int) reach.NodeSet {
		return e.Majority.Intersection(e.Stable).Intersection(e.Served[home])
	}) && !succeededLater(in, calls[len(calls)-1], history.NodeOf(calls[len(calls)-1]))
}

// succeededLater reports whether a later call of the same kind succeeded at a node, or at any if node is empty. It
// reads the whole history, because calls that the figures leave out show a recovery too.
func succeededLater(in history.Input, last *model.Operation, node string) bool {
	return slices.ContainsFunc(in.History.Operations(), func(o model.Operation) bool {
		there := node == "" || history.NodeOf(&o) == node
		isLaterSuccess := o.Completed.Phase == model.OK && o.Invoked.T > last.Invoked.T
		return there && isLaterSuccess && kindOf(in, &o) == kindOf(in, last)
	})
}

func kindOf(in history.Input, o *model.Operation) facts.Kind {
	if o.Invoked.Call == model.ProbeWrite {
		return facts.PersistentWrite
	}
	kind, _ := in.Design().KindOf(&o.Invoked)
	return kind
}

// endsInFailures reports whether several calls failed after the last success, for a noticeable time. able returns the
// nodes whose failures count for a machine of the clients.
func endsInFailures(in history.Input, calls []*model.Operation, able func(*reach.Epoch, int) reach.NodeSet) bool {
	var lastSuccess time.Duration
	for _, o := range calls {
		if o.Completed.Phase == model.OK {
			lastSuccess = max(lastSuccess, o.Completed.T)
		}
	}
	g := reach.Of(in)
	failed := slices.DeleteFunc(slices.Clone(facts.InvokedFrom(calls, lastSuccess+1)), func(o *model.Operation) bool {
		couldServe := func(e *reach.Epoch) bool {
			nodes := able(e, g.Homes[o.Invoked.Client])
			if node, known := g.Numbers[history.NodeOf(o)]; known {
				return nodes.Has(node)
			}
			return !nodes.Empty() // behind a load balancer
		}
		took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
		return cutShort(in, o) || mayBeRightRefusal(o) || !g.Always(took, couldServe) || !couldServe(g.Final())
	})
	return len(failed) > 1 && failed[len(failed)-1].Completed.T-failed[0].Invoked.T >= facts.Noticeable
}

// cutShort reports whether a call had just been sent when the run ended.
func cutShort(in history.Input, o *model.Operation) bool {
	return o.Completed.Phase == model.Unknown && o.Completed.T >= in.End() && in.End()-o.Invoked.T < facts.Noticeable
}

// mayBeRightRefusal reports whether a node may have refused a call because its instance does not exist.
func mayBeRightRefusal(o *model.Operation) bool {
	needsInstance := o.Invoked.Call == model.Heartbeat || o.Invoked.Call == model.Update
	return needsInstance && o.Completed.Phase == model.Fail && o.Completed.Status < 500
}
