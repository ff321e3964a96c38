package checker

import (
	"slices"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model/run"
)

// pausedLeader returns the rule of PausedLeader, or none if no node resumes from a pause. Any node counts, because a
// run does not always know its leader.
//
//	n1   heartbeat | paused, until that lease is over | revokes it
//	n2             | elected   heartbeat   heartbeat  |            the instance is gone, until it registers again
func pausedLeader(in Input) []excuse[mistimed] {
	var pauses []span
	for _, s := range in.Plan.Strikes {
		if s.Kind == run.KindPause && s.Skipped == "" && s.Until > 0 && facts.HitsNode(in.Run, s) {
			pause := span{From: s.At, To: s.Until}
			if s.Began > 0 {
				pause.From = s.Began
			}
			pauses = append(pauses, pause)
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
		return !listed && slices.ContainsFunc(pauses, func(pause span) bool { return p.revokedAfter(pause, m) })
	}}}
}

// revokedAfter reports whether a list follows the end of a pause, during which the instance's earlier lease ran out.
func (p *presence) revokedAfter(pause span, m mistimed) bool {
	// A live run records the end of a pause only when the command that resumes the node has returned.
	if m.list.Answered < pause.To-p.bounds.Sync || m.list.Asked > pause.To+p.bounds.Converge {
		return false
	}
	actions := p.actions[m.id]
	for _, a := range slices.Backward(actions[:facts.Sent(actions, pause.From)]) {
		if facts.SignOfLife(a) && a.Acknowledged() && a.Returned <= pause.From {
			return a.Invoked+soonest(p.boundsFor(actions).RemovedAfter) <= min(pause.To, m.list.Answered)
		}
	}
	return false
}
