package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model/run"
)

// pausedLeader returns the rule of PausedLeader, or none if no node resumes from a pause. Any node counts, because a
// run does not always know its leader. Later registrations do not matter, because a history does not show which of them
// got a new lease.
//
//	n1   heartbeat | paused, until that lease is over | revokes it
//	n2             | elected   heartbeat   heartbeat  |            the instance is gone
func pausedLeader(in runInput) []widening {
	m := groupsOf(in)
	pauses := slices.DeleteFunc(slices.Clone(in.Plan.Strikes), func(s run.Injection) bool {
		return s.Kind != run.KindPause || s.Skipped != "" || s.Until == 0 || !facts.HitsNode(in.Run, s)
	})
	if len(pauses) == 0 {
		return nil
	}
	when := fmt.Sprintf("it lacks an instance whose lease ran out at a paused node, within %s after that node has "+
		"resumed", words.Bound(m.bounds.Converge))
	return []widening{{when, func(c *check, s *states) {
		s.loseIf(c.shown == nil && slices.ContainsFunc(pauses, func(pause run.Injection) bool {
			from, resuming, renewed := cmp.Or(pause.Began, pause.At), pause.Until, never/2
			if pause.Began > 0 { // a live run records the end only when the command that resumes the node has returned
				resuming -= m.bounds.Sync
			}
			for _, a := range c.actions[:facts.Sent(c.actions, from)] {
				if facts.SignOfLife(a) && a.Acknowledged() && a.Returned <= from {
					renewed = a.Invoked
				}
			}
			return c.During().Overlaps(span{From: resuming, To: pause.Until + m.bounds.Converge}) &&
				m.soonest(renewed, c.promises.RemovedAfter) <= min(pause.Until, c.Answered)
		}))
	}}}
}

// etcdRefusal is part of the panic by which etcd's Raft library rejects a log that lacks committed entries.
const etcdRefusal = "Was the raft log corrupted, truncated, or lost?"

// refusesData is the rule of ExitAfterDataLoss.
func refusesData(exit Exit) bool {
	return !exit.Crashed() || strings.Contains(exit.Reason, etcdRefusal)
}
