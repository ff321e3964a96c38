package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/model/seeded"
	"muster/registries"
	"muster/scenarios"
)

// A fault may do harm that is due only minutes later, or that shows only under the next fault. So a tour is one long
// run of several episodes. Each is judged to its end, and nothing resets the cluster in between:
//
//	faults   |== episode ==|                     |=========== episode ===========|
//	                       |<- bound ->|roll call|       |<- bound ->|roll call  |<- bound ->|roll call
//	load     ####.####...........................####.####........................................

// tourCase is the Case.Special of a tour.
const tourCase = "tour"

// tourMix has few services, so that waiting is cheap. The episodes bring all faults.
var tourMix = planned.with(map[string]int{
	"providers": 100, "writers": 100, "silences": 100, "watchers": 70, "servers": 25, "visitors": 15,
	"gRPC": 20, "mixed protocols": 80, "always full heartbeats": 50, "maintenance": 50, "batches": 10,
	"shared services": 0, "rivals": 0, "sparse writes": 0, "administration": 0, "ballast": 0, "logins": 0,
	"low rate": 0, "long quiet": 0, "leak check": 10, "short markers": 0, "watched markers": 0, "no keepalives": 0,
	"latency": 0, "sync time": 0, "clock jumps": 0, "scrambled datagrams": 0,
})

// drawTour returns a fitted tour, of the episodes that suit its system.
func (s *Search) drawTour(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	d := space.system()
	room := seconds(random, 350, 550)
	if space.isRegistry() { // released servers are expensive even when idle
		slower := max(0, d.Timers.Converge/time.Duration(d.Timers.Stretch())-history.DefaultBounds().Converge)
		room = min(room, seconds(random, 140, 240)+2*slower)
	}
	clients := tourMix
	if d.Design.Preserves { // nothing is promised about its dead instances
		clients = clients.with(map[string]int{"silences": 0})
	}
	c, valid := space.drawFrom(clients, random, func(c *Case) {
		c.endFaultsAfter(room)
		space.maybeOneNode(c, random)
	})
	if !valid {
		return c, false
	}
	c.tuneForTour(random)
	t := tour{
		space: space, of: &c, random: random, bounds: c.Scenario.Bounds.OrDefaults(),
		knowsLeader: slices.Contains(s.planner(c, random).Roles, scenarios.Leader),
	}
	t.drawEpisodes()
	t.callRolls()
	t.addLulls()
	c.Scenario.Plan = t.plan
	return c, len(t.plan) > 0
}

// tuneForTour gives a fitted case a load that is dense outside its lulls, on few instances.
func (c *Case) tuneForTour(random *rand.Rand) {
	load := c.load()
	load.EphemeralServices = 1
	load.EphemeralClients = max(load.EphemeralClients, 6+load.Leaving) // some neither fall silent nor leave
	load.ObserveInterval = c.stretched(rareObservations)
	load.OperationsPerSecond = seeded.Pick(random, 12.0, 20) / c.stretched(time.Second).Seconds()
	load.ReadShare = 0.7
	if load.PersistentClients > 0 {
		load.PersistentServices = 1
		load.PersistentClients = seeded.Pick(random, 9, 15)
		load.RewriteAll = true
	}
	if load.Variety.Maintenance > 0 { // a node that has lost the leadership then gets it again
		load.Variety.Maintenance = 15 * time.Second
	}
}

// tour is a case whose episodes are being drawn.
type tour struct {
	space  Space
	of     *Case
	random *rand.Rand
	bounds history.Bounds
	// knowsLeader is set if a fault can target the leader.
	knowsLeader bool

	// plan holds the steps of the episodes so far.
	plan scenarios.Plan
	// members holds the numbers of the members after those episodes.
	members []int
	// deaths counts the clients that die in them.
	deaths int
	// hasEarlyDeaths is set once clients have died whose instances expire before an episode.
	hasEarlyDeaths bool
}

// drawEpisodes fills the case's period of faults with episodes.
func (t *tour) drawEpisodes() {
	c := t.of
	for number := range c.Scenario.Cluster.Nodes {
		t.members = append(t.members, number+1)
	}
	// Many triggers silence or stop a node. Few change the members or refuse connections, so these count thrice.
	rare := []scenarios.Trigger{scenarios.EachUnlisted, scenarios.NodeReplaced, scenarios.NodeRejected}
	triggers := slices.Concat(scenarios.Triggers(), rare, rare)
	at := c.from() + c.stretched(5*time.Second)
	for _, i := range t.random.Perm(len(triggers)) {
		at += time.Duration(t.random.IntN(3000)) * time.Millisecond // the phase of the nodes' timers
		e, possible := t.drawEpisode(triggers[i], c.Until-at)
		if !possible {
			continue
		}
		plan := t.planOf(e, at)
		stopsNodes := slices.ContainsFunc(plan, endsProcess)
		next := endOfPlan(plan) + t.recovery() + t.rollCallLength(stopsNodes || t.random.IntN(4) == 0)
		isLast := next+t.recovery() > c.Until
		if isLast { // the case's own roll call follows Until
			plan = t.planOf(e, at+c.Until-endOfPlan(plan))
		}
		t.add(e, plan)
		if isLast {
			return
		}
		at = next
	}
}

// drawEpisode returns an episode with a trigger that takes at most some time. It reports whether that suits the case.
func (t *tour) drawEpisode(trigger scenarios.Trigger, room time.Duration) (scenarios.Episode, bool) {
	e := scenarios.Episode{Trigger: trigger, Members: slices.Clone(t.members)}
	t.random.Shuffle(len(e.Members), func(i, j int) { e.Members[i], e.Members[j] = e.Members[j], e.Members[i] })
	if !t.suits(e) {
		return e, false
	}
	alone := e.Plan(0)
	changesMembers := slices.ContainsFunc(alone, mayChangeMembers)
	restarts := alone[len(alone)-1].Fault.Kind == run.KindRestart && endOfPlan(alone) > 0
	setUps := append(scenarios.SetUps(), "", "", "", "")
	if restarts { // a start has the most goroutines that depend on each other
		setUps = append(setUps, slices.Repeat([]scenarios.SetUp{scenarios.Preempted}, 6)...)
	}
	if e.SetUp = seeded.Pick(t.random, setUps...); changesMembers || !t.suits(e) {
		e.SetUp = ""
	}
	// The lengths outlast an election, the suspicion of a peer, a roll call, an expiry, and any backoff.
	brief := t.bounds.Sync
	medium := t.recovery() * 2 / 3
	minutes := t.of.stretched(seconds(t.random, 130, 220))
	ladder := []time.Duration{
		brief, medium, t.recovery() + t.rollCallLength(false), t.recovery() + t.rollCallLength(true), minutes,
	}
	if alone[0].Fault.Rejects { // each dial fails at once, so a backoff reaches its limit
		ladder = append(ladder, minutes, minutes)
	}
	switch e.SetUp {
	case "":
	case scenarios.ClockDrifting:
		e.Lead = min(seeded.Pick(t.random, ladder[2:]...), room/2)
	case scenarios.LaggingNode, scenarios.AbsentNode:
		e.Lead = seeded.Pick(t.random, brief, medium)
	default:
		e.Lead = brief
	}
	switch {
	case trigger == scenarios.EachUnlisted: // a change must be complete before the next one
		e.Lasts = time.Duration(len(e.Members)) * t.recovery() * 4 / 3
	case restarts || changesMembers || e.SetUp == scenarios.Preempted:
		e.Lasts = medium
	default:
		e.Lasts = min(seeded.Pick(t.random, ladder...), room-max(e.Lead, e.MinLead()))
	}
	e.Lead = e.Lead.Truncate(time.Millisecond)
	e.Lasts = e.Lasts.Truncate(time.Millisecond)
	return e, e.Lasts >= brief && endOfPlan(e.Plan(0)) <= room
}

// suits reports whether the system can have all faults of an episode, and the case still judges what it expects.
func (t *tour) suits(e scenarios.Episode) bool {
	d, c := t.space.system(), t.of
	isolatesOne := e.SetUp == scenarios.LaggingNode || e.SetUp == scenarios.AbsentNode
	needsPeer := isolatesOne || e.Trigger == scenarios.LinkCut || e.Trigger == scenarios.OneWayCut
	if needsPeer && !c.isCluster() {
		return false
	}
	return !slices.ContainsFunc(e.Plan(0), func(step scenarios.Step) bool {
		switch kind := step.Fault.Kind; {
		case kind.Ends():
			return false
		case kind == run.KindPreempt:
			return t.space.Preempting == scenarios.PreemptNone
		case kind.Family() == run.ClockFamily && d.HasWeakness(verdict.WallClock):
			return true // one wrong clock would void the promises of the whole tour
		case kind.Cuts() && kind != run.KindIsolate && d.Avoids(registries.CutOffLeadersInTours):
			return true // planOf can move only an isolation to a follower
		case c.load().WatchWait > 0 && silencesConnections(step):
			return true // it would void the promise of pushes
		default:
			return !t.space.suits(c, kind)
		}
	})
}

// planOf returns the steps of an episode that begins at a time.
func (t *tour) planOf(e scenarios.Episode, from time.Duration) scenarios.Plan {
	plan := e.Plan(from)
	for i := range plan {
		fault := &plan[i].Fault
		isSpared := fault.Kind == run.KindIsolate && t.space.system().Avoids(registries.CutOffLeadersInTours)
		if isSpared {
			fault.On = scenarios.Side(scenarios.Follower)
		}
		if !t.knowsLeader && slices.Contains(fault.On, scenarios.Leader) {
			fault.On = scenarios.Side(scenarios.Node(e.Members[0]))
		}
		// After a set-up, no node may lead, and some may have exited.
		mayLackTarget := isSpared || targetsLeader(*fault) || e.SetUp == scenarios.FailingDisks
		fault.Optional = mayLackTarget && !fault.Kind.Ends()
	}
	return plan
}

// add appends an episode's steps. If it ends a node's process, clients die at that moment. Before the first such
// episode that leaves the time, others die so early that their instances have just expired. A start may revive those.
func (t *tour) add(e scenarios.Episode, plan scenarios.Plan) {
	c := t.of
	t.plan = append(t.plan, plan...)
	if i := slices.IndexFunc(plan, endsProcess); i >= 0 && c.fallsSilent() {
		t.addDeaths(plan[i].At)
		if early := plan[i].At - t.overdueAfter(); early > c.from() && !t.hasEarlyDeaths {
			t.addDeaths(early)
			t.hasEarlyDeaths = true
		}
	}
	if e.Trigger == scenarios.NodeReplaced {
		t.members[slices.Index(t.members, e.Members[0])] = slices.Max(t.members) + 1
		c.Scenario.Cluster.Spares++
	}
	c.Runbook = c.Runbook || slices.ContainsFunc(plan, mayChangeMembers)
}

// addDeaths adds clients that die at a time. They are spread over the nodes and protocols by their numbers, so each
// node probably has some of each protocol.
func (t *tour) addDeaths(at time.Duration) {
	// The first clients have the silences of the usages, and the last ones leave.
	const firstVictim = 4
	load := t.of.load()
	victims := t.of.Scenario.Cluster.Nodes
	if load.Mixed() {
		victims *= 2
	}
	for range victims {
		load.Silences = append(load.Silences, model.Silence{Client: firstVictim + t.deaths, From: at})
		load.EphemeralClients++
		t.deaths++
	}
}

// overdueAfter returns how long after its client's death an instance must be gone from all lists.
func (t *tour) overdueAfter() time.Duration {
	return t.bounds.RemovedAfter + t.bounds.ExpirySlack + t.bounds.Sync
}

// endsProcess reports whether a step stops a node, for a while or for good.
func endsProcess(s scenarios.Step) bool { return needsBoot(s) || s.Fault.Kind == run.KindReplaceNode }

// endOfPlan returns when the last step of a plan has taken effect.
func endOfPlan(plan scenarios.Plan) time.Duration {
	last := plan[len(plan)-1]
	return last.At + last.Within
}

// recovery returns how long after any step a roll call may begin.
func (t *tour) recovery() time.Duration {
	return max(t.bounds.Converge, t.bounds.Detect, t.bounds.Elect) + rollCallMargin
}

// rollCallLength returns how long a roll call takes, with or without an expiry.
func (t *tour) rollCallLength(expiry bool) time.Duration {
	s := t.of.Scenario
	s.Lasts = 0
	if !expiry {
		s.Expect = s.Expect.Without(verdict.Expiry)
	}
	return s.WithRollCall(0, 0).Lasts
}

// callRolls gives the case a roll call after each step that leaves time for one, and its usual one at the end.
func (t *tour) callRolls() {
	c := t.of
	c.callRoll()
	s := c.Scenario
	s.Load.RollCalls = nil
	for i := 1; i < len(t.plan); i++ {
		s = s.WithRollCall(endOfPlan(t.plan[:i])+t.recovery(), t.plan[i].At)
	}
	c.load().RollCalls = append(s.Load.RollCalls, c.load().RollCalls...)
}

// addLulls makes the load light except around the faults and restarts. After a heal it is light too, because a write
// may repair what the heal has left wrong.
func (t *tour) addLulls() {
	const lead = time.Second
	c := t.of
	failover := t.bounds.Sync + 2*fit.DeadlinesOf(t.space.system(), c.Scenario).Election
	busy := []facts.Span{{To: c.from() + lead}}
	for _, step := range t.plan {
		kind := step.Fault.Kind
		if kind == run.KindRestart || !kind.Ends() && !mayChangeMembers(step) {
			busy = append(busy, facts.Span{From: step.At - lead, To: step.At + step.Within + failover})
		}
	}
	for _, idle := range (facts.Span{To: c.Scenario.Lasts}).Without(facts.Joined(busy)) {
		c.load().Lulls = append(c.load().Lulls, model.Lull{From: idle.From, For: idle.Length()})
	}
}

// splitTour returns until when a variation of a tour may have other faults after a time, and the tour's steps after
// that. The variation thus changes one episode, and the later ones judge what it has left behind.
func (c *Case) splitTour(at time.Duration) (until time.Duration, later scenarios.Plan) {
	const shortest = 3 * time.Second
	plan := c.foreground()
	until = min(at+shortest, c.Until)
	for i, step := range plan {
		if step.At > until+shortest && len(plan[:i].InForce()) == 0 {
			return until, plan[i:]
		}
		until = max(until, step.At+step.Within)
	}
	return until, nil
}
