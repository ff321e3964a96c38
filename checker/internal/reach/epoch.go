package reach

import (
	"slices"
	"time"
)

// Epoch is a period in which the cluster does not change, and no time limit ends. Each of its parts answers one
// question about that period. The methods here combine them.
type Epoch struct {
	// From is when it begins. It lasts until the next epoch does.
	From        time.Duration
	NodeStates  // which nodes run
	PeerLinks   // which nodes reach each other
	ClientLinks // which nodes the clients reach
	Stability   // which nodes have had time to notice the last change
	Consensus   // which nodes can commit a persistent write
	// IsCalm is set if there is a stable majority that serves all clients, and any other member has been stopped or
	// paused for Bounds.Detect.
	IsCalm bool
}

// groupedNodes returns the nodes that are in a group: all that they may reach certainly reach each other, and no other
// node.
func (e *Epoch) groupedNodes() (all NodeSet) {
	for node := range e.RunningNodes.All() {
		group := e.PossiblePeers[node]
		closed := true
		for peer := range group.All() {
			closed = closed && e.CertainPeers[peer] == group && e.PossiblePeers[peer] == group
		}
		all.Set(node, closed)
	}
	return all
}

// CanServe reports whether a node runs, and may reach a majority if it needs one.
func (e *Epoch) CanServe(node int, needsMajority bool) bool {
	hasMajority := e.Electable.Has(node) || e.Majority.Has(node)
	return e.RunningNodes.Has(node) && (hasMajority || !needsMajority)
}

// HasStableMajority reports whether there is a majority that has noticed its last change, and that all clients reach.
func (e *Epoch) HasStableMajority() bool {
	for node := range e.Majority.All() {
		if !e.Commits(node) {
			return false
		}
	}
	return !e.Majority.Empty() && e.IsUndivided() && e.StableNodes.Contains(e.Majority) &&
		!slices.ContainsFunc(e.ServingNodes, func(served NodeSet) bool { return !served.Contains(e.Majority) })
}

// IsComplete reports whether the cluster is calm, and no paused member can hold a write that the others lack.
func (e *Epoch) IsComplete() bool { return e.IsCalm && e.Members.Minus(e.GoneNodes) == e.RunningNodes }

// HasSettledLinks reports whether all running nodes have reached each other for Bounds.Converge.
func (e *Epoch) HasSettledLinks() bool {
	for node := range e.RunningNodes.All() {
		if e.SettledPeers[node] != e.RunningNodes {
			return false
		}
	}
	return true
}

// LinkedToAll returns the nodes that each of some nodes certainly reaches.
func (e *Epoch) LinkedToAll(nodes NodeSet) NodeSet {
	common := e.Members
	for node := range nodes.All() {
		common = common.Intersection(e.CertainPeers[node])
	}
	return common
}

// IsDetectingLoss reports whether a node's group has lost a member and is not yet sure of that. Two of the holders of a
// heartbeat may then both think that they are responsible for its instance, and only one of them hears it.
func (e *Epoch) IsDetectingLoss(node int, holders NodeSet) bool {
	return !e.quietNodes.Has(node) && e.PromptPeers[node].Contains(holders) &&
		!e.PossiblePeers[node].Contains(e.Members)
}
