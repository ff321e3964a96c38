package generate

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// expect expects every property to hold that the manual says the load and the plan can decide.
func (d *draft) expect() {
	l, v := d.Load, d.Load.Variety
	observed := l.ObserveInterval > 0
	ephemeral := observed && l.EphemeralClients > 0
	heartbeats := l.Protocol != model.GRPC && v.GRPCShare < 1
	scattered := slices.Contains(d.Plan.Kinds(), run.KindBlindBalancer) && l.EphemeralClients <= d.Cluster.Nodes
	linearizableReads := l.ReadShare > 0 && !slices.Equal(l.ReadModes, []model.ReadMode{model.ReadLocal})
	expires := slices.ContainsFunc(l.Silences, func(s model.Silence) bool { return s.For == 0 })
	dies := slices.ContainsFunc(l.Outages, func(o model.Outage) bool { return o.For == 0 })
	calm := len(d.Plan) == 0 && d.Draw == nil
	raft, majority := !d.forgets, !d.noMajority

	d.Expect = scenarios.Expect{}
	for property, decidable := range map[verdict.Property]bool{
		verdict.Linearizable: raft && d.writesPersistent() && linearizableReads,
		verdict.Durable:      raft && majority && observed && d.writesPersistent(),
		verdict.Probed:       raft && majority && observed && l.Servers >= 2 && dies,
		verdict.Converged:    majority && ephemeral && d.Cluster.Nodes > 1,
		verdict.NoLoss:       ephemeral,
		verdict.NoGhost:      ephemeral && (d.writes() || l.Leaving > 0 || expires),
		verdict.Expiry:       majority && ephemeral && expires,
		verdict.Kept:         ephemeral && heartbeats && !scattered,
		verdict.Spread:       ephemeral && d.separates && d.writesSettle(),
		// Nacos's design lets a client read an older state from another node, or from one that has restarted.
		verdict.MonotonicReads: d.Cluster.Nodes == 1 && !slices.ContainsFunc(d.Plan.Kinds(), changesNodes) &&
			d.writes() && l.ReadShare > 0,
		verdict.AsWritten:  raft && (ephemeral || observed && d.writes()),
		verdict.Scoped:     ephemeral || observed && d.writes(),
		verdict.Services:   raft && majority && observed && (v.Operators > 0 || v.Administration),
		verdict.Pushed:     ephemeral && l.Subscribers > 0 && d.rests(),
		verdict.NoRepeat:   calm && ephemeral && l.Subscribers > 0 && l.Protocol == model.GRPC,
		verdict.Available:  raft && (observed || l.OperationsPerSecond > 0),
		verdict.Steady:     raft && majority && observed && !d.stays,
		verdict.WellFormed: observed,
		verdict.OneLeader:  raft,
		verdict.Running:    true,
		verdict.Unblocked:  !d.stays,
		// It simulates five more minutes, and a second cluster.
		verdict.Released: !d.stays && d.chance(0.1),
		verdict.Exercised: d.operations() >= 400 && d.operations()*d.rarestShare() >= 60 &&
			(l.EphemeralClients == 0 || d.heartbeats() >= 20),
	} {
		if decidable {
			d.Expect[property] = verdict.Holds
		}
	}
	remembers := d.Draw == nil && !d.stays && !slices.ContainsFunc(d.Plan.Kinds(), changesNodes)
	if d.Expect[verdict.Exercised] != "" && d.Expect[verdict.Expiry] != "" && l.OperationsPerSecond > 0 &&
		l.Protocol != model.GRPC && v.GRPCShare == 0 && remembers {
		d.Sometimes = []history.Condition{history.InstanceExpired}
	}
}

// writes reports whether the clients write after their first registrations.
func (d *draft) writes() bool { return d.Load.OperationsPerSecond > 0 && d.Load.ReadShare < 1 }

func (d *draft) writesPersistent() bool { return d.writes() && d.Load.PersistentClients > 0 }

// operations estimates how many operations the clients attempt.
func (d *draft) operations() float64 {
	l := d.Load
	rate := l.OperationsPerSecond
	if l.Lockstep > 0 {
		rate = min(rate, float64(l.EphemeralClients+l.PersistentClients)*float64(time.Second)/float64(l.Lockstep))
	}
	return rate * (cmp.Or(l.Stop, d.Lasts) - l.WarmUp).Seconds()
}

// heartbeats estimates how many heartbeats the clients send.
func (d *draft) heartbeats() float64 {
	l := d.Load
	beating := time.Duration(l.EphemeralClients) * (d.Lasts - l.WarmUp)
	for _, s := range l.Silences {
		beating -= min(cmp.Or(s.For, d.Lasts), d.Lasts-s.From)
	}
	return float64(beating) / float64(l.BeatInterval)
}

// writesPerClient returns the writes of one client in a second.
func (d *draft) writesPerClient() float64 {
	l := d.Load
	return l.OperationsPerSecond * (1 - l.ReadShare) / float64(l.EphemeralClients+l.PersistentClients)
}

// rests reports whether some instance is likely to stay unchanged for an observer's round and 2.5 s more.
func (d *draft) rests() bool {
	l := d.Load
	return l.Stop > 0 || d.writesPerClient()*(l.ObserveInterval.Seconds()+2.5) <= 3
}

// writesSettle reports whether ephemeral writes are frequent, but each instance often stays unchanged for 5 s.
func (d *draft) writesSettle() bool {
	return d.writesPerClient() <= 0.3 && d.writesPerClient()*float64(d.Load.EphemeralClients) >= 1
}

// rarestShare estimates the share of the rarest kind of operation.
func (d *draft) rarestShare() float64 {
	l := d.Load
	all := l.EphemeralClients + l.PersistentClients
	fewer := cmp.Or(min(l.EphemeralClients, l.PersistentClients), all)
	return float64(fewer) / float64(all) * min(cmp.Or(l.ReadShare, 1), 1-l.ReadShare)
}

func changesNodes(kind run.Kind) bool {
	return kind.Stops() || kind.Family() == run.MembershipFamily
}
