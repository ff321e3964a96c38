package checker

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"muster/internal/base/words"
	"muster/model"
)

// listProperty is a property that is a name for some mismatches between a list and the model.
type listProperty struct {
	property Property
	// persistent is set if it covers persistent instances too, and judgesHealth if it names a wrong health.
	persistent, judgesHealth bool
	// unit names its checks.
	unit string
	// concerns chooses the checks that it counts, and names the mismatches that violate it.
	concerns func(situation, *reader) bool
	names    func(situation, mismatch) bool
	// why describes such a mismatch, after the name of the viewer.
	why       func(situation, mismatch, *reader) string
	guarantee func(Bounds) string
	conclude  func(*tally, *classes, Input, Verdict) Verdict
}

var listProperties = []listProperty{{
	property: NoLoss, judgesHealth: true, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool {
		hides, _ := s.hidden(s.allowed)
		visible := !hides || s.shown != nil
		return s.intent == live && visible
	},
	names: func(s situation, found mismatch) bool { return found&tooSoon != 0 && !s.mute },
	why:   lostText,
	guarantee: func(b Bounds) string {
		return "Every node lists an acknowledged ephemeral instance as healthy while its client sends heartbeats, " +
			"and a restarted node does so from its first answer. " + underFaults(b)
	},
	conclude: func(t *tally, _ *classes, _ Input, v Verdict) Verdict {
		switch {
		case t.Wrong > 0:
			return v.violated(CauseMissing, "a live instance is missing or unhealthy in %s of %d",
				words.Counted(t.Wrong, "list"), t.Judged)
		case len(t.right) == 0:
			return v.undecided(CauseNothingToJudge,
				"no live instance stayed registered until a node had to list it")
		}
		return v.holds("%s found in all %s",
			words.Counted(len(t.right), "live instance"), words.Counted(t.Judged-t.Excused, "list"))
	},
}, {
	property: NoGhost, unit: "absence",
	concerns: func(s situation, _ *reader) bool {
		expired := s.intent == silent && s.late(states{heard: span{To: s.lastArrival()}}, s.promises.RemovedAfter)
		return s.intent == withdrawn ||
			expired
	},
	names: func(_ situation, found mismatch) bool { return found&(lingering|overdue) != 0 },
	why:   ghostText,
	guarantee: func(b Bounds) string {
		return fmt.Sprintf("No node lists an ephemeral instance %s after its deregistration was acknowledged, or %s "+
			"after its client's last sign of life. %s The silence timer then restarts.",
			words.Bound(b.Sync), words.Bound(b.RemovedAfter+b.ExpirySlack), underFaults(b))
	},
	conclude: func(t *tally, all *classes, in Input, v Verdict) Verdict {
		anyLeft := t.Total > 0 || slices.ContainsFunc(
			in.record(true).Actions, func(a action) bool { return a.Call == model.Deregister && a.Acknowledged() })
		switch {
		case t.Wrong > 0:
			return v.violated(CauseLingering,
				"an instance that should be gone appears in %s", words.Counted(t.Wrong, "list"))
		case t.Judged == 0 && len(all.of(NoLoss).right) > 0 && anyLeft:
			return v.holds("no list shows an instance that was never registered").
				without(doubtf(CauseNothingToJudge, "no deregistration or removal became due"))
		case len(t.right) == 0:
			return v.undecided(CauseNothingToJudge,
				"no instance was deregistered or silent long enough to be gone before the run ended at %s",
				words.Seconds(endOf(in)))
		}
		return v.holds("%s gone from every list", words.Counted(len(t.right), "deregistered or silent instance"))
	},
}, {
	property: Kept, judgesHealth: true, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool {
		hides, _ := s.hidden(s.allowed)
		return !hides && s.early(s.ownLease(), s.promises.RemovedAfter)
	},
	names: func(s situation, found mismatch) bool { return found&s.mismatch(s.ownLease())&tooSoon != 0 },
	why:   unkeptText,
	guarantee: func(b Bounds) string {
		return fmt.Sprintf("A node lists an instance for %s after each heartbeat that it acknowledged, and as healthy "+
			"for %s. This applies once the node has acknowledged heartbeats for %s without a fault of its own. Faults "+
			"of other nodes and of links are no excuse.",
			words.Bound(b.RemovedAfter), words.Bound(b.UnhealthyAfter), words.Bound(b.Converge))
	},
	conclude: func(t *tally, _ *classes, _ Input, v Verdict) Verdict {
		switch {
		case t.Wrong > 0:
			return v.violated(CauseMissing, "an instance is missing or unhealthy at the node that acknowledges its "+
				"heartbeats, in %s of %d", words.Counted(t.Wrong, "list"), t.Judged)
		case len(t.right) == 0:
			return v.undecided(CauseNothingToJudge, "no node acknowledged an instance's heartbeats for long enough")
		}
		return v.holds("%s from nodes that acknowledge an instance's heartbeats show the instance",
			words.Counted(t.Judged-t.Excused, "list"))
	},
}, {
	property: Spread, unit: "listed instance",
	concerns: func(s situation, _ *reader) bool { return s.spreads() && s.Node != s.write.Node },
	names: func(s situation, found mismatch) bool {
		return found&(missing|lingering) != 0 && s.spreads()
	},
	why: unspreadText,
	guarantee: func(b Bounds) string {
		return fmt.Sprintf("An ephemeral registration or deregistration reaches the rest of its group within %s, even "+
			"while other nodes are down or cut off.", words.Bound(b.Sync))
	},
	conclude: func(t *tally, _ *classes, in Input, v Verdict) Verdict {
		switch {
		case t.Wrong > 0:
			return v.violated(CauseStale, "a change reached the other nodes late, in %s of %d",
				words.Counted(t.Wrong, "list"), t.Judged)
		case t.Judged == t.Excused:
			return v.undecided(CauseNothingToJudge, "no registration or deregistration stayed unchanged for %s while "+
				"another node of its group was observed", words.Bound(in.Bounds.Sync))
		}
		v = v.holds("changes appeared in time in all %s from the other nodes",
			words.Counted(t.Judged-t.Excused, "list"))
		if !t.reduced {
			return v.without(doubtf(CauseNothingToJudge, "no change was due while nodes were down or cut off"))
		}
		return v
	},
}, {
	property: Expiry, judgesHealth: true, unit: "silent instance",
	concerns: func(s situation, _ *reader) bool { return s.intent == silent },
	names:    func(_ situation, found mismatch) bool { return found&mistimed != 0 },
	why:      mistimedText,
	guarantee: func(b Bounds) string {
		rule := fmt.Sprintf("turns unhealthy %s after its last heartbeat and is removed %s after it. Each",
			words.Bound(b.UnhealthyAfter), words.Bound(b.RemovedAfter))
		if b.UnhealthyAfter == b.RemovedAfter {
			rule = fmt.Sprintf("is removed %s after its last sign of life. This", words.Bound(b.RemovedAfter))
		}
		return fmt.Sprintf("A silent client's instance %s may happen up to %s late, but never early. %s The deadlines "+
			"then restart.", rule, words.Bound(b.ExpirySlack), underFaults(b))
	},
	conclude: concludeExpiry,
}, {
	property: AsWritten, persistent: true, judgesHealth: true, unit: "listed instance",
	concerns: func(situation, *reader) bool { return true },
	names: func(s situation, found mismatch) bool {
		unregistered := found&lingering != 0 && !s.undone()
		lost := found&tooSoon != 0 && !s.mute
		return found&(miswritten|misjudged) != 0 || unregistered || lost
	},
	why: miswrittenText,
	guarantee: func(b Bounds) string {
		return fmt.Sprintf("Within %s after a write, every list shows each field of the instance as it was written, "+
			"with overrides, filters and the protect threshold applied. %s", words.Bound(b.Sync), underFaults(b))
	},
	conclude: func(t *tally, _ *classes, _ Input, v Verdict) Verdict {
		switch {
		case t.Wrong > 0:
			return v.violated(CauseWrongData, "lists contradict what was written, in %s",
				words.Counted(t.Wrong, "case"))
		case len(t.right) == 0:
			return v.undecided(CauseNothingToJudge, "no instance was listed by a node that had to know it")
		}
		return v.holds("%s shown as written", words.Counted(len(t.right), "instance"))
	},
}, {
	property: MonotonicReads, persistent: true, unit: "listed instance",
	concerns: func(_ situation, r *reader) bool { return r != nil },
	names:    func(_ situation, found mismatch) bool { return found&regressed != 0 },
	why:      func(_ situation, _ mismatch, r *reader) string { return r.why },
	guarantee: func(Bounds) string {
		return "A client never reads an older state of an instance than it has already read, even at another node."
	},
	conclude: func(t *tally, all *classes, _ Input, v Verdict) Verdict {
		switch r := all.readers; {
		case t.Wrong > 0:
			return v.violated(CauseStale, "a client read an older state than before, %s in %s",
				words.Counted(t.Wrong, "time"), words.Counted(r.reads, "read"))
		case r.changes == 0:
			return v.undecided(CauseNothingToJudge, "no client saw an instance change, in %s",
				words.Counted(r.reads, "read"))
		default:
			return v.holds("%s showed %s in order; clients switched nodes %s",
				words.Counted(r.reads, "read"), words.Counted(r.changes, "change"), words.Counted(r.moves, "time"))
		}
	},
}}

// listChecker returns the checker of one of listProperties.
func listChecker(property Property) Checker {
	return judge{property, func(_ context.Context, in Input) Verdict {
		in.Bounds = boundsOf(in)
		t, all := in.tallyOf(property)
		v := Verdict{Property: property, Guarantee: t.guarantee(in.Bounds), Evidence: slices.Clone(t.verdict.Evidence)}
		slices.SortStableFunc(v.Evidence, func(a, b Evidence) int { return cmp.Compare(a.T, b.T) })
		v = t.conclude(t, all, in, v)
		if t.AnyHealth > 0 && v.Outcome == Holds && groupsOf(in).sync(endOf(in)) >= in.Bounds.UnhealthyAfter {
			v = v.without(doubtf(CauseFaultRemains, "health behind the slow links, where a heartbeat may take longer "+
				"than %s", words.Bound(in.Bounds.UnhealthyAfter)))
		}
		if property == NoLoss || property == NoGhost {
			v = v.without(unobserved(in, in.record(true).Observed(), timesOf(in).settled))
		}
		return t.Coverage.addTo(t.excused.addTo(v))
	}}
}

func concludeExpiry(t *tally, all *classes, in Input, v Verdict) Verdict {
	e := all.expiries
	unhealthy, removed := words.Counted(len(e.unhealthy), "silence"), words.Counted(len(e.removed), "silence")
	switch {
	case t.Wrong > 0:
		v = v.violated(CauseMistimed, "instances expired too early in %s and too late in %s",
			words.Counted(t.early, "list"), words.Counted(t.Wrong-t.early, "list"))
	case t.Total > 0 && t.Judged == 0 && len(all.of(NoLoss).right) > 0:
		v = v.holds("no live instance expired").
			without(doubtf(CauseNothingToJudge, "because of the faults, no node had to know a silent instance"))
	case t.Judged == t.Excused:
		v = v.undecided(CauseNothingToJudge,
			"no node had to list or remove a silent instance, so nothing had to expire")
	case len(e.removed) == 0:
		v = v.holds("no silent instance expired early, or stayed healthy for too long").
			without(doubtf(CauseTooShort, "no removal was due, which needs a silence of %s in a stable group",
				words.Bound(in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)))
	case len(e.delayed) > 0 || t.Excused > 0:
		v = v.holds("%s ended in a removal, none early", removed)
	case len(e.unhealthy) == 0:
		v = v.holds("%s ended in a timely removal, none early", removed)
	default:
		v = v.holds("%s turned the instance unhealthy in time, %s ended in a timely removal, none early",
			unhealthy, removed)
	}
	if len(e.delayed) > 0 {
		v.Reason += fmt.Sprintf("; %s of up to %s excused: faults restarted the deadline",
			words.Counted(len(e.delayed), "delay"), words.Tenths(slices.Max(slices.Collect(maps.Values(e.delayed)))))
	}
	return v
}

// ownLease returns the states that the heartbeats which the list's own node acknowledged would allow.
func (s situation) ownLease() states {
	own := s.allowed
	own.heard.From = longAgo
	if node, known := s.numbers[s.Node]; known {
		own.heard.From = sentAt(s.ownLeases.sign(node, s.view))
	}
	return own
}

// undone reports whether the listed instance is one whose deregistration a fault may have undone. That contradicts no
// value, so it is only a ghost.
func (s situation) undone() bool {
	earlier := states{overrides: s.allowed.overrides}
	earlier.add(s.lossy.possible(s.read))
	return s.ephemeral && earlier.explain(s.shown)
}

// spreads reports whether the instance was written within a lease of the list, in a group that
// has had no new or impaired link since.
func (s situation) spreads() bool {
	if s.intent == changing || s.write == nil || s.Answered > s.write.Invoked+s.promises.RemovedAfter {
		return false
	}
	viewer, known := s.numbers[s.Node]
	if !known {
		return false
	}
	group, since := s.epochs[s.at(s.write.Invoked)].reach[viewer], span{From: s.write.Invoked, To: s.Answered}
	return group.contains(s.asked(*s.write)) && s.always(since, func(e *epoch) bool {
		for node := range group.all() {
			if e.settled[node] != group || e.forwardsTo(node) != group {
				return false
			}
		}
		return true
	})
}
