package reach

import "time"

// Consensus says which nodes can commit a persistent write in an epoch, and how far behind the others may be.
type Consensus struct {
	// Electable holds the nodes that may reach a majority of the voters, however bad their links are.
	Electable NodeSet
	// Quorum is the group that has a majority of the voters, if there is one that is fast enough to keep a leader.
	Quorum NodeSet
	// Majority is that group once it has had time to elect a leader, without the nodes whose disks are faulty, if none
	// of them may lead. Without such a group, it is a leader and the followers that it reaches, if they are enough; but
	// see keptFollowers.
	Majority NodeSet
	// horizons has an element per node. For a node outside Majority, it holds when that node last had all acknowledged
	// persistent writes; 0 if that is unknown.
	horizons []time.Duration
	votingRights
}
