package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// planner draws the rest of a case's plan.
type planner struct {
	space Space
	of    Case
	scenarios.Planner
	// preemption holds the case's steps that the Planner does not see.
	preemption scenarios.Plan
}

// planner returns a planner with a swarm of the kinds of faults that suit a case.
func (s Space) planner(c Case, roles []scenarios.Role, random *rand.Rand) *planner {
	d := s.system()
	ports := []int{run.RaftPort, run.MembersPort}
	if !d.Can.SpeakNacos {
		ports = d.Server.Ports
	}
	intensity := scenarios.Strong
	suits := func(kind run.Kind) bool { return s.suits(&c, kind) }
	if c.Allowed != nil {
		intensity, suits, ports = scenarios.Extreme, c.allows, nil
	}
	kinds := scenarios.Swarm(random, suits)
	if c.Fuzz && c.Seed%4 < 2 { // other cases can afford few changes of the members, and judge little during one
		kinds = append(kinds[:min(len(kinds), 2)], scenarios.Swarm(random, func(kind run.Kind) bool {
			return suits(kind) && (kind.Family() == run.MembershipFamily || kind == run.KindWipeDisk)
		})...)
	}
	if !c.isCluster() {
		roles = []scenarios.Role{scenarios.Any}
	}
	preemption, _ := c.Scenario.Plan.SplitPreemption()
	return &planner{s, c, scenarios.Planner{
		Random: random, Intensity: intensity, Kinds: kinds, Roles: roles,
		Nodes: c.Scenario.Cluster.Nodes, Until: c.Until, SlowTimers: c.slow(), Ports: ports, Plan: c.foreground(),
		Bursts: c.slow() && random.IntN(5) < 3, CutsClients: d.Server.Is(system.AnyNode), Stretch: c.Stretch,
		HalfOpenCuts: c.Allowed == nil,
	}, preemption}
}

// suits reports whether a kind of fault suits a case and its system.
func (s Space) suits(c *Case, kind run.Kind) bool {
	design := s.system().Design
	persists := design.Persistent && (c.writes() || c.Fuzz)
	stores := persists || design.Disk
	switch {
	case kind == run.KindBitRot:
		return false // a node may silently lose its last record, or never start again
	case !c.isCluster() && needsPeers(kind):
		return false
	case kind.Has(run.DelaysPackets) && c.Scenario.Harsh && len(c.Scenario.Cluster.Settings) > 0:
		return false // with a trial's smallest sizes, a message for each client would take longer than the bounds allow
	case kind.Family() == run.MembershipFamily && c.Standing != nil && !c.Single:
		return false // the standing fault would be left out
	case kind.Family() == run.ClockFamily && c.logsIn():
		return false // tokens expire by the wall clock
	case kind.Family() == run.ClockFamily && c.reliesOnMarkers():
		return false // so do markers
	case kind.Family() == run.DiskFamily && kind.MayCauseExit() && !s.has(diskErrors):
		return false
	case kind == run.KindWipeDisk && s.otherNode:
		return false // Raft itself promises nothing; muster's node votes again only as a new member
	case kind == run.KindWrongMembers && (s.otherNode || c.provides()),
		kind == run.KindBlindBalancer && (c.provides() || c.Fuzz):
		return false // nodes that disagree on who is responsible promise nothing for ephemeral instances
	}
	ofDisk := kind.Family() == run.DiskFamily || kind.Has(run.DuringWrite|run.ErasesData)
	listed := kind.Needs(run.NeedsMembersFile) || kind == run.KindStaleResolver // it comes with a move
	return (stores || !ofDisk) && (s.has(membersFlag) || !listed)
}

// needsPeers reports whether a kind of fault is drawn only between nodes.
func needsPeers(kind run.Kind) bool {
	return classOf(kind) == "cut" || kind.Has(run.DelaysPackets|run.ResetsConnections)
}

// finish completes the plan starting at from, and returns the case. It has a spare node only if the plan starts one.
func (p *planner) finish(from time.Duration) Case {
	c := p.of
	if c.Single {
		p.injectSingle(from)
		from = c.Until
	}
	plan := p.space.spare(&c, c.withStanding(c.withBackground(p.Finish(from))))
	c.Scenario.Plan, c.Scenario.Cluster.Spares = plan.With(p.preemption), 0
	if run.AnyHas(c.Scenario.Plan.Kinds(), run.StartsSpares) {
		c.Scenario.Cluster.Spares = 1
	}
	return c
}

// branch completes the plan starting at from. It returns the case as a branch that leaves its parent just after a time,
// or false if the two cannot share their beginning.
func (p *planner) branch(parent Case, leaves, from time.Duration) (branch, bool) {
	c := p.finish(from)
	if c.Trial {
		c.allowAnyFaults()
	}
	return branch{c, leaves + 1}, scenarios.SameBeginning(parent.Scenario, c.Scenario) && c.validate() == nil
}

// classOf is like scenarios.ClassOf, but also counts bridges and rings as cuts. No swarm selects them.
func classOf(kind run.Kind) string {
	if kind == run.KindBridge || kind == run.KindMajorityRing {
		return "cut"
	}
	return scenarios.ClassOf(kind)
}
