package reach

import (
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/model/run"
)

// ages remembers when each link of a cluster last changed, and derives the epochs from that.
type ages struct {
	*cluster
	Pace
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
	trouble     linkTrouble
	// strandedAt holds when each machine of the clients last reached only drained nodes.
	strandedAt []lastTime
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
	quality quality
	since   time.Duration
	// resets counts the resets of its connections.
	resets int
	// booted is set if the change was the start of a machine. healed is when the link was last healed, or LongAgo.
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

func newAges(c *cluster, p Pace, elections, proposals []run.NodeEvent) *ages {
	a := &ages{
		cluster: c, Pace: p, elections: elections, leader: -1, seen: make([]linkAge, len(c.links)),
		starts: make([]int, c.machines), diskFaulty: make([]lastTime, len(c.nodes)),
		scrambledAt: lastTime{ended: LongAgo}, voters: c.members, joined: make([]time.Duration, len(c.nodes)),
		previous: Epoch{Members: c.members}, proposals: proposals,
		trouble: linkTrouble{lastTime: lastTime{ended: LongAgo}},
	}
	for x := range c.machines {
		for y := x; y < c.machines; y++ {
			*a.age(x, y) = linkAge{quality: c.quality(x, y), since: LongAgo, healed: LongAgo}
		}
	}
	for node := range c.nodes {
		a.diskFaulty[node].ended, a.joined[node] = LongAgo, LongAgo
	}
	a.strandedAt = slices.Repeat([]lastTime{{ended: LongAgo}}, c.machines-len(c.nodes))
	a.previous.closed = make([]NodeSet, len(a.strandedAt))
	return a
}

func (a *ages) age(x, y int) *linkAge { return &a.seen[min(x, y)*a.machines+max(x, y)] }

// converged returns when the time to recover from a change is over.
func (a *ages) converged(change time.Duration) time.Duration {
	return a.Latest(change, a.bounds.Converge)
}

// epochAt returns the epoch that begins now. The cluster must be in its state of that time.
func (a *ages) epochAt(now time.Duration) Epoch {
	for ; len(a.elections) > 0 && a.elections[0].T <= now; a.elections = a.elections[1:] {
		a.leader, a.elected = -1, facts.Never
		if event, node := a.elections[0], a.number(a.elections[0].Machine); node < len(a.nodes) {
			a.leader = node
			if history.Leads(event) {
				a.elected = event.T
			}
		}
	}
	nodes, homes := len(a.nodes), a.machines-len(a.nodes)
	e := Epoch{
		From: now, Members: a.members, horizons: make([]time.Duration, nodes),
		Reach: make([]NodeSet, nodes), Linked: make([]NodeSet, nodes), Settled: make([]NodeSet, nodes),
		Heard: make([]NodeSet, nodes), Prompt: make([]NodeSet, nodes),
		Sources: make([]NodeSet, nodes),
		Reached: make([]NodeSet, homes), Served: make([]NodeSet, homes), Dropped: make([]NodeSet, homes),
		Connected: make([]NodeSet, homes),
		scrambled: a.scrambledAt.within(a.scrambled > 0, now, a.converged),
	}
	for node := range e.Members.Minus(a.previous.Members).All() {
		a.joined[node] = now
	}
	a.noteChanges(&e)
	a.findLinks(&e)
	a.findDrains(&e)
	a.findVoters(&e)
	a.findGroups(&e)
	a.previous = e
	return e
}

// noteChanges restarts the age of each link that has changed. A reset or a restart at either end is a change.
func (a *ages) noteChanges(e *Epoch) {
	woke, booted := make([]bool, a.machines), make([]bool, a.machines)
	startedFresh := func(x int) bool { return booted[x] && !a.states[x].returned }
	for x, m := range a.states {
		booted[x] = m.starts != a.starts[x]
		resumed := a.age(x, x).quality == severed && a.quality(x, x) != severed
		woke[x] = booted[x] || resumed
		if x < len(a.nodes) {
			e.Started.Set(x, booted[x] && !m.stopped)
			e.returned.Set(x, e.Started.Has(x) && m.returned)
			e.Forgetful.Set(x, booted[x] || m.stopped)
		}
		a.starts[x] = m.starts
	}
	for x := range a.machines {
		for y := x; y < a.machines; y++ {
			age := a.age(x, y)
			now := linkAge{
				quality: a.quality(x, y), since: e.From, resets: a.link(x, y).resets, healed: age.healed,
				leaks:  a.leaks(x, y),
				booted: startedFresh(x) || startedFresh(y),
			}
			if age.quality > good && !now.booted {
				now.healed = e.From
			}
			broke := now.resets != age.resets || woke[x] || woke[y]
			if x < len(a.nodes) && y >= len(a.nodes) {
				e.Dropped[y-len(a.nodes)].Set(x, broke)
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
func (a *ages) findLinks(e *Epoch) {
	lasted := func(x, y int, length time.Duration) bool { return a.Latest(a.age(x, y).since, length) <= e.From }
	for node := range a.nodes {
		e.Running.Set(node, a.age(node, node).quality != severed)
		e.abandoned.Set(node, !e.Running.Has(node) && lasted(node, node, a.detection(node)))
		e.Gone.Set(node, a.states[node].stopped && e.abandoned.Has(node))
		for peer := range a.nodes {
			age := a.age(node, peer)
			q := age.quality
			e.Reach[node].Set(peer, q != severed)
			e.Linked[node].Set(peer, q == good)
			e.Settled[node].Set(peer, q == good && lasted(node, peer, a.bounds.Converge))
			recovered := peer == node || a.Latest(age.healed, a.bounds.Converge) <= e.From
			e.Heard[node].Set(peer, q == good && recovered)
			peerStartedLast := q == good && age.booted && age.since == a.age(peer, peer).since &&
				a.age(peer, peer).booted
			e.Prompt[node].Set(peer, e.Settled[node].Has(peer) || peerStartedLast)
		}
		for home := range e.Reached {
			age := a.age(node, len(a.nodes)+home)
			e.Reached[home].Set(node, age.quality == good)
			e.Served[home].Set(node, age.quality == good && lasted(node, len(a.nodes)+home, a.bounds.Converge))
			e.Connected[home].Set(node, a.established(node, len(a.nodes)+home) == good)
		}
	}
}

// findDrains sets what the load balancer keeps from each machine of the clients.
func (a *ages) findDrains(e *Epoch) {
	e.drained, e.stranded, e.closed = a.drained, make([]bool, len(e.Reached)), make([]NodeSet, len(e.Reached))
	for home, reached := range e.Reached {
		onlyDrained := !reached.Empty() && e.drained.Contains(reached)
		e.stranded[home] = a.strandedAt[home].within(onlyDrained, e.From, a.converged)
		unbroken := e.Connected[home].Minus(e.Dropped[home])
		e.closed[home] = a.previous.closed[home].Union(e.drained.Minus(unbroken))
		if !e.stranded[home] {
			e.closed[home] = e.closed[home].Intersection(e.drained)
		}
	}
}

// detection returns the time in which the others must notice that they have lost a node. They are notified of a
// member's removal.
func (a *ages) detection(node int) time.Duration {
	if a.members.Has(node) {
		return a.bounds.Detect
	}
	return min(a.bounds.Detect, a.bounds.Converge)
}

// findGroups sets which nodes are quiet, stable and in the majority.
func (a *ages) findGroups(e *Epoch) {
	for node := range a.nodes {
		e.Faulty.Set(node, a.diskFaulty[node].within(a.states[node].diskFaults > 0, e.From, a.converged))
	}
	grouped := e.grouped()
	for node := range grouped.All() {
		if e.IsMajority(e.Reach[node]) {
			e.Quorum = e.Reach[node]
		}
	}
	led := a.leader >= 0 && a.Latest(a.elected, a.bounds.Elect) <= e.From
	if a.leader >= 0 && !led && a.mayDepose(e.From, a.bounds) {
		e.Quorum = NodeSet{}
	}
	elected := a.findQuiet(e)
	for node := range grouped.All() {
		e.Stable.Set(node, e.quiet.Contains(e.Reach[node]))
	}
	a.findPartial(e)
	a.findMajority(e, elected, led)
	e.Calm = e.HasStableMajority() && e.Running == e.Majority && !e.scrambled &&
		e.Running.Union(e.abandoned).Size() == len(a.nodes)
}

// findQuiet sets the quiet nodes. It returns the nodes that have had time for an election, or have needed none.
func (a *ages) findQuiet(e *Epoch) (elected NodeSet) {
	leaderStayed := a.leader >= 0 && e.Quorum.Has(a.leader) && a.previous.Majority.Contains(e.Quorum)
	for node := range e.Running.All() {
		quiet := e.Settled[node] == e.Reach[node]
		ready := quiet
		for peer := range a.nodes {
			age := a.age(node, peer)
			if age.quality != severed {
				continue
			}
			if age.since == e.From && leaderStayed {
				age.leaderStayed = true
			}
			since := age.since
			if a.members.Has(peer) { // a node that starts, or gains a member, has to notice whom it cannot reach
				since = max(since, a.age(node, node).since, a.joined[peer])
			}
			quiet = quiet && a.Latest(since, a.detection(peer)) <= e.From
			hasLeader := age.leaderStayed || a.Latest(age.since, a.bounds.Elect) <= e.From
			ready = ready && hasLeader
		}
		e.quiet.Set(node, quiet)
		elected.Set(node, ready)
	}
	return elected
}

// findMajority sets the majority. led is set if the leader has been in office for Bounds.Elect.
func (a *ages) findMajority(e *Epoch, elected NodeSet, led bool) {
	whole := e.Stable == e.Members && e.Quorum == e.Members // the sides of a lasting cut are stable, too
	if whole && a.committed > a.reconfigured+a.bounds.Sync {
		a.voters = e.Voters() // they have committed a write, so the change has succeeded
	}
	votes := e.Quorum.Intersection(a.voters)
	if !whole {
		votes = votes.Minus(a.novices)
	}
	// A leader commits without a follower whose disk is bad. Its own disk holds up all nodes, until it is replaced.
	working := e.Quorum.Minus(e.Faulty)
	hasWorkingLeader := led && working.Has(a.leader) && e.IsMajority(working)
	commits := working == e.Quorum || hasWorkingLeader
	if elected.Contains(e.Quorum) && commits && 2*votes.Intersection(working).Size() > a.voters.Size() {
		e.Majority = working
	}
	if e.Quorum.Empty() && a.leader >= 0 {
		// Raft needs only the leader's links. A bad link or a bridge elsewhere takes nothing from its followers.
		followers := e.Settled[a.leader].Minus(e.Faulty)
		if followers.Has(a.leader) && 2*followers.Intersection(a.voters).Minus(a.novices).Size() > a.voters.Size() &&
			e.IsMajority(followers) {
			e.Majority = followers
		}
		if !led {
			e.Majority = a.keptFollowers(e.Majority, e.From)
		}
	}
	if !e.Majority.Empty() && e.Stable.Contains(e.Majority) {
		a.voters, a.novices = e.Voters(), a.novices.Minus(e.Majority)
	}
}
