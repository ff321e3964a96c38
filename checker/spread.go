package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/internal/engine/words"
	"muster/internal/story/claim"
	"muster/model"
)

// spread judges whether the nodes of a group replicate within Bounds.Sync while other members are down or cut off. It
// is the case of groups.knowledge in which a write comes after the loss, so that the group needs no time to notice it.
//
//	n1 is down   |=========================================================|
//	at n2           register [--] acknowledged                   deregister [---
//	                            |<-Sync->|== n2 and n3 list it ==|
func spread(_ context.Context, in Input) Verdict {
	excused := newExcuses(in, "deregistration", lateUpdate(), staleConnection(in))
	return excused.addTo(judgeSpread(in, excused))
}

func judgeSpread(in Input, excused *excuses[undone]) Verdict {
	verdict := Verdict{Property: Spread, Guarantee: fmt.Sprintf(
		"While some nodes are down or cut off, an ephemeral registration or deregistration reaches the rest of its "+
			"group within %s.",
		words.Bound(in.Bounds.Sync))}
	ephemeral := in.record(true)
	actions, ids := ephemeral.ByInstance()
	// A subscriber hears nothing until it has noticed that its node is down.
	views, _ := byService(slices.DeleteFunc(ephemeral.Observed(), view.Pushed))
	g, presence := groupsOf(in), in.presence()
	looks, elsewhere, late := 0, false, wrongViews{verdict: &verdict}
	for _, id := range ids {
		if disabled(actions[id]) {
			continue
		}
		writes := dueWrites(actions[id], g.boundsFor(actions[id]))
		for _, v := range views[id.Service] {
			due := sort.Search(len(writes), func(i int) bool { return writes[i].due.From > v.Asked })
			if due == 0 || v.Answered > writes[due-1].due.To {
				continue
			}
			write := writes[due-1]
			mayBeDropped := write.Call == model.Register && g.usesConnection(write.Client) && !presence.owes(v, id)
			if mayBeDropped || !g.reduced(write.Node, v.Node, span{From: write.Invoked, To: v.Answered}) {
				continue
			}
			if _, listed := v.Find(id.Key); listed != (write.Call == model.Register) {
				what := fmt.Sprintf("%s, %s after %s acknowledged its %s", listsAs(id.Key, look(v, id.Key)),
					words.Seconds(v.Asked-write.Returned), write.Node, claim.Nouns[write.Call])
				wrong := undone{write.action, v, actions[id], views[id.Service]}
				if tolerance := excused.find(wrong); listed && tolerance != "" {
					excused.count(wrong.excusedBy(tolerance), viewEvidence(v, id, "%s", what))
					continue
				}
				late.add(v, id, "%s", what)
			}
			looks, elsewhere = looks+1, elsewhere || v.Node != write.Node
		}
	}
	switch {
	case late.lists > 0:
		return verdict.violated(CauseStale, "a change reached the remaining nodes late, in %s of %d",
			words.Counted(late.lists, "list"), looks)
	case looks == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no registration or deregistration stayed unchanged for %s while nodes were down "+
				"or cut off", words.Bound(in.Bounds.Sync))
	case !elsewhere:
		return verdict.undecided(CauseUnobserved, "changes were checked only at the nodes that acknowledged them")
	}
	return verdict.holds("changes appeared in time in all %s from the remaining nodes", words.Counted(looks, "list"))
}

// dueWrite is an acknowledged registration or deregistration, with the period in which lists must show it.
type dueWrite struct {
	action
	due span
}

// dueWrites returns the writes of an instance that certainly stayed in effect for some time, in the order in which they
// become due. A write that got no answer may arrive at any time.
func dueWrites(actions []action, bounds Bounds) []dueWrite {
	var all []dueWrite
	open := 0                             // all[open:] have not been followed by their opposite yet
	effective := map[bool]time.Duration{} // of the writes so far, by whether they remove
	for _, a := range actions {
		if a.Call == model.Heartbeat {
			continue
		}
		removes := a.Call == model.Deregister // in Nacos 1.x even an update registers
		for ; open < len(all) && (all[open].Call == model.Deregister) != removes; open++ {
			all[open].due.To = min(all[open].due.To, a.Invoked)
		}
		if a.Call != model.Update && a.Acknowledged() && effective[!removes] <= a.Invoked {
			due := span{From: a.Returned + bounds.Sync, To: a.Invoked + soonest(bounds.RemovedAfter)}
			all = append(all, dueWrite{a, due})
		}
		if a.Call != model.Update || a.Acknowledged() { // see LateUpdate
			effective[removes] = max(effective[removes], a.Effective())
		}
	}
	slices.SortStableFunc(all, func(a, b dueWrite) int { return cmp.Compare(a.due.From, b.due.From) })
	return all
}

// reduced reports whether two nodes were in the same group throughout a period, which lacked some members and had no
// new or impaired link.
func (g *groups) reduced(one, other string, period span) bool {
	a, knownA := g.numbers[one]
	b, knownB := g.numbers[other]
	if !knownA || !knownB {
		return false
	}
	group := g.epochs[g.at(period.From)].reach[a]
	return group.has(b) && g.always(period, func(e *epoch) bool {
		for node := range group.all() {
			if e.settled[node] != group || e.forwardsTo(node) != group {
				return false
			}
		}
		return group != e.members
	})
}
