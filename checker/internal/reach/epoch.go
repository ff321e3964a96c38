package reach

import (
	"slices"
	"time"
)

// grouped returns the nodes that are in a group: all that they may reach certainly reach each other, and no other node.
func (e *Epoch) grouped() (all NodeSet) {
	for node := range e.Running.All() {
		group, closed := e.Reach[node], true
		for peer := range group.All() {
			closed = closed && e.Linked[peer] == group && e.Reach[peer] == group
		}
		all.Set(node, closed)
	}
	return all
}

// Epoch is a period in which the cluster does not change, and no time limit ends. Its slices have an element per node.
type Epoch struct {
	From time.Duration
	// Running are the members that are neither stopped nor paused. Started have begun to run at the start of the epoch,
	// with an empty memory. Forgetful are the started and the stopped nodes. Gone are the nodes that have been stopped
	// for Bounds.Detect.
	Members, Running, Started, Forgetful, Gone NodeSet
	suffrage
	// abandoned are the nodes that have been stopped or paused for Bounds.Detect, so that their clients have moved on.
	abandoned NodeSet
	// returned are the started nodes that may have been paused or cut off instead, and so may be behind.
	returned NodeSet
	// Reach holds the nodes that a node may reach, itself included. Linked holds the nodes that it certainly reaches,
	// and Settled the nodes that it has reached for Bounds.Converge.
	Reach, Linked, Settled []NodeSet
	// forwards is like Reach for forwarded requests. It is nil if no port is ever cut.
	forwards []NodeSet
	// Heard holds the linked nodes whose links have not just healed. Prompt holds the nodes whose new writes reach it
	// within Bounds.Sync: the settled ones, and any that started after it, and so cannot have given up on it.
	Heard, Prompt []NodeSet
	// quiet are the running nodes that have had time to notice the last change of each of their links. Stable are the
	// nodes of the groups in which all are quiet.
	quiet, Stable NodeSet
	// adapted are the stable nodes and, under AnyNodeServes, all that are quiet with their peers. allAccept is set if
	// all running nodes must accept ephemeral writes, stable or not. See partial.go.
	adapted   NodeSet
	allAccept bool
	// Quorum is the group that has a majority of the voters, if there is one. Majority is that group once it has had
	// time to elect a leader, without the nodes whose disks are faulty, if none of them may lead. Without such a group,
	// it is a leader and the followers that it reaches, if they are enough; but see keptFollowers.
	Quorum, Majority NodeSet
	// Faulty are the nodes whose disks have a fault, or had one in the last Bounds.Converge.
	Faulty NodeSet
	// horizons holds, for the nodes outside Majority, when they last had all acknowledged persistent writes; 0 if that
	// is unknown.
	horizons []time.Duration
	// Sources holds, for each started node, the peers whose state it must show from its first answer.
	Sources []NodeSet
	// Reached has an element per machine of the clients: the nodes that it certainly reaches. Served holds the nodes
	// that it has reached for Bounds.Converge. Connected is like Reached for the connections that it has, which need
	// no resolver. Dropped holds the nodes to which it has lost its connections at the start of the epoch.
	Reached, Served, Connected, Dropped []NodeSet
	// drained are the nodes that get no new requests or connections through the load balancer.
	drained NodeSet
	// stranded has an element per machine of the clients. It is set while that reaches only drained nodes, and for
	// Bounds.Converge afterwards. closed holds the nodes to which it may have lost its connections during their drain.
	stranded []bool
	closed   []NodeSet
	// scrambled is set while datagrams are duplicated, reordered or cut, and for Bounds.Converge afterwards.
	scrambled bool
	// Calm is set if there is a stable majority that serves all clients, and any other member has been stopped or
	// paused for Bounds.Detect.
	Calm bool
}

// HasStableMajority reports whether there is a majority that has noticed its last change, and that all clients reach.
func (e *Epoch) HasStableMajority() bool {
	for node := range e.Majority.All() {
		if !e.Commits(node) {
			return false
		}
	}
	return !e.Majority.Empty() && e.Undivided() && e.Stable.Contains(e.Majority) &&
		!slices.ContainsFunc(e.Served, func(served NodeSet) bool { return !served.Contains(e.Majority) })
}

// Complete reports whether the cluster is calm, and no paused member can hold a write that the others lack.
func (e *Epoch) Complete() bool { return e.Calm && e.Members.Minus(e.Gone) == e.Running }

// LinkedToAll returns the nodes that each of some nodes certainly reaches.
func (e *Epoch) LinkedToAll(nodes NodeSet) NodeSet {
	common := e.Members
	for node := range nodes.All() {
		common = common.Intersection(e.Linked[node])
	}
	return common
}

// Noticing reports whether a node's group has lost a member and is not yet sure of that. Two of the holders of a
// heartbeat may then both think that they are responsible for its instance, and only one of them hears it.
func (e *Epoch) Noticing(node int, holders NodeSet) bool {
	return !e.quiet.Has(node) && e.Prompt[node].Contains(holders) && !e.Reach[node].Contains(e.Members)
}
