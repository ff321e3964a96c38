package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model/run"
)

// pausedLeader returns the rule of PausedLeader, or none if no node resumes from a pause. Any node counts, because a
// run does not always know its leader.
//
//	n1   heartbeat | paused, until that lease is over | revokes it
//	n2             | elected   heartbeat   heartbeat  |            the instance is gone
func pausedLeader(in Input) []excuse[mistimed] {
	var pauses []pause
	for _, s := range in.Plan.Strikes {
		if s.Kind == run.KindPause && s.Skipped == "" && s.Until > 0 && facts.HitsNode(in.Run, s) {
			paused := pause{from: cmp.Or(s.Began, s.At), resuming: s.Until, resumed: s.Until}
			if s.Began > 0 { // a live run records the end only when the command that resumes the node has returned
				paused.resuming -= in.Bounds.Sync
			}
			pauses = append(pauses, paused)
		}
	}
	if len(pauses) == 0 {
		return nil
	}
	p := in.presence()
	when := "it lacks an instance whose lease ran out at a paused node, within " + words.Bound(p.bounds.Converge) +
		" after that node has resumed"
	return []excuse[mistimed]{{PausedLeader, when, func(m mistimed) bool {
		_, listed := m.list.Find(m.id.Key)
		return !listed && slices.ContainsFunc(pauses, func(paused pause) bool { return p.revokedAfter(paused, m) })
	}}}
}

// pause holds the earliest start of a pause, and its earliest and latest end.
type pause struct{ from, resuming, resumed time.Duration }

// revokedAfter reports whether a list follows the end of a pause, during which the instance's earlier lease ran out.
// Later registrations do not matter, because a history does not show which of them got a new lease.
func (p *presence) revokedAfter(paused pause, m mistimed) bool {
	if m.list.Answered < paused.resuming || m.list.Asked > paused.resumed+p.bounds.Converge {
		return false
	}
	actions := p.actions[m.id]
	for _, a := range slices.Backward(actions[:facts.Sent(actions, paused.from)]) {
		if facts.SignOfLife(a) && a.Acknowledged() && a.Returned <= paused.from {
			return a.Invoked+soonest(p.boundsFor(actions).RemovedAfter) <= min(paused.resumed, m.list.Answered)
		}
	}
	return false
}
