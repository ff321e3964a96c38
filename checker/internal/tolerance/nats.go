package tolerance

import (
	"encoding/json"
	"path"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// failedDiskCall is the rule of FailedDiskCall.
//
//	disk errors           |=========|
//	"a write has failed"    excused    violated
func failedDiskCall(in history.Input) []rule[run.Assertion] {
	plan := in.Plan
	when := "it reports a failed disk call while that disk is faulty, or discards a log with bit rot"
	return []rule[run.Assertion]{{when, func(a run.Assertion) bool {
		var details natsDetails
		if json.Unmarshal([]byte(a.Details), &details) != nil {
			return false
		}
		callFailed := details.reportsDiskError(a.File) && diskFails(plan, a.Machine, a.T)
		discardedLog := details.Index < details.Commit && hadFault(plan, a.Machine, a.T, run.FlipsBits)
		return callFailed || discardedLog
	}}}
}

// natsDetails holds the details by which nats-server's assertions about its disk differ from its others.
type natsDetails struct {
	Err                     any
	Stream, Group, Consumer string
	// Index is where a Raft log is truncated, and Commit is its commit index.
	Index, Commit uint64
}

// reportsDiskError reports whether an assertion in a file is about a failed disk call. All that have an error are,
// except the reset of a clustered stream. That is the only one in its file that names just a stream.
func (d natsDetails) reportsDiskError(file string) bool {
	resets := path.Base(file) == "jetstream_cluster.go" && d.Stream != "" && d.Group == "" && d.Consumer == ""
	return d.Err != nil && !resets
}

// hadFault reports whether a machine has had a fault with any of some effects by a time.
func hadFault(plan run.Plan, machine string, at time.Duration, effects run.Effects) bool {
	return slices.ContainsFunc(plan.Injections, func(s run.Injection) bool {
		return s.Kind.Has(effects) && s.Skipped == "" && s.At <= at && slices.Contains(s.Machines, machine)
	})
}

// diskFails reports whether a fault that makes disk calls fail is in force on a machine at a time.
func diskFails(plan run.Plan, machine string, at time.Duration) (fails bool) {
	for _, s := range plan.Injections {
		if s.Skipped != "" || s.At > at || !slices.Contains(s.Machines, machine) {
			continue
		}
		inForce := s.Until == 0 || at <= s.Until
		switch fault := s.Kind.Fault(); {
		case fault.MayCauseExit() && !fault.Stays() && inForce:
			fails = true
		case s.Kind.Has(run.RepairsDisk) && s.At < at: // the fault may continue on other machines
			fails = false
		}
	}
	return fails || hadFault(plan, machine, at, run.FlipsBits)
}

// routeTimeout is how long nats-server keeps a silent route: it pings every 30 s, and allows two without an answer.
const routeTimeout = 90 * time.Second

// staleRoute is the rule of StaleRoute. It covers every node, because each may route a read to the silent one.
//
//	n1 is cut off  |=======|<- as long again ->|    at most routeTimeout in all
//	reads at n2      x  x  x  x  x  x  x  x  x      excused
func staleRoute(in history.Input) []rule[*model.Operation] {
	t := reach.TimesOf(in)
	var stale []facts.Span
	for _, s := range in.Plan.Injections {
		cutsTCP := s.Kind.Cuts() && !s.UDP
		silent := cutsTCP || s.Kind.Has(run.HoldsPackets|run.Pauses|run.CutsPower)
		hitsRoute := facts.HitsNode(in.Run, s) && !reach.SparesPeers(in, s)
		if silent && s.Skipped == "" && hitsRoute { // TCP may wait as long again before it retransmits
			stale = append(stale, facts.Span{From: s.At, To: s.At + min(2*t.PeriodOf(s).Length(), routeTimeout)})
		}
	}
	stale = facts.Joined(stale)
	when := "it is a read that may have gone to a replica that fell silent in the last " + words.Bound(routeTimeout)
	return []rule[*model.Operation]{{when, func(o *model.Operation) bool {
		return isRead(o) && facts.Within(stale, o.Invoked.T, o.Invoked.T)
	}}}
}

func isRead(o *model.Operation) bool {
	return o.Invoked.Call == model.Query || o.Invoked.Call == model.Observe
}
