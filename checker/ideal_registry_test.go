package checker_test

import (
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// tick is how often a node checks its leases and its subscribers.
const tick = 200 * time.Millisecond

// decay is how far a lease has run out.
type decay int

const (
	fresh decay = iota
	unhealthy
	removed
)

// entry is what a node knows of one instance. Nodes send each other whole entries and keep the maximum of each part,
// so the order of messages does not matter.
type entry struct {
	// write is the number of the owner's latest operation that wrote. value is nil if that was a deregistration.
	write int64
	value *model.Instance
	// renewed is when some node last had a sign of life, and decay what some node has concluded since.
	renewed time.Duration
	decay   decay
}

func (e entry) exists() bool { return e.value != nil && e.decay != removed }

// node is a node of the ideal registry. Each node accepts writes, sends them straight to its peers, and times all
// leases by its own clock.
type node struct {
	*world
	name    string
	entries [len(habits)]entry
	// lateness is how long after the end of each lease it acts.
	lateness [len(habits)]time.Duration
	// ready is when it serves again after a kill.
	ready       time.Duration
	subscribers []*subscriber
}

func (w *world) startNodes() {
	for _, name := range w.names {
		n := &node{world: w, name: name}
		w.nodes = append(w.nodes, n)
		w.after(w.between(0, tick), n.tick)
	}
	for _, f := range w.faults.during(0, lasts) {
		w.after(f.At, w.reconcileSoon)
		if f.Until > 0 {
			w.after(f.Until, w.reconcileSoon)
		}
		for _, n := range w.nodes {
			if f.Kind == run.KindKill && slices.Contains(f.Machines, n.name) {
				w.after(f.At, func() { n.die(f) })
			}
		}
	}
}

// reconcileSoon lets all nodes exchange their entries, early enough to agree when their group is stable.
func (w *world) reconcileSoon() {
	w.after(w.upTo(min(w.promised.Converge, w.promised.Detect)-w.promised.Sync-time.Second), func() {
		for _, n := range w.nodes {
			for i := range n.entries {
				if n.serves() {
					n.replicate(i)
				}
			}
		}
	})
}

// pushTime returns the longest time from a change to its push. A subscriber's list has the same deadlines as a node's,
// so replication and expiry have that much less time.
func (w *world) pushTime() time.Duration {
	if w.load.Subscribers == 0 {
		return 0
	}
	return w.promised.Sync * 2 / 5
}

func (n *node) serves() bool { return n.now >= n.ready && n.faults.on(n.name, n.now) == nil }

// reaches reports whether a peer runs, and the link to it is not cut.
func (n *node) reaches(peer *node) bool {
	link := n.faults.onLink(n.name, peer.name, n.now)
	return n.faults.on(peer.name, n.now) == nil && (link == nil || !cuts(*link))
}

func (n *node) die(f run.Injection) {
	if n.forgetful {
		n.entries = [len(habits)]entry{}
	}
	for _, s := range slices.Clone(n.subscribers) {
		s.disconnect()
	}
	n.ready = lasts
	if f.Until > 0 {
		n.ready = f.Until + n.between(time.Millisecond, 2*time.Second)
		n.after(n.ready-n.now, n.catchUp)
	}
}

// catchUp copies the entries of the peers that a restarted node reaches, before its first answer.
func (n *node) catchUp() {
	for _, peer := range n.nodes {
		if n.reaches(peer) {
			for i, e := range peer.entries {
				n.merge(i, e)
			}
		}
	}
}

func (n *node) merge(i int, e entry) {
	own := &n.entries[i]
	if e.write > own.write {
		own.write, own.value = e.write, e.value
	}
	switch {
	case e.renewed > own.renewed:
		own.renewed, own.decay = e.renewed, e.decay
		n.lateness[i] = n.upTo(n.promised.ExpirySlack - n.pushTime() - 2*tick)
	case e.renewed == own.renewed:
		own.decay = max(own.decay, e.decay)
	}
}

// replicate sends an entry to each peer. A cut loses the messages that are on their way.
func (n *node) replicate(i int) {
	e := n.entries[i]
	for _, peer := range n.nodes {
		transit, arrives := n.transit(n.name, peer.name)
		if peer == n || !arrives {
			continue
		}
		n.after(n.upTo(n.promised.Sync-n.pushTime()-tick)+transit, func() {
			if unsent := n.forgetful && n.now < n.ready; n.reaches(peer) && !unsent {
				peer.merge(i, e)
			}
		})
	}
}

func (n *node) tick() {
	if n.serves() {
		n.expire()
		for _, s := range n.subscribers {
			s.pushIfDue()
		}
	}
	n.after(tick, n.tick)
}

func (n *node) expire() {
	for i := range n.entries {
		e := &n.entries[i]
		if !e.exists() {
			continue
		}
		switch age := n.faults.elapsed(n.name, e.renewed, n.now) - n.lateness[i]; {
		case age > n.promised.RemovedAfter:
			e.decay = removed
		case age > n.promised.UnhealthyAfter && e.decay == fresh:
			e.decay = unhealthy
		default:
			continue
		}
		n.replicate(i)
	}
}

// write registers a value, or deregisters if it is nil. It ignores a write that a later one has overtaken.
func (n *node) write(i int, op int64, value *model.Instance) {
	if op > n.entries[i].write {
		n.merge(i, entry{write: op, value: value, renewed: n.now})
		n.replicate(i)
	}
}

// renew reports whether the instance exists, and if so restarts its lease.
func (n *node) renew(i int) bool {
	if !n.entries[i].exists() {
		return false
	}
	n.merge(i, entry{renewed: n.now})
	n.replicate(i)
	return true
}

// session holds the entries that a client has read last.
type session [len(habits)]entry

// list returns the enabled instances. With sessions, it returns nil if the node is behind the client.
func (n *node) list(seen *session) []model.Instance {
	for i, e := range n.entries {
		if n.sessions && e.write < seen[i].write {
			return nil
		}
	}
	listed := make([]model.Instance, 0, len(n.entries))
	for i, e := range n.entries {
		if e.write == seen[i].write && e.exists() && !seen[i].exists() {
			n.monotonicUntil = min(n.monotonicUntil, n.now)
		}
		seen[i] = e
		if e.exists() && e.value.Enabled {
			listed = append(listed, *e.value)
			listed[len(listed)-1].Healthy = e.decay == fresh
		}
	}
	return listed
}
