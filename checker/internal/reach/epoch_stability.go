package reach

// Stability says which nodes have had time to notice the last change of their links, in an epoch. That decides what
// they must do for ephemeral instances.
type Stability struct {
	// quietNodes are the running nodes that have had time to notice the last change of each of their links.
	quietNodes NodeSet
	// StableNodes are the nodes of the groups in which all are quiet.
	StableNodes NodeSet
	// adaptedNodes are the stable nodes and, under AnyNodeServes, all that are quiet with their peers. See partial.go.
	adaptedNodes NodeSet
	// hasDetours is set if the system takes detours, and nothing slows it down so much that they may time out.
	hasDetours bool
	// allAcceptWrites is set if all running nodes must accept ephemeral writes, stable or not.
	allAcceptWrites bool
}
