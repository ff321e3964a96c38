package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/history"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// A drawn plan changes the members at most once, because a second change could destroy the majority. A runbook makes
// several changes as an operator would: it keeps a majority running for each, and lets the cluster settle after it.

// runbookCase is the Case.Special of a runbook.
const runbookCase = "runbook"

const (
	// runbookSteps is the number of changes in a runbook.
	runbookSteps = 3
	// downBefore is how long before a change another member may be stopped. Its peers then consider it DOWN.
	downBefore = 14 * time.Second
)

// runbook is a plan in progress, with the members that it leaves.
type runbook struct {
	random *rand.Rand
	plan   scenarios.Plan
	// members are node numbers, and last is the highest that has been used.
	members []int
	last    int
	// wipes is set if a node may lose its disk.
	wipes bool
}

// drawRunbook returns a case whose faults are a runbook. One member then dies, which shows who really votes.
func (s Space) drawRunbook(random *rand.Rand) (Case, bool) {
	if !s.has(membersFlag) {
		return Case{}, false
	}
	nodes := seeded.Pick(random, 3, 3, 3, 5)
	r := runbook{random: random, last: nodes, wipes: !s.otherNode}
	for number := range nodes {
		r.members = append(r.members, number+1)
	}
	at := faultsFrom + seconds(random, 2, 6)
	for range runbookSteps {
		at = r.step(at) + history.DefaultBounds().Detect + time.Second
	}
	victim := scenarios.Kill(scenarios.Node(seeded.Pick(random, r.members...)))
	c, valid := s.drawFrom(light, random, func(c *Case) {
		c.Until, c.Standing, c.Scenario.Cluster.Nodes = at, &victim, nodes
		c.load().Stop = c.settled() + judgedFor
	})
	c.load().ObserveInterval = rareObservations
	c.Background = nil
	c.Scenario.Cluster.Spares = r.last - nodes
	if random.IntN(2) == 0 { // a new file of members then seems older than the last
		r.plan = r.plan.With(scenarios.Plan{
			scenarios.At(faultsFrom, scenarios.ClockJump(scenarios.Others, -time.Hour)),
			scenarios.At(at, scenarios.ClockReset(scenarios.Others)),
		})
	}
	c.Scenario.Plan = append(r.plan, scenarios.At(at, victim))
	return c, valid
}

// step adds one change, and returns the time at which it is complete.
func (r *runbook) step(at time.Duration) time.Duration {
	r.random.Shuffle(len(r.members), func(i, j int) { r.members[i], r.members[j] = r.members[j], r.members[i] })
	size := len(r.members)
	kinds := []run.Kind{run.KindReplaceNode, run.KindUnlistNode}
	if size < 5 {
		kinds = append(kinds, run.KindAddNode)
	}
	if size > 3 {
		kinds = append(kinds, run.KindRemoveNode, run.KindRemoveNode)
	}
	if r.wipes {
		kinds = append(kinds, run.KindWipeDisk)
	}
	kind, bystander := seeded.Pick(r.random, kinds...), scenarios.Node(r.members[size-1])
	if kind != run.KindAddNode && size < 5 || r.random.IntN(3) == 0 {
		return r.change(at, kind, size == 5)
	}
	r.add(at, scenarios.Kill(bystander))
	at = r.change(at+downBefore, kind, false) + seconds(r.random, 4, 12)
	if kind == run.KindAddNode && r.random.IntN(4) > 0 { // it returns to a leader that it may never have heard of
		for _, number := range r.members[:len(r.members)-1] {
			if node := scenarios.Node(number); node != bystander {
				r.add(at, scenarios.Kill(node))
				r.add(at+time.Second, scenarios.Restart(node))
				at += 3 * time.Second
			}
		}
	}
	r.add(at, scenarios.Restart(bystander))
	return at
}

// change applies a kind of change to the first member, or adds one. With two, it may remove two members at once.
func (r *runbook) change(at time.Duration, kind run.Kind, two bool) time.Duration {
	node := scenarios.Node(r.members[0])
	switch kind {
	case run.KindAddNode:
		r.add(at, scenarios.AddNode(r.join()))
	case run.KindReplaceNode:
		r.members = r.members[1:]
		r.add(at, scenarios.ReplaceNode(node, r.join()))
	case run.KindRemoveNode:
		r.members = r.members[1:]
		r.add(at, scenarios.RemoveNode(node))
		if two {
			return r.change(at, kind, false)
		}
	case run.KindUnlistNode:
		r.add(at, scenarios.UnlistNode(node))
		at += seconds(r.random, 4, 8)
		r.add(at, scenarios.RelistNode(node))
	default:
		r.add(at, scenarios.Fault{Kind: kind, On: scenarios.Side(node)})
		at += time.Second
		r.add(at, scenarios.Restart(node))
	}
	return at
}

// join makes the next spare a member.
func (r *runbook) join() scenarios.Role {
	r.last++
	r.members = append(slices.Clip(r.members), r.last)
	return scenarios.Node(r.last)
}

func (r *runbook) add(at time.Duration, f scenarios.Fault) {
	r.plan = append(r.plan, scenarios.At(at, f))
}

// light has a few slow clients of both kinds, for a case that lasts for minutes. It keeps the case's frame.
var light = mix{1, map[string]int{
	"long faults": 0, "single fault": 0, "more nodes": 0, "standing fault": 0, "long aftermath": 0, "logins": 0,
	"providers": 100, "writers": 100, "low rate": 100, "watchers": 30, "snapshots": 50,
	"shared services": 0, "rivals": 0, "sparse writes": 0, "maintenance": 0, "administration": 0, "ballast": 0,
	"visitors": 0, "silences": 20, "early stop": 0,
}}
