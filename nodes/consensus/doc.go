// Package consensus replicates a state machine with Raft (CP). It runs hashicorp/raft over plain TCP (package wire) and
// keeps the log on disk (package storage).
//
// Any member accepts a command; a follower forwards it to the leader. [Node.Apply] succeeds once a majority has stored
// the command and the state machine has applied it. Its errors distinguish a command that failed from one whose outcome
// is unknown. [Node.ReadBarrier] makes the next local read linearizable.
//
// # Membership
//
// Every node has a member list ([Node.SetMembers]). The leader changes Raft's configuration to match its own list, one
// member at a time.
//   - An empty node bootstraps a cluster only if every listed member answers and none is past bootstrap. Otherwise it
//     asks to join.
//   - A node that lost its disk is removed and added again, because it has forgotten its votes and acknowledgements.
//   - A node with its old disk at a new address is a new member that already has most of the log. In Nacos its folder
//     must be deleted.
//   - If all addresses change at once, the folder looks like another cluster's. The operator must set
//     Config.ResetMembers.
//
// # Cluster IDs
//
// Members refuse the messages of another cluster (cluster_id.go). [Node.CheckCluster] and [Node.WatchCluster] report
// that this node's folder is the one that does not belong.
//
// # Connections
//
// Every message has a deadline of a few seconds, after which its connection is replaced. In Nacos a connection can stay
// stuck after a partition for as long as the partition lasted.
//
// Raft trusts all input, so only members' hosts may connect. If the members share a secret, both ends prove it first
// (identity.go). Messages that could make Raft panic are refused and counted (gate.go).
//
// Package node supplies the state machine. This package must not know what commands mean.
package consensus
