package incident

import (
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/track"
	"muster/model"
)

// impossible says what the viewer did if no delay explains a check in phase n, and otherwise returns "".
func (t *inquiry) impossible(c *allowed.Check, n int) string {
	found := c.Mismatch(c.States)
	switch {
	case c.Duplicate != nil && !c.Instance.HasConnection: // the copy of an old connection may be removed late
		return "listed an instance twice"
	case c.IsInvented():
		return "listed an instance as nobody had written it"
	case found == allowed.Misjudged && c.List.Filter.HealthyOnly && !c.Entry.Healthy:
		return "listed an unhealthy instance against the filter"
	case c.List.Linearizable() && !t.ephemeral:
		return StaleRead
	case t.skipped(c, n):
		return "missed a change, but got a later one"
	case n <= 0 || !track.SameEntry(t.phases[n].Entry, c.Entry):
		return ""
	}
	p, before := &t.phases[n], &t.phases[n-1]
	if t.returned(c, p, before) {
		return "listed an instance again that an operator had taken offline"
	}
	if t.undone[p] != nil && t.isUndone(c, p) {
		return "undid an acknowledged write"
	}
	if !t.keptState(facts.Span{From: before.Last().Asked, To: p.Lists[0].Answered}) {
		return ""
	}
	lately := facts.Span{From: t.model.ReplicatedBefore(p.Lists[0].Asked), To: p.Lists[0].Answered}
	if c.List.Pushed() && t.anyNodeLists(p.Entry, lately) { // that node's own incident says whether it is wrong
		return ""
	}
	// An expiry that was allowed when it happened, as during a cut, may be repaired late.
	change := t.check(*p.Lists[0])
	atChange := change.Mismatch(change.States) & found
	switch {
	case atChange&allowed.Missing != 0 && t.ephemeral && c.States.Explain(before.Entry):
		return "stopped listing an instance before it could expire"
	case atChange&allowed.Unhealthy != 0 && before.Entry != nil && before.Entry.Healthy:
		return "listed an instance as unhealthy too early"
	case atChange&allowed.Overdue != 0 && before.Entry == nil && n > 1:
		return "listed an expired instance again"
	}
	return ""
}

// returned reports whether a viewer in a calm cluster has begun to list an instance that it had hidden since an
// operator took it offline.
func (t *inquiry) returned(c *allowed.Check, p, before *track.Phase) bool {
	offline := c.States.TakenOffline()
	if offline == nil || p.Entry == nil || before.Entry != nil {
		return false
	}
	change := facts.Span{From: before.Last().Asked, To: p.Lists[0].Answered}
	return change.From > offline.Returned && t.keptState(change) && t.model.Calm(change)
}

// StaleRead is the Incident.What of a linearizable read that misses a write.
const StaleRead = "answered a linearizable read with an old state"

// isUndone reports whether a step back has undone a write. After a restart, or at a subscriber's next node, that may be
// a delay instead, unless the write is lost: no node shows it from then on.
//
//	n3 lists   v2 v2 | restart | v1 v1 v2    late, if another node has v2
//	all list   v2 v2 | restart | v1 v1 v3    wrong
//
// If any replica may answer, v1 may be the list of one that is behind. If v3 or the expiry of v2 comes within
// Bounds.Sync of the step back, it may have come before another replica answered.
func (t *inquiry) isUndone(c *allowed.Check, p *track.Phase) bool {
	period := facts.Span{From: t.undone[p].Asked, To: p.Lists[0].Answered}
	// After a fault, old overrides may arrive later than a new registration.
	inOrder := !t.instance.MayBeOverridden(p.Entry, period.To) || t.model.Calm(period)
	if inOrder && !t.movedBehind(p) && t.keptState(period) {
		return true
	}
	soon := t.model.Latest(period.To, t.in.Bounds.Sync)
	overwritten := slices.ContainsFunc(t.instance.Actions, func(a facts.Action) bool {
		return a.Call != model.Heartbeat && t.undone[p].Answered < a.Invoked && a.Invoked <= soon
	})
	sign := history.LastSign(t.instance.Actions, soon)
	wasListed := t.ephemeral && t.undone[p].Entry(t.id.Key) != nil
	expires := wasListed && sign != nil && sign.Invoked+t.instance.MinRemovalAge <= soon
	if t.in.Traits().ReadsAnyReplica && (overwritten || expires) && !t.showsLaterWrite(c) {
		return false
	}
	shown := t.instance.State(t.undone[p].Entry(t.id.Key))
	return !t.anyShows(period.To, func(other *track.Phase, stepsBack bool) bool {
		current := !stepsBack && other.Lists[0].Answered <= p.Lists[0].Asked &&
			!track.SameEntry(other.Entry, p.Entry)
		hasWrite := current || t.instance.State(other.Entry) == shown
		return hasWrite && other.Last().Asked >= p.Lists[0].Asked
	})
}

// movedBehind reports whether a subscriber has moved to a node that is behind, after it had got the write that a phase
// undoes. It then follows that node's replay. The node's own incident says whether that is wrong.
//
//	from n1   v1 v2 v3
//	from n3            v1 v2 v3   late, if observers saw another list at n3 just before
func (t *inquiry) movedBehind(p *track.Phase) bool {
	now := p.Lists[0]
	var left, arrived *facts.View // the lists around its last move
	for _, earlier := range t.phases {
		for _, v := range earlier.Lists {
			switch {
			case v.Asked > now.Asked:
			case v.Sender != now.Sender:
				left, arrived = v, nil
			case arrived == nil:
				arrived = v
			}
		}
	}
	if left == nil || arrived == nil || !track.SameEntry(left.Entry(t.id.Key), t.undone[p].Entry(t.id.Key)) {
		return false
	}
	polls := track.Of(t.in, t.ephemeral).Named(t.id.Service, now.Sender).Lists
	last := sort.Search(len(polls), func(i int) bool { return polls[i].Asked > arrived.Asked }) - 1
	return last >= 0 && !slices.EqualFunc(polls[last].Listed, left.Listed, history.SameInstance)
}

// overwrittenUnseen reports whether the writes that a check misses are lost: one of them stayed the latest for longer
// than Bounds.Sync, and no node has listed any. The mismatch then ended at until only because a further write replaced
// them:
//
//	register v2      [--]<- Sync ->|
//	register v3                          [--]
//	all list      v1    v1    v1    v1         v3    v2 is lost, not late
func (t *inquiry) overwrittenUnseen(c *allowed.Check, until time.Duration) bool {
	written, missed := t.model.FirstMissed(t.instance, c.Entry, c.List.Answered)
	due := t.model.Latest(written, t.in.Bounds.Sync)
	for _, a := range t.instance.Actions[facts.Sent(t.instance.Actions, written):] {
		if a.Call != model.Heartbeat && a.Invoked <= due {
			due = t.model.Due(a)
		}
	}
	if !missed || until <= due {
		return false
	}
	by := max(due, c.List.Answered)
	states := t.model.Written(t.instance, written+1, by)
	read := slices.ContainsFunc(t.in.Record(t.ephemeral).Views, func(v *facts.View) bool {
		return v.Linearizable() && v.Service == t.id.Service && written <= v.Asked && v.Answered <= by &&
			states.Admit(v.Entry(t.id.Key))
	})
	return !read && !t.anyShows(by, func(p *track.Phase, _ bool) bool {
		return p.Last().Answered >= written && states.Admit(p.Entry)
	})
}

// skipped reports whether a subscriber has lost an event. It then misses a write that all nodes show, and has received
// one that was sent after that write was due:
//
//	register a   [--]<- Sync ->|
//	register b                   [--]
//	all nodes          a     a         a, b
//	subscriber                         only b: wrong, not late
func (t *inquiry) skipped(c *allowed.Check, n int) bool {
	written, missed := t.model.FirstMissed(t.instance, c.Entry, c.List.Answered)
	if !c.List.Pushed() || !missed || n < 0 {
		return false
	}
	for _, v := range t.phases[n].Lists {
		if v.Sampled || v.Asked < written || !t.model.Calm(facts.Span{From: written, To: v.Answered}) {
			continue
		}
		later := t.check(*v)
		if later.Mismatch(later.States) == 0 ||
			t.anyNodeLists(later.Entry, facts.Span{From: t.model.ReplicatedBefore(v.Asked), To: v.Answered}) {
			continue
		}
		if allowed.NewestShown(t.model.ChecksOf(*v, t.ephemeral, nil)) > t.model.Latest(written, t.in.Bounds.Sync) {
			return true
		}
	}
	return false
}

// anyNodeLists reports whether a node listed an entry at some time in a period.
func (t *inquiry) anyNodeLists(entry *model.Instance, period facts.Span) bool {
	return slices.ContainsFunc(t.model.Nodes, func(node string) bool {
		return slices.ContainsFunc(inquiryOf(t.in, subject{node, t.id, t.ephemeral}).phases, func(p track.Phase) bool {
			return track.SameEntry(p.Entry, entry) &&
				period.Overlaps(facts.Span{From: p.Lists[0].Asked, To: p.Last().Answered})
		})
	})
}

// anyShows reports whether the viewer or any node has a phase of the instance that meets a condition. It ignores
// a phase that a write which was sent after a moment can explain, such as a second deregistration.
func (t *inquiry) anyShows(by time.Duration, meets func(p *track.Phase, stepsBack bool) bool) bool {
	for _, viewer := range append([]string{t.viewer}, t.model.Nodes...) {
		other := inquiryOf(t.in, subject{viewer, t.id, t.ephemeral})
		for n := range other.phases {
			p := &other.phases[n]
			rewritten := func(w facts.Span) bool { return by < w.From && w.From <= p.Lists[0].Answered }
			if meets(p, other.undone[p] != nil) &&
				!slices.ContainsFunc(t.instance.WritesOf(t.instance.State(p.Entry)), rewritten) {
				return true
			}
		}
	}
	return false
}
