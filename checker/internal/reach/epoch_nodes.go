package reach

// NodeStates says which nodes run in an epoch, and which have just started.
type NodeStates struct {
	// Members are the nodes that belong to the cluster.
	Members NodeSet
	// Running are the members that are neither stopped nor paused.
	Running NodeSet
	// Started have begun to run at the start of the epoch, with an empty memory.
	Started NodeSet
	// returnedNodes are the started nodes that may have been paused or cut off instead, and so may be behind.
	returnedNodes NodeSet
	// Sources has an element per node. For a started node, it holds the peers whose state that node must show from its
	// first answer.
	Sources []NodeSet
	// Forgetful have lost their memory. They are the started and the stopped nodes.
	Forgetful NodeSet
	// abandonedNodes have been stopped or paused for Bounds.Detect, so that their clients have moved on.
	abandonedNodes NodeSet
	// GoneNodes have been stopped for Bounds.Detect.
	GoneNodes NodeSet
	// Faulty are the nodes whose disks have a fault, or had one in the last Bounds.Converge.
	Faulty NodeSet
}
