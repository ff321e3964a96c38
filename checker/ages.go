package checker

import (
	"time"

	"muster/model/run"
)

// ages remembers when each link of a cluster last changed, and derives the epochs from that.
type ages struct {
	*cluster
	pace
	// elections are the events of nodes that became leader or ceased to be, from the next one on. leader is the last
	// node that became one, or -1. elected is when it did, or never once it has stepped down.
	elections []run.NodeEvent
	leader    int
	elected   time.Duration
	// seen is parallel to cluster.links, and starts to cluster.states.
	seen   []linkAge
	starts []int
	// joined holds when each node became a member.
	joined []time.Duration
	// diskFaulty holds when each node's disk last had a fault, and scrambledAt when datagrams last did.
	diskFaulty  []lastTime
	scrambledAt lastTime
	// voters are the members as of the last stable majority. A change of the members needs a majority of them too.
	voters nodeSet
	// previous is the last epoch.
	previous epoch
}

// longAgo is a time before every run, from which all limits have ended.
const longAgo = -never / 2

// linkAge is the state of a link since its last change.
type linkAge struct {
	quality quality
	since   time.Duration
	// resets counts the resets of its connections.
	resets int
	// booted is set if the change was the start of a machine. healed is when the link was last healed, or longAgo.
	booted bool
	healed time.Duration
	// leaks is set if it is cut in one direction only.
	leaks bool
	// leaderStayed is set if the link was severed while the leader stayed with the majority.
	leaderStayed bool
}

// lastTime tracks when a condition last held.
type lastTime struct {
	holds bool
	ended time.Duration
}

// within notes whether the condition holds now, and reports whether it holds or its aftermath lasts.
func (l *lastTime) within(holds bool, now time.Duration, until func(time.Duration) time.Duration) bool {
	if l.holds && !holds {
		l.ended = now
	}
	l.holds = holds
	return holds || now < until(l.ended)
}

func newAges(c *cluster, p pace, elections []run.NodeEvent) *ages {
	a := &ages{
		cluster: c, pace: p, elections: elections, leader: -1, seen: make([]linkAge, len(c.links)),
		starts: make([]int, c.machines), diskFaulty: make([]lastTime, len(c.nodes)),
		scrambledAt: lastTime{ended: longAgo}, voters: c.members, joined: make([]time.Duration, len(c.nodes)),
		previous: epoch{members: c.members},
	}
	for x := range c.machines {
		for y := x; y < c.machines; y++ {
			*a.age(x, y) = linkAge{quality: c.quality(x, y), since: longAgo, healed: longAgo}
		}
	}
	for node := range c.nodes {
		a.diskFaulty[node].ended, a.joined[node] = longAgo, longAgo
	}
	return a
}

func (a *ages) age(x, y int) *linkAge { return &a.seen[min(x, y)*a.machines+max(x, y)] }

// converged returns when the time to recover from a change is over.
func (a *ages) converged(change time.Duration) time.Duration {
	return a.latest(change, a.bounds.Converge)
}

// epochAt returns the epoch that begins now. The cluster must be in its state of that time.
func (a *ages) epochAt(now time.Duration) epoch {
	for ; len(a.elections) > 0 && a.elections[0].T <= now; a.elections = a.elections[1:] {
		a.leader, a.elected = -1, never
		if event, node := a.elections[0], a.number(a.elections[0].Machine); node < len(a.nodes) {
			a.leader = node
			if leads(event) {
				a.elected = event.T
			}
		}
	}
	nodes, homes := len(a.nodes), a.machines-len(a.nodes)
	e := epoch{
		from: now, members: a.members, horizons: make([]time.Duration, nodes),
		reach: make([]nodeSet, nodes), linked: make([]nodeSet, nodes), settled: make([]nodeSet, nodes),
		heard: make([]nodeSet, nodes), prompt: make([]nodeSet, nodes),
		sources: make([]nodeSet, nodes),
		reached: make([]nodeSet, homes), served: make([]nodeSet, homes), dropped: make([]nodeSet, homes),
		connected: make([]nodeSet, homes),
		scrambled: a.scrambledAt.within(a.scrambled > 0, now, a.converged),
	}
	for node := range e.members.minus(a.previous.members).all() {
		a.joined[node] = now
	}
	a.noteChanges(&e)
	a.findLinks(&e)
	a.findGroups(&e)
	a.previous = e
	return e
}

// noteChanges restarts the age of each link that has changed. A reset or a restart at either end is a change.
func (a *ages) noteChanges(e *epoch) {
	woke, booted := make([]bool, a.machines), make([]bool, a.machines)
	startedFresh := func(x int) bool { return booted[x] && !a.states[x].returned }
	for x, m := range a.states {
		booted[x] = m.starts != a.starts[x]
		resumed := a.age(x, x).quality == severed && a.quality(x, x) != severed
		woke[x] = booted[x] || resumed
		if x < len(a.nodes) {
			e.started.set(x, booted[x] && !m.stopped)
			e.returned.set(x, e.started.has(x) && m.returned)
			e.forgetful.set(x, booted[x] || m.stopped)
		}
		a.starts[x] = m.starts
	}
	for x := range a.machines {
		for y := x; y < a.machines; y++ {
			age := a.age(x, y)
			now := linkAge{
				quality: a.quality(x, y), since: e.from, resets: a.link(x, y).resets, healed: age.healed,
				leaks:  a.leaks(x, y),
				booted: startedFresh(x) || startedFresh(y),
			}
			if age.quality > good && !now.booted {
				now.healed = e.from
			}
			broke := now.resets != age.resets || woke[x] || woke[y]
			if x < len(a.nodes) && y >= len(a.nodes) {
				e.dropped[y-len(a.nodes)].set(x, broke)
			}
			wasReset := now.quality != severed && broke
			beganToLeak := now.leaks && !age.leaks && !now.booted
			if now.quality != age.quality || wasReset || beganToLeak {
				*age = now
			}
			age.resets, age.leaks = now.resets, now.leaks
		}
	}
}

// findLinks sets what each node and each machine of the clients reaches.
func (a *ages) findLinks(e *epoch) {
	lasted := func(x, y int, length time.Duration) bool { return a.latest(a.age(x, y).since, length) <= e.from }
	for node := range a.nodes {
		e.running.set(node, a.age(node, node).quality != severed)
		e.abandoned.set(node, !e.running.has(node) && lasted(node, node, a.detection(node)))
		e.gone.set(node, a.states[node].stopped && e.abandoned.has(node))
		for peer := range a.nodes {
			age := a.age(node, peer)
			q := age.quality
			e.reach[node].set(peer, q != severed)
			e.linked[node].set(peer, q == good)
			e.settled[node].set(peer, q == good && lasted(node, peer, a.bounds.Converge))
			recovered := peer == node || a.latest(age.healed, a.bounds.Converge) <= e.from
			e.heard[node].set(peer, q == good && recovered)
			peerStartedLast := q == good && age.booted && age.since == a.age(peer, peer).since &&
				a.age(peer, peer).booted
			e.prompt[node].set(peer, e.settled[node].has(peer) ||
				peerStartedLast)
		}
		for home := range e.reached {
			age := a.age(node, len(a.nodes)+home)
			e.reached[home].set(node, age.quality == good)
			e.served[home].set(node, age.quality == good && lasted(node, len(a.nodes)+home, a.bounds.Converge))
			e.connected[home].set(node, a.established(node, len(a.nodes)+home) == good)
		}
	}
}

// detection returns the time in which the others must notice that they have lost a node. They are notified of a
// member's removal.
func (a *ages) detection(node int) time.Duration {
	if a.members.has(node) {
		return a.bounds.Detect
	}
	return min(a.bounds.Detect, a.bounds.Converge)
}

// findGroups sets which nodes are quiet, stable and in the majority.
func (a *ages) findGroups(e *epoch) {
	for node := range a.nodes {
		e.faulty.set(node, a.diskFaulty[node].within(a.states[node].diskFaults > 0, e.from, a.converged))
	}
	grouped := e.grouped()
	for node := range grouped.all() {
		if 2*e.reach[node].size() > e.members.size() {
			e.quorum = e.reach[node]
		}
	}
	led := a.leader >= 0 && a.latest(a.elected, a.bounds.Elect) <= e.from
	if a.leader >= 0 && !led && a.mayDepose(e.from, a.bounds) {
		e.quorum = nodeSet{}
	}
	elected := a.findQuiet(e)
	for node := range grouped.all() {
		e.stable.set(node, e.quiet.contains(e.reach[node]))
	}
	a.findMajority(e, elected, led)
	e.calm = e.hasStableMajority() && e.running == e.majority && !e.scrambled &&
		e.running.union(e.abandoned).size() == len(a.nodes)
}

// grouped returns the nodes that are in a group: all that they may reach certainly reach each other, and no other node.
func (e *epoch) grouped() (all nodeSet) {
	for node := range e.running.all() {
		group, closed := e.reach[node], true
		for peer := range group.all() {
			closed = closed && e.linked[peer] == group && e.reach[peer] == group
		}
		all.set(node, closed)
	}
	return all
}

// findQuiet sets the quiet nodes. It returns the nodes that have had time for an election, or have needed none.
func (a *ages) findQuiet(e *epoch) (elected nodeSet) {
	leaderStayed := a.leader >= 0 && e.quorum.has(a.leader) && a.previous.majority.contains(e.quorum)
	for node := range e.running.all() {
		quiet := e.settled[node] == e.reach[node]
		ready := quiet
		for peer := range a.nodes {
			age := a.age(node, peer)
			if age.quality != severed {
				continue
			}
			if age.since == e.from && leaderStayed {
				age.leaderStayed = true
			}
			since := age.since
			if a.members.has(peer) { // a node that starts, or gains a member, has to notice whom it cannot reach
				since = max(since, a.age(node, node).since, a.joined[peer])
			}
			quiet = quiet && a.latest(since, a.detection(peer)) <= e.from
			hasLeader := age.leaderStayed || a.latest(age.since, a.bounds.Elect) <= e.from
			ready = ready && hasLeader
		}
		e.quiet.set(node, quiet)
		elected.set(node, ready)
	}
	return elected
}

// findMajority sets the majority. led is set if the leader has been in office for Bounds.Elect.
func (a *ages) findMajority(e *epoch, elected nodeSet, led bool) {
	whole := e.stable == e.members && e.quorum == e.members // the sides of a lasting cut are stable, too
	if whole && a.committed > a.reconfigured+a.bounds.Sync {
		a.voters = e.members // they have committed a write, so the change has succeeded
	}
	votes := e.quorum.intersection(a.voters)
	if !whole {
		votes = votes.minus(a.novices)
	}
	if elected.contains(e.quorum) && e.faulty.intersection(e.quorum).empty() &&
		2*votes.size() > a.voters.size() {
		e.majority = e.quorum
	}
	if e.quorum.empty() && led {
		// Raft needs only the leader's links. A bad link or a bridge elsewhere takes nothing from its followers.
		followers := e.settled[a.leader].minus(e.faulty)
		if followers.has(a.leader) && 2*followers.intersection(a.voters).minus(a.novices).size() > a.voters.size() &&
			2*followers.size() > e.members.size() {
			e.majority = followers
		}
	}
	if !e.majority.empty() && e.stable.contains(e.majority) {
		a.voters, a.novices = e.members, a.novices.minus(e.majority)
	}
}
