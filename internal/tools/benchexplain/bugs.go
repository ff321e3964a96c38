package main

// bug is a built-in defect or a known bug of a released server.
type bug struct {
	name string
	// scenario shows a defect. It is in the catalog or in scenarios/testdata, and empty for a known bug.
	scenario string
	// functions count as a hit. Each is the last element of its package's folder, its type if any, and its name.
	functions string
}

// bugs were chosen before the ranking was written, and their functions before it was measured.
//
// The defects are those of the node that an unchanged scenario shows. In the order of names, every fourth was set aside
// for tuning, and is missing here. A defect's functions are those that behave differently with it.
//
// The known bugs are the four of etcd v3.5.7, which share a build, and one of the smallest server. Their functions are
// those whose logic the fix changed, by their names in the affected release.
var bugs = []bug{
	{"consensus/ackLostAppend", "ack-lost-append", "consensus.transport.AppendEntries"},
	{"consensus/ackLostForward", "ack-lost-forward", "consensus.Node.forward"},
	{"consensus/beginsAlone", "begins-alone", "consensus.Node.arrive"},
	{"consensus/readBeforeOwnTerm", "read-before-own-term", "consensus.Node.commitInTerm"},
	{"consensus/readWithoutQuorum", "read-without-quorum", "consensus.Node.readIndex"},
	{"consensus/staleSnapshot", "stale-snapshot", "consensus.savesStale.Snapshot"},
	{"consensus/wallClockLease", "wall-clock-lease", "consensus.Node.leased consensus.Node.readIndex"},
	{"distro/ageByWallClock", "standing-skew", "distro.Distro.Handle distro.Distro.call"},
	{"distro/deleteFromAnyone", "long-isolation", "distro.Distro.change"},
	{"distro/removalIgnored", "silent-clients", "distro.Distro.change"},
	{"distro/skipSync", "calm", "distro.Distro.skipped"},
	{"liveness/beatWrongInstance", "silent-clients", "liveness.Liveness.Beat"},
	{"membership/silentPeerNeverDown", "two-survivors", "membership.Membership.failed"},
	{"membership/startsSlowly", "starts-slowly", "membership.New"},
	{"node/servesBeforeCatchUp", "first-answers", "node.catchUp"},
	{"registry/forgetLate", "calm", "registry.Registry.unpublish"},
	{"registry/goneClient", "gone-client", "registry.Registry.listPublishers registry.Registry.compose"},
	{"registry/snapshotMerged", "snapshot-merged", "registry.Registry.RestorePersistent"},
	{"rpc/neverSuspect", "connections-silent", "rpc.Connection.startProbe"},
	{"storage/dropsLastEntry", "drops-last-entry", "storage.OpenLog"},
	{"storage/lostVote", "lost-vote", "storage.Stable.Set"},

	// etcd-io/etcd#15237
	{"etcd#15220", "", "v3rpc.serverWatchStream.recvLoop v3rpc.serverWatchStream.sendLoop " +
		"mvcc.watchableStore.progress"},
	// etcd-io/etcd#17425
	{"etcd#15247", "", "etcdserver.EtcdServer.revokeExpiredLeases etcdserver.EtcdServer.LeaseRenew " +
		"etcdserver.NewServer lease.lessor.Renew lease.lessor.checkpointScheduledLeases"},
	// etcd-io/etcd#15515
	{"etcd#15271", "", "mvcc.watchableStore.notify"},
	// etcd-io/etcd#21432
	{"etcd#18667", "", "etcdserver.removeNeedlessRangeReqs etcdserver.EtcdServer.applyEntryNormal " +
		"etcdserver.applierV3backend.applyTxn"},
	// hashicorp/raft#460
	{"raft#429", "", "raft.LogCache.StoreLogs"},
}
