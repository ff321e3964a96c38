package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/seeded"
	"muster/scenarios"
)

// singleFault gives a case one long fault in place of many. Each change of the cluster restarts its time to recover, so
// under many faults it owes little, and what it does after a takeover goes unjudged.
func singleFault(c *Case, random *rand.Rand) {
	c.Single = true
	c.endFaultsAfter(seconds(random, 30, 90))
}

// injectSingle adds the fault of such a case, not before from, unless the plan has one. The cluster works first, so
// that it has something to lose.
func (p *planner) injectSingle(from time.Duration) {
	if slices.ContainsFunc(p.Plan, func(s scenarios.Step) bool { return !s.Fault.Kind.Ends() }) {
		return
	}
	at := max(from, p.of.from()+time.Duration(2000+p.Random.IntN(10_000))*time.Millisecond)
	role := scenarios.Any
	if len(p.Roles) > 0 {
		role = seeded.Pick(p.Random, p.Roles...)
	}
	if at+time.Second < p.Until && p.Random.IntN(3) == 0 {
		// Nodes start into the fault, so their start takes long, or lacks a peer or a leader.
		role = scenarios.Node(1 + p.Random.IntN(p.Nodes))
		kill := scenarios.At(at, scenarios.Kill(seeded.Pick(p.Random, role, scenarios.Others)))
		at += time.Second
		p.Plan = append(slices.Clip(p.Plan), kill, scenarios.At(at, scenarios.Restart(scenarios.Victims)))
	}
	for _, kind := range p.Kinds {
		if at < p.Until && p.Inject(at, kind, role) {
			return
		}
	}
}
