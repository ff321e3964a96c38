package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
)

// epochBuilder remembers when each link of a cluster last changed, and derives the epochs from that.
type epochBuilder struct {
	*cluster
	Pace
	// elections are the events of nodes that became leader or ceased to be, from the next one on. leader is the last
	// node that became one, or -1. electedAt is when it did, or never once it has stepped down.
	elections []run.NodeEvent
	leader    int
	electedAt time.Duration
	// linkAges is parallel to cluster.links, and startCounts to cluster.states.
	linkAges    []linkAge
	startCounts []int
	// joinedAt holds when each node became a member.
	joinedAt []time.Duration
	// diskFaults holds when each node's disk last had a fault, and datagramFaults when datagrams last did.
	diskFaults     []condition
	datagramFaults condition
	linkFailures   failingLinks
	// strandings holds when each machine of the clients last reached only drained nodes.
	strandings []condition
	// voters are those of the last stable majority. A change of the members needs a majority of them too.
	voters NodeSet
	// proposals are the events in which leaders chose the voters, from the next one on, and proposal is the last one.
	// voterChanges are those that have taken effect.
	proposals    []run.NodeEvent
	proposal     run.NodeEvent
	voterChanges []facts.VoterChange
	// previous is the last epoch.
	previous Epoch
}

// LongAgo is a time before every run, from which all limits have ended.
const LongAgo = -facts.Never / 2

// linkAge is the state of a link since its last change.
type linkAge struct {
	quality   quality
	changedAt time.Duration
	// resets counts the resets of its connections.
	resets int
	// isFromBoot is set if the change was the start of a machine. healedAt is when the link was last healed, or
	// LongAgo.
	isFromBoot bool
	healedAt   time.Duration
	// isOneWay is set if it is cut in one direction only.
	isOneWay bool
	// hasKeptLeader is set if the link was severed while the leader stayed with the majority.
	hasKeptLeader bool
}

// condition tracks when a condition last held.
type condition struct {
	isActive bool
	endedAt  time.Duration
}

// update notes whether the condition holds now, and reports whether it holds or its aftermath lasts.
func (c *condition) update(holds bool, now time.Duration, until func(time.Duration) time.Duration) bool {
	if c.isActive && !holds {
		c.endedAt = now
	}
	c.isActive = holds
	return holds || now < until(c.endedAt)
}

func newEpochBuilder(c *cluster, p Pace, elections, proposals []run.NodeEvent) *epochBuilder {
	b := &epochBuilder{
		cluster: c, Pace: p, elections: elections, leader: -1, linkAges: make([]linkAge, len(c.links)),
		startCounts: make([]int, c.machineCount), diskFaults: make([]condition, len(c.nodes)),
		datagramFaults: condition{endedAt: LongAgo}, voters: c.members, joinedAt: make([]time.Duration, len(c.nodes)),
		previous: Epoch{NodeStates: NodeStates{Members: c.members}}, proposals: proposals,
		linkFailures: failingLinks{condition: condition{endedAt: LongAgo}},
	}
	for x := range c.machineCount {
		for y := x; y < c.machineCount; y++ {
			*b.age(x, y) = linkAge{quality: c.quality(x, y), changedAt: LongAgo, healedAt: LongAgo}
		}
	}
	for node := range c.nodes {
		b.diskFaults[node].endedAt = LongAgo
		b.joinedAt[node] = LongAgo
	}
	b.strandings = slices.Repeat([]condition{{endedAt: LongAgo}}, c.machineCount-len(c.nodes))
	b.previous.closedByDrain = make([]NodeSet, len(b.strandings))
	return b
}

func (b *epochBuilder) age(x, y int) *linkAge { return &b.linkAges[min(x, y)*b.machineCount+max(x, y)] }

// convergedAt returns when the time to recover from a change is over.
func (b *epochBuilder) convergedAt(change time.Duration) time.Duration {
	return b.Latest(change, b.bounds.Converge)
}

// epochAt returns the epoch that begins now. The cluster must be in its state of that time.
func (b *epochBuilder) epochAt(now time.Duration) Epoch {
	for ; len(b.elections) > 0 && b.elections[0].T <= now; b.elections = b.elections[1:] {
		b.leader = -1
		b.electedAt = facts.Never
		event := b.elections[0]
		if node := b.number(event.Machine); node < len(b.nodes) {
			b.leader = node
			if history.Leads(event) {
				b.electedAt = event.T
			}
		}
	}
	nodes := len(b.nodes)
	e := Epoch{
		From:        now,
		NodeStates:  NodeStates{Members: b.members, Sources: make([]NodeSet, nodes)},
		PeerLinks:   newPeerLinks(nodes),
		ClientLinks: newClientLinks(b.machineCount - nodes),
		Consensus:   Consensus{horizons: make([]time.Duration, nodes)},
	}
	e.hasDatagramFault = b.datagramFaults.update(b.datagramFaultCount > 0, now, b.convergedAt)
	for node := range e.Members.Minus(b.previous.Members).All() {
		b.joinedAt[node] = now
	}
	b.noteChanges(&e)
	b.findLinks(&e)
	b.findDrains(&e)
	b.findVoters(&e)
	b.findGroups(&e)
	b.previous = e
	return e
}

// noteChanges restarts the age of each link that has changed. A reset or a restart at either end is a change.
func (b *epochBuilder) noteChanges(e *Epoch) {
	woke := make([]bool, b.machineCount)
	booted := make([]bool, b.machineCount)
	startedFresh := func(x int) bool { return booted[x] && !b.states[x].isBackFromOutage }
	for x, m := range b.states {
		booted[x] = m.starts != b.startCounts[x]
		resumed := b.age(x, x).quality == severed && b.quality(x, x) != severed
		woke[x] = booted[x] || resumed
		if x < len(b.nodes) {
			e.StartedNodes.Set(x, booted[x] && !m.isStopped)
			e.returnedNodes.Set(x, e.StartedNodes.Has(x) && m.isBackFromOutage)
			e.ResetNodes.Set(x, booted[x] || m.isStopped)
		}
		b.startCounts[x] = m.starts
	}
	for x := range b.machineCount {
		for y := x; y < b.machineCount; y++ {
			age := b.age(x, y)
			now := linkAge{
				quality: b.quality(x, y), changedAt: e.From, resets: b.link(x, y).resets, healedAt: age.healedAt,
				isOneWay:   b.isCutOneWay(x, y),
				isFromBoot: startedFresh(x) || startedFresh(y),
			}
			if age.quality > good && !now.isFromBoot {
				now.healedAt = e.From
			}
			broke := now.resets != age.resets || woke[x] || woke[y]
			if x < len(b.nodes) && y >= len(b.nodes) {
				e.DroppedNodes[y-len(b.nodes)].Set(x, broke)
			}
			wasReset := now.quality != severed && broke
			beganToLeak := now.isOneWay && !age.isOneWay && !now.isFromBoot
			if now.quality != age.quality || wasReset || beganToLeak {
				*age = now
			}
			age.resets = now.resets
			age.isOneWay = now.isOneWay
		}
	}
}

// findLinks sets what each node and each machine of the clients reaches.
func (b *epochBuilder) findLinks(e *Epoch) {
	lasted := func(x, y int, length time.Duration) bool { return b.Latest(b.age(x, y).changedAt, length) <= e.From }
	for node := range b.nodes {
		e.RunningNodes.Set(node, b.age(node, node).quality != severed)
		e.abandonedNodes.Set(node, !e.RunningNodes.Has(node) && lasted(node, node, b.detectionTime(node)))
		e.GoneNodes.Set(node, b.states[node].isStopped && e.abandonedNodes.Has(node))
		for peer := range b.nodes {
			age := b.age(node, peer)
			q := age.quality
			e.PossiblePeers[node].Set(peer, q != severed)
			e.CertainPeers[node].Set(peer, q == good)
			e.SettledPeers[node].Set(peer, q == good && lasted(node, peer, b.bounds.Converge))
			recovered := peer == node || b.Latest(age.healedAt, b.bounds.Converge) <= e.From
			e.RecoveredPeers[node].Set(peer, q == good && recovered)
			peerStartedLast := q == good && age.isFromBoot && age.changedAt == b.age(peer, peer).changedAt &&
				b.age(peer, peer).isFromBoot
			e.PromptPeers[node].Set(peer, e.SettledPeers[node].Has(peer) || peerStartedLast)
		}
		for home := range e.ReachedNodes {
			age := b.age(node, len(b.nodes)+home)
			e.PossibleNodes[home].Set(node, age.quality != severed)
			e.ReachedNodes[home].Set(node, age.quality == good)
			e.ServingNodes[home].Set(node, age.quality == good && lasted(node, len(b.nodes)+home, b.bounds.Converge))
			e.ConnectedNodes[home].Set(node, b.connectionQuality(node, len(b.nodes)+home) == good)
		}
	}
}

// findDrains sets what the load balancer keeps from each machine of the clients.
func (b *epochBuilder) findDrains(e *Epoch) {
	e.drainedNodes = b.drainedNodes
	for home, reached := range e.ReachedNodes {
		onlyDrained := !reached.Empty() && e.drainedNodes.Contains(reached)
		e.isStranded[home] = b.strandings[home].update(onlyDrained, e.From, b.convergedAt)
		unbroken := e.ConnectedNodes[home].Minus(e.DroppedNodes[home])
		e.closedByDrain[home] = b.previous.closedByDrain[home].Union(e.drainedNodes.Minus(unbroken))
		if !e.isStranded[home] {
			e.closedByDrain[home] = e.closedByDrain[home].Intersection(e.drainedNodes)
		}
	}
}

// detectionTime returns the time in which the others must notice that they have lost a node. They are notified of a
// member's removal.
func (b *epochBuilder) detectionTime(node int) time.Duration {
	if b.members.Has(node) {
		return b.bounds.Detect
	}
	return min(b.bounds.Detect, b.bounds.Converge)
}

// findGroups sets which nodes are quiet, stable and in the majority.
func (b *epochBuilder) findGroups(e *Epoch) {
	for node := range b.nodes {
		e.FaultyDisks.Set(node, b.diskFaults[node].update(b.states[node].diskFaults > 0, e.From, b.convergedAt))
		e.Electable.Set(node, e.IsMajority(e.PossiblePeers[node]))
	}
	grouped := e.groupedNodes()
	for node := range grouped.Intersection(e.Electable).All() {
		e.Quorum = e.PossiblePeers[node]
	}
	led := b.leader >= 0 && b.Latest(b.electedAt, b.bounds.Elect) <= e.From
	if b.leader >= 0 && !led && b.mayDepose(e.From, b.bounds) {
		e.Quorum = NodeSet{}
	}
	elected := b.findQuiet(e)
	for node := range grouped.All() {
		e.StableNodes.Set(node, e.quietNodes.Contains(e.PossiblePeers[node]))
	}
	b.findPartial(e)
	b.findMajority(e, elected, led)
	e.IsCalm = e.HasStableMajority() && e.RunningNodes == e.Majority && !e.hasDatagramFault &&
		e.RunningNodes.Union(e.abandonedNodes).Size() == len(b.nodes)
}

// findQuiet sets the quiet nodes. It returns the nodes that have had time for an election, or have needed none.
func (b *epochBuilder) findQuiet(e *Epoch) (elected NodeSet) {
	leaderStayed := b.leader >= 0 && e.Quorum.Has(b.leader) && b.previous.Majority.Contains(e.Quorum)
	for node := range e.RunningNodes.All() {
		quiet := e.SettledPeers[node] == e.PossiblePeers[node]
		ready := quiet
		for peer := range b.nodes {
			age := b.age(node, peer)
			if age.quality != severed {
				continue
			}
			if age.changedAt == e.From && leaderStayed {
				age.hasKeptLeader = true
			}
			since := age.changedAt
			if b.members.Has(peer) { // a node that starts, or gains a member, has to notice whom it cannot reach
				since = max(since, b.age(node, node).changedAt, b.joinedAt[peer])
			}
			quiet = quiet && b.Latest(since, b.detectionTime(peer)) <= e.From
			hasLeader := age.hasKeptLeader || b.Latest(age.changedAt, b.bounds.Elect) <= e.From
			ready = ready && hasLeader
		}
		e.quietNodes.Set(node, quiet)
		elected.Set(node, ready)
	}
	return elected
}

// findMajority sets the majority. led is set if the leader has been in office for Bounds.Elect.
func (b *epochBuilder) findMajority(e *Epoch, elected NodeSet, led bool) {
	whole := e.StableNodes == e.Members && e.Quorum == e.Members // the sides of a lasting cut are stable, too
	if whole && b.lastCommitAt > b.reconfiguredAt+b.bounds.Sync {
		b.voters = e.Voters() // they have committed a write, so the change has succeeded
	}
	votes := e.Quorum.Intersection(b.voters)
	if !whole {
		votes = votes.Minus(b.newcomers)
	}
	// A leader commits without a follower whose disk is bad. Its own disk holds up all nodes, until it is replaced.
	working := e.Quorum.Minus(e.FaultyDisks)
	hasWorkingLeader := led && working.Has(b.leader) && e.IsMajority(working)
	commits := working == e.Quorum || hasWorkingLeader
	if elected.Contains(e.Quorum) && commits && 2*votes.Intersection(working).Size() > b.voters.Size() {
		e.Majority = working
	}
	if e.Quorum.Empty() && b.leader >= 0 {
		// Raft needs only the leader's links. A bad link or a bridge elsewhere takes nothing from its followers.
		followers := e.SettledPeers[b.leader].Minus(e.FaultyDisks)
		if followers.Has(b.leader) && 2*followers.Intersection(b.voters).Minus(b.newcomers).Size() > b.voters.Size() &&
			e.IsMajority(followers) {
			e.Majority = followers
		}
		if !led {
			e.Majority = b.keptFollowers(e.Majority, e.From)
		}
	}
	if !e.Majority.Empty() && e.StableNodes.Contains(e.Majority) {
		b.voters = e.Voters()
		b.newcomers = b.newcomers.Minus(e.Majority)
	}
}
