package reach

// PeerLinks says which nodes reach each other in an epoch. Each slice has an element per node. A running node counts as
// its own peer.
type PeerLinks struct {
	// Reach holds the nodes that a node may reach: their links are not severed.
	Reach []NodeSet
	// Linked holds the nodes that it certainly reaches: their links are good.
	Linked []NodeSet
	// Heard holds the certain peers whose links have not just healed.
	Heard []NodeSet
	// SettledPeers holds the nodes that it has certainly reached for Bounds.Converge.
	SettledPeers []NodeSet
	// Prompt holds the nodes whose new writes reach it within Bounds.Sync: the settled peers, and any that started
	// after it, and so cannot have given up on it.
	Prompt []NodeSet
	// forwardTargets is like Reach for forwarded requests. It is nil if no port is ever cut.
	forwardTargets []NodeSet
}

func newPeerLinks(nodes int) PeerLinks {
	return PeerLinks{
		Reach:        make([]NodeSet, nodes),
		Linked:       make([]NodeSet, nodes),
		Heard:        make([]NodeSet, nodes),
		SettledPeers: make([]NodeSet, nodes),
		Prompt:       make([]NodeSet, nodes),
	}
}
