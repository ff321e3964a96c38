package reach

// PeerLinks says which nodes reach each other in an epoch. Each slice has an element per node. A running node counts as
// its own peer.
type PeerLinks struct {
	// PossiblePeers holds the nodes that a node may reach: their links are not severed.
	PossiblePeers []NodeSet
	// CertainPeers holds the nodes that it certainly reaches: their links are good.
	CertainPeers []NodeSet
	// RecoveredPeers holds the certain peers whose links have not just healed.
	RecoveredPeers []NodeSet
	// SettledPeers holds the nodes that it has certainly reached for Bounds.Converge.
	SettledPeers []NodeSet
	// PromptPeers holds the nodes whose new writes reach it within Bounds.Sync: the settled peers, and any that started
	// after it, and so cannot have given up on it.
	PromptPeers []NodeSet
	// forwardTargets is like PossiblePeers for forwarded requests. It is nil if no port is ever cut.
	forwardTargets []NodeSet
}

func newPeerLinks(nodes int) PeerLinks {
	return PeerLinks{
		PossiblePeers:  make([]NodeSet, nodes),
		CertainPeers:   make([]NodeSet, nodes),
		RecoveredPeers: make([]NodeSet, nodes),
		SettledPeers:   make([]NodeSet, nodes),
		PromptPeers:    make([]NodeSet, nodes),
	}
}
