package reach

// NodeStates says which nodes run in an epoch, and which have just started.
type NodeStates struct {
	// Members are the nodes that belong to the cluster.
	Members NodeSet
	// RunningNodes are the members that are neither stopped nor paused.
	RunningNodes NodeSet
	// StartedNodes have begun to run at the start of the epoch, with an empty memory.
	StartedNodes NodeSet
	// returnedNodes are the started nodes that may have been paused or cut off instead, and so may be behind.
	returnedNodes NodeSet
	// Sources has an element per node. For a started node, it holds the peers whose state that node must show from its
	// first answer.
	Sources []NodeSet
	// ResetNodes have lost their memory. They are the started and the stopped nodes.
	ResetNodes NodeSet
	// abandonedNodes have been stopped or paused for Bounds.Detect, so that their clients have moved on.
	abandonedNodes NodeSet
	// GoneNodes have been stopped for Bounds.Detect.
	GoneNodes NodeSet
	// FaultyDisks are the nodes whose disks have a fault, or had one in the last Bounds.Converge.
	FaultyDisks NodeSet
}
