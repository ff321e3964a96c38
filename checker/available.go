package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// available judges whether the nodes serve their clients once faults have settled. Without it, a cluster that never
// recovers would only leave the other verdicts undecided.
//
//	fault      |=====|<- Converge ->|
//	requests    x x x  x  x  o  x    x  x  x  x  x      of one kind at one node; x failed
//	                                 |<- Sync ->|       violated
//
// It sees only the requests that clients make. Heartbeats, updates and writes of services may be refused for good
// reasons, and do not count.
func available(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Available, Guarantee: fmt.Sprintf(
		"No node fails all requests of one kind for %s, except during a fault and for %s afterwards.",
		bound(in.Bounds.Sync), bound(in.Bounds.Converge))}
	type kindAtNode struct {
		node      string
		call      model.Call
		ephemeral bool
		read      model.ReadMode
	}
	times, members := timesOf(in), survivors(in)
	for _, exit := range in.Plan.Exits { // unlike a node that the plan has stopped, it is meant to serve
		if !slices.Contains(members, exit.Machine) {
			members = append(members, exit.Machine)
		}
	}
	failing, reported, served := map[kindAtNode]time.Duration{}, map[kindAtNode]bool{}, map[string]bool{}
	judged := []model.Call{
		model.Register, model.Deregister, model.Query, model.Observe, model.Select, model.ListServices,
	}
	joined := map[string]time.Duration{} // spare nodes do not run until they join
	for _, s := range in.Plan.Strikes {
		if s.Skipped == "" && (s.Kind == run.KindAddNode || s.Kind == run.KindReplaceNode) {
			for _, node := range s.Machines {
				joined[node] = s.At
			}
		}
	}
	for _, o := range in.operations() {
		node := nodeOf(o)
		if !slices.Contains(judged, o.Invoked.Call) || !slices.Contains(members, node) || o.Invoked.T < joined[node] {
			continue
		}
		kind := kindAtNode{node, o.Invoked.Call, o.Invoked.Ephemeral, o.Invoked.Read}
		since, failed := failing[kind]
		switch {
		case o.Completed.Phase == model.OK:
			delete(failing, kind)
			served[node] = served[node] || o.Invoked.T >= times.settled
		case o.Completed.Error == model.ClosedConnection || o.Completed.T >= times.end: // the client ended it
		case !failed || !times.free(since, o.Completed.T):
			failing[kind] = o.Invoked.T
		case o.Invoked.T-since >= in.Bounds.Sync && !reported[kind]:
			reported[kind] = true
			verdict.Evidence = append(verdict.Evidence, Evidence{
				T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: node,
				Text: fmt.Sprintf("no %s request succeeded at %s from %s to %s: %s",
					kind.call, node, seconds(since), seconds(o.Completed.T), o.Completed.Error),
			})
		}
	}
	idle := slices.DeleteFunc(slices.Clone(members), func(node string) bool { return served[node] })
	switch {
	case len(reported) > 0:
		return verdict.violated(CauseRefused, "nodes keep failing requests although no fault is active, in %s",
			counted(len(reported), "case"))
	case len(idle) > 0 && unsettled(in).exists():
		return verdict.undecidedBy(unsettled(in))
	case len(idle) > 0 || len(members) == 0:
		return verdict.undecided(CauseUnobserved,
			"%d of %s answered no request after %s", len(idle), counted(len(members), "node"),
			seconds(times.settled))
	}
	return verdict.holds("all %s served their clients", counted(len(members), "node"))
}
