package checker_test

import (
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// mutation makes a right history wrong.
type mutation struct {
	name string
	// rejectedBy lists the properties of which one must be violated.
	rejectedBy []verdict.Property
	// ofQueries is set if its sites are in the owners' queries, and not in the observers' lists.
	ofQueries bool
	// at returns the change for a site, or nil unless the documentation says that the result is wrong.
	at func(site) change
}

// change edits a copy of a history's records.
type change func([]model.Record) []model.Record

func by(properties ...verdict.Property) []verdict.Property { return properties }

// mutations returns all mutations. Those that break safety come once for each kind of trouble that a node can be in.
func mutations() []mutation {
	all := []mutation{
		{"a live instance is missing", by(verdict.NoLoss), false, dropLive},
		{"a live instance is missing from a query", by(verdict.NoLoss), true, dropLive},
		{"a live instance is unhealthy", by(verdict.NoLoss), false, sickenLive},
		{"a node drops an instance that it renews", by(verdict.Kept), false, dropRenewed},
		{"a write does not reach its group", by(verdict.Spread), false, withholdFromGroup},
		{"a deregistered instance is listed", by(verdict.NoGhost), false, listDeregistered},
		{"a long-silent instance is listed", by(verdict.NoGhost), false, listExpired},
		{"an instance is removed early", by(verdict.Expiry), false, removeEarly},
		{"an instance turns unhealthy early", by(verdict.Expiry), false, sickenEarly},
		{"an instance is removed late", by(verdict.Expiry), false, listExpired},
		{"an instance turns unhealthy late", by(verdict.Expiry), false, sickenLate},
		{"a value is stale", by(verdict.AsWritten), false, showStale},
		{"an instance is listed twice", by(verdict.AsWritten), false, duplicate},
		{"a query steps back", by(verdict.MonotonicReads), true, stepBack},
		{"a node disagrees for good", by(verdict.Converged), false, disagree},
		{"a subscriber gets no more pushes", by(verdict.Pushed), false, stopPushes},
		{"an instance never arrives under a delay", by(verdict.NoLoss), false, loseUnder(run.KindSlowLink)},
		{"an instance never arrives under a loss", by(verdict.NoLoss), false, loseUnder(run.KindLossyLink)},
	}
	safety := []mutation{
		{"nobody wrote a value", by(verdict.AsWritten), false, inventValue},
		{"nobody wrote an instance", by(verdict.NoGhost, verdict.AsWritten), false, inventInstance},
		{"a lease is cut short", by(verdict.Expiry, verdict.NoLoss), false, cutLease},
		{"a client steps back", by(verdict.MonotonicReads), false, stepBack},
	}
	for _, trouble := range troubles {
		for _, m := range safety {
			all = append(all, mutation{m.name + " " + trouble.name, m.rejectedBy, m.ofQueries, func(s site) change {
				if !trouble.at(s) {
					return nil
				}
				return m.at(s)
			}})
		}
	}
	return all
}

// troubles are the situations of a node that answers a list.
var troubles = []struct {
	name string
	at   func(site) bool
}{
	{"without a fault", func(s site) bool { return s.quietSince(s.list.from) }},
	{"under any fault", func(s site) bool { return len(s.faults.during(s.list.from, s.list.to)) > 0 }},
	{"at an isolated node", under(func(f run.Injection, node string) bool {
		return cuts(f) && f.Kind != run.KindBridge &&
			slices.ContainsFunc(f.Sides, func(side []string) bool { return slices.Equal(side, []string{node}) })
	})},
	{"behind a heavy loss", under(func(f run.Injection, _ string) bool { return losesHeavily(f) })},
	{"in a bridge", under(func(f run.Injection, _ string) bool { return f.Kind == run.KindBridge })},
}

func under(affects func(f run.Injection, node string) bool) func(site) bool {
	return func(s site) bool {
		return slices.ContainsFunc(s.faults, func(f run.Injection) bool {
			return inForce(f, s.list.to, s.list.from) && affects(f, s.list.node)
		})
	}
}

// when returns c if a condition holds, and otherwise nil.
func when(condition bool, c change) change {
	if condition {
		return c
	}
	return nil
}

// show returns the change that puts the given states in place of the instance, in the site's list.
func (s site) show(states ...model.Instance) change {
	return func(records []model.Record) []model.Record {
		r := &records[s.list.record]
		r.Instances = append(slices.DeleteFunc(slices.Clone(r.Instances), s.is), states...)
		slices.SortStableFunc(r.Instances, func(a, b model.Instance) int { return a.Key().Compare(b.Key()) })
		return records
	}
}

// showSince is like show, for each of the observer's lists from a time until another.
func (s site) showSince(from, to time.Duration, states ...model.Instance) change {
	return func(records []model.Record) []model.Record {
		for _, list := range s.observed {
			if list.node == s.list.node && list.to >= from && list.to <= to {
				site{s.evidence, list, s.instance}.show(states...)(records)
			}
		}
		return records
	}
}

func withHealth(i model.Instance, healthy bool) model.Instance {
	i.Healthy = healthy
	return i
}

// owed reports whether the instance is live, and no fault concerns its registration or its lease.
func (s site) owed() bool {
	write, live := s.live()
	return live && s.quietSince(s.list.from) && s.undisturbed(write)
}

// undisturbed reports whether no tolerance and no fault can have undone a write.
func (s site) undisturbed(write operation) bool {
	return len(s.faults.during(write.from-s.recovery(), write.to+s.promised.Sync+margin)) == 0
}

func dropLive(s site) change { return when(s.owed(), s.show()) }

func sickenLive(s site) change {
	shown, _ := s.shown()
	return when(s.owed(), s.show(withHealth(shown, false)))
}

func dropRenewed(s site) change {
	write, live := s.live()
	// The time may be counted from the first heartbeat to the last, and a loss moves the deadline.
	since := s.list.from - s.recovery() - 2*s.load.BeatInterval
	elsewhere, moved := s.last(func(o operation) bool { return o.node != s.list.node })
	renewedHere := write.to < since && s.renewedSince(since) && (!moved || elsewhere.to < since)
	return when(live && renewedHere && !s.overGRPC() && !s.wasStopped() &&
		len(s.faults.during(s.list.from, s.list.to)) > 0, s.show())
}

func withholdFromGroup(s site) change {
	write, live := s.live()
	f, only := s.onlyFault(write.from - s.promised.Sync)
	first, _ := s.last(func(o operation) bool { return o.writes() && o.from < write.from })
	return when(live && only && first.call != model.Register && (stops(f) || cuts(f) && f.Kind != run.KindBridge) &&
		write.node != s.list.node && !slices.Contains(f.Links[write.node], s.list.node),
		s.showSince(write.from, s.list.to))
}

func listDeregistered(s site) change {
	write, gone := s.written(model.Deregister)
	before, _ := s.last(func(o operation) bool { return o.call == model.Register })
	if !gone || !s.quietSince(write.from) {
		return nil
	}
	return s.show(*before.argument)
}

func listExpired(s site) change {
	age, _, silent := s.age()
	deadline := atLatest(s.promised.RemovedAfter + s.promised.ExpirySlack)
	if !silent || age < deadline {
		return nil
	}
	write, _ := s.written(model.Register)
	return s.showSince(s.list.from-age+s.promised.RemovedAfter, s.list.to, withHealth(*write.argument, s.overGRPC()))
}

func removeEarly(s site) change {
	low, high, silent := s.age()
	return when(silent && low > s.promised.RemovedAfter/2 && high < atEarliest(s.promised.RemovedAfter),
		s.showSince(s.list.to, lasts))
}

func sickenEarly(s site) change {
	low, high, silent := s.age()
	shown, _ := s.shown()
	return when(silent && !s.overGRPC() && low > s.load.BeatInterval && high < atEarliest(s.promised.UnhealthyAfter),
		s.show(withHealth(shown, false)))
}

func sickenLate(s site) change {
	age, _, silent := s.age()
	shown, listed := s.shown()
	return when(silent && listed && !s.overGRPC() && age > atLatest(s.promised.UnhealthyAfter+s.promised.ExpirySlack),
		s.showSince(s.list.from-age, s.list.to, withHealth(shown, true)))
}

func showStale(s site) change {
	earlier, found := s.earlier()
	return when(found && s.owed(), s.show(earlier))
}

func duplicate(s site) change {
	shown, _ := s.shown()
	return when(s.owed(), s.show(shown, shown))
}

func disagree(s site) change {
	return when(len(s.nodes) > 1 && habits[s.instance] == stays && s.owed() && s.list.to < s.load.Stop &&
		len(s.faults.during(s.list.from, lasts)) == 0, s.showSince(s.list.to, lasts))
}

// stopPushes hides the only registration of an instance from the subscribers.
func stopPushes(s site) change {
	write, live := s.live()
	_, again := s.last(func(o operation) bool { return o.writes() && o.from < write.from })
	return when(live && !again && habits[s.instance] == comesLate && s.load.Subscribers > 0 &&
		s.list.from > write.to+3*s.promised.Sync && s.quietSince(write.from),
		func(records []model.Record) []model.Record {
			return slices.DeleteFunc(records, func(r model.Record) bool {
				return r.Call == model.Pushed && r.T >= write.from
			})
		})
}

// loseUnder hides an instance from one node for good, although it was registered under a mild fault and is still alive
// at the end.
func loseUnder(kind run.Kind) func(site) change {
	return func(s site) change {
		write, live := s.live()
		f, only := s.onlyFault(write.from)
		return when(live && only && habits[s.instance] == comesLate && f.Kind == kind && !losesHeavily(f) &&
			f.Until == 0 && s.list.from > s.load.Stop && s.list.from > write.to+s.recovery(), s.showSince(0, lasts))
	}
}

func inventValue(s site) change {
	shown, listed := s.shown()
	if s.list.record%2 == 0 {
		shown.Weight = 77
	} else {
		shown.Metadata = map[string]string{"v": "invented"}
	}
	return when(listed, s.show(shown))
}

func inventInstance(s site) change {
	shown, listed := s.shown()
	stranger := shown
	stranger.IP = "10.9.9.9"
	return when(listed, s.show(shown, stranger))
}

// cutLease removes an instance although the node has a lease for it, which had reached every node before any fault.
func cutLease(s site) change {
	write, ok := s.written(model.Register)
	sign, found := s.last(func(o operation) bool {
		return o.call == model.Heartbeat && o.to+s.promised.Sync+margin < s.list.from && s.undisturbed(o)
	})
	before := s
	before.list.to = sign.to
	// A connection's instance is not owed once its node is cut off, and a forgetful cluster has its tolerances.
	return when(ok && found && !s.overGRPC() && !s.forgetful && !s.wasStopped() && write.to < sign.from &&
		s.undisturbed(write) && before.renewedSince(write.from) &&
		s.list.to-sign.from < atEarliest(s.promised.RemovedAfter), s.show())
}

// stepBack shows an earlier value to a client that has read a later one. It ends the history there, since the rest
// need not be monotonic.
func stepBack(s site) change {
	earlier, found := s.earlier()
	shown, _ := s.shown()
	lists := s.queried
	if s.list.call == model.Observe {
		lists = s.observed
	}
	return when(s.list.to < s.monotonicUntil && found && slices.ContainsFunc(lists, func(o operation) bool {
		return o.client == s.list.client && o.to < s.list.from &&
			slices.ContainsFunc(o.listed, func(i model.Instance) bool { return sameValue(i, shown) })
	}), func(records []model.Record) []model.Record { return s.show(earlier)(records)[:s.list.record+1] })
}
