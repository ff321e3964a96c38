package main

// bug is a built-in defect, a patch of the node, or a known bug of a released server.
type bug struct {
	name string
	// scenario names the file in testdata that shows the bug. It is empty for a known bug.
	scenario string
	// functions count as a hit. Each is the last element of its package's folder, its type if any, and its name.
	functions string
}

// bugs must not be used to tune the ranking, and their functions must be listed before they are measured.
//
// The defects and patches are all those of the node that a scenario shows and on which the ranking was not tuned. Their
// functions are those that behave differently with them.
//
// The known bugs are the four of etcd v3.5.7, which share a build, and one of the smallest server. Their functions are
// those whose logic the fix changed, by their names in the affected release.
var bugs = []bug{
	{"consensus/snapshotTwice", "snapshot-twice", "consensus.restoresTwice.Restore consensus.restoresTwice.Apply"},
	{"distro/snapshotOverNative", "restart-in-cut", "distro.Distro.apply distro.Distro.loadFrom"},
	{"liveness/takeOverLastBeats", "late-kill", "liveness.Liveness.Check distro.Distro.verified"},
	{"probe/acrossNamespaces", "two-namespaces", "probe.Prober.check"},
	{"registry/leaseNotRenewed", "no-faults", "registry.Registry.SubscribeSocket"},
	{"registry/pushAcrossNamespaces", "no-faults", "registry.Registry.compose"},
	{"registry/snapshotWithoutThreshold", "restart-at-rest", "registry.Registry.RestorePersistent"},
	{"registry/staleRevision", "lost-sync", "registry.Registry.PublishConnected"},
	{"rpc/leakEntry", "reconnecting", "rpc.SDK.closed"},
	{"rpc/leakGoroutine", "reconnecting", "rpc.startLeaks"},
	{"rpc/leakSocket", "reconnecting", "rpc.namedConn.Close"},
	{"rpc/leakTimer", "reconnecting", "rpc.startLeaks"},
	{"restore-not-pushed.patch", "push-after-snapshot", "registry.Registry.changed " +
		"registry.Registry.RestorePersistent"},
	{"retry-unknown-outcome.patch", "two-writers", "consensus.Node.Apply"},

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
