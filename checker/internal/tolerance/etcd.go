package tolerance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/reach"
	"muster/model/run"
	"muster/model/words"
)

// pausedLeader returns the rule of PausedLeader, or none if no node that may have led resumes from a pause. It covers
// all lists, because the revocation is committed. Later registrations do not matter, because a history does not show
// which of them got a new lease.
//
//	n1   heartbeat | paused, until that lease is over | revokes it
//	n2             | elected   heartbeat   heartbeat  |            the instance is gone
func pausedLeader(in history.Input) []Widening {
	m := reach.Of(in)
	pauses := slices.DeleteFunc(slices.Clone(in.Plan.Injections), func(s run.Injection) bool {
		return !s.Kind.Has(run.Pauses) || s.Skipped != "" || s.Until == 0 || !facts.HitsNode(in.Run, s) ||
			pausesFollowers(in, s)
	})
	if len(pauses) == 0 {
		return nil
	}
	when := fmt.Sprintf("it lacks an instance whose lease ran out at a paused leader, within %s after that node "+
		"has resumed", words.Bound(m.Bounds.Converge))
	return []Widening{{when, func(c *allowed.Check, s *allowed.States) {
		s.LoseIf(c.Entry == nil && slices.ContainsFunc(pauses, func(pause run.Injection) bool {
			from := cmp.Or(pause.Began, pause.At)
			resuming := pause.Until
			renewed := facts.Never / 2
			if pause.Began > 0 { // a live run records the end only when the command that resumes the node has returned
				resuming -= m.Bounds.Sync
			}
			for _, a := range c.Instance.Actions[:facts.Sent(c.Instance.Actions, from)] {
				if facts.SignOfLife(a) && a.Acknowledged() && a.Returned <= from {
					renewed = a.Invoked
				}
			}
			return c.List.During().Overlaps(facts.Span{From: resuming, To: pause.Until + m.Bounds.Converge}) &&
				m.Soonest(renewed, c.Instance.MinRemovalAge) <= min(pause.Until, c.List.Answered)
		}))
	}}}
}

// pausesFollowers reports whether one other node is known to have led from Bounds.Elect before a pause to its end.
func pausesFollowers(in history.Input, pause run.Injection) (spared bool) {
	for _, event := range history.Leaderships(in.Events) {
		if event.T <= pause.Until {
			established := event.T+in.Bounds.Elect <= cmp.Or(pause.Began, pause.At)
			spared = history.Leads(event) && established && !slices.Contains(pause.Machines, event.Machine)
		}
	}
	return spared
}

// EtcdRefusal is part of the panic by which etcd's Raft library rejects a log that lacks committed entries.
const EtcdRefusal = "Was the raft log corrupted, truncated, or lost?"

// refusesData is the rule of ExitAfterDataLoss.
func refusesData(exit history.Exit) bool {
	return !exit.Crashed() || strings.Contains(exit.Reason, EtcdRefusal)
}
