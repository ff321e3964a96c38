package reach

// ClientLinks says which nodes the clients reach in an epoch. Each slice has an element per machine of the clients; see
// Groups.Homes.
type ClientLinks struct {
	// PossibleNodes holds the nodes that a machine may reach: their links are not severed.
	PossibleNodes []NodeSet
	// ReachedNodes holds the nodes that it certainly reaches.
	ReachedNodes []NodeSet
	// ServingNodes holds the nodes that it has reached for Bounds.Converge.
	ServingNodes []NodeSet
	// ConnectedNodes is like ReachedNodes for the connections that it has, which need no resolver.
	ConnectedNodes []NodeSet
	// DroppedNodes holds the nodes to which it has lost its connections at the start of the epoch.
	DroppedNodes []NodeSet
	// drainedNodes get no new requests or connections through the load balancer.
	drainedNodes NodeSet
	// isStranded is set while a machine reaches only drained nodes, and for Bounds.Converge afterwards.
	isStranded []bool
	// closedByDrain holds the nodes to which it may have lost its connections during their drain.
	closedByDrain []NodeSet
	// hasDatagramFault is set while datagrams are duplicated, reordered or cut, and for Bounds.Converge afterwards.
	hasDatagramFault bool
}

func newClientLinks(machines int) ClientLinks {
	return ClientLinks{
		PossibleNodes:  make([]NodeSet, machines),
		ReachedNodes:   make([]NodeSet, machines),
		ServingNodes:   make([]NodeSet, machines),
		ConnectedNodes: make([]NodeSet, machines),
		DroppedNodes:   make([]NodeSet, machines),
		isStranded:     make([]bool, machines),
		closedByDrain:  make([]NodeSet, machines),
	}
}
