package imitation

// Behaviour is one thing that Nacos does differently. The comments name the classes of Nacos that show it.
type Behaviour string

// Behaviours of Raft.
const (
	// KeepBrokenConnections keeps a stuck connection instead of replacing it, since JRaft has no keep-alive. Recovery
	// then depends on TCP's retransmissions. After a partition of 60 s a peer can stay unreachable for another 50 s.
	KeepBrokenConnections Behaviour = "consensus/keepBrokenConnections"
	// ForwardToFormerLeader forwards commands to a cached leader, which is refreshed after the election timeout and up
	// to 5 s more (JRaftServer.refreshRouteTable). A command forwarded into a partition fails, but may arrive later.
	ForwardToFormerLeader Behaviour = "consensus/forwardToFormerLeader"
	// PatientElections raises the election timeout to 5 s, and looks for the leader only once in each timeout.
	PatientElections Behaviour = "consensus/patientElections"
	// StopsAfterFailedAppend takes a member out of its Raft group until a restart, once it has failed to append to its
	// log (JRaft: NodeImpl.onError). The node keeps serving what it has, and forwards writes.
	StopsAfterFailedAppend Behaviour = "consensus/stopsAfterFailedAppend"
)

// Behaviours of Distro.
const (
	// ChangeFromAnyone accepts a peer's state of a client even if this node heard from the client later.
	ChangeFromAnyone Behaviour = "distro/changeFromAnyone"
	// DeleteFromAnyone accepts a peer's removal of a client even if this node heard from the client later.
	DeleteFromAnyone Behaviour = "distro/deleteFromAnyone"
	// SnapshotOverNative lets the startup snapshot overwrite newer local registrations (alibaba/nacos#15857).
	SnapshotOverNative Behaviour = "distro/snapshotOverNative"
	// VerifyRenews counts a peer's verification of a client as a heartbeat, however long that client has been silent
	// (EphemeralIpPortClientManager.verifyClient).
	VerifyRenews Behaviour = "distro/verifyRenews"
	// OffersNothing keeps silent about the copy of a client that the responsible node lacks.
	OffersNothing Behaviour = "distro/offersNothing"
	// KeepsUnlistedCopies keeps such a copy until it expires, although verifications no longer mention it. A lost
	// removal is then repaired only in the first 30 s, in which Nacos still verifies the empty client.
	KeepsUnlistedCopies Behaviour = "distro/keepsUnlistedCopies"
	// SyncsOnlyOwn sends the change of an HTTP client only if this node is responsible for it
	// (DistroClientDataProcessor.isInvalidClient).
	SyncsOnlyOwn Behaviour = "distro/syncsOnlyOwn"
	// TrustsOwnView ignores which members the peers see. A node then checks only the clients that it is responsible for
	// in its own view, and sends nothing around a broken link (DistroMapper, DistroClientTransportAgent).
	TrustsOwnView Behaviour = "membership/trustsOwnView"
	// ForgetsDeregistrations keeps no record of a deregistration, so a peer's older copy brings the instance back.
	ForgetsDeregistrations Behaviour = "registry/forgetsDeregistrations"
	// KeepsOldConnections lists the copies of a dead node's connections until they expire, beside what their clients
	// have registered since (alibaba/nacos#11602).
	KeepsOldConnections Behaviour = "registry/keepsOldConnections"
)

// Behaviours of timers.
const (
	// TakeOverLastBeats makes a newly responsible node count silence from the last heartbeat that it knows of
	// (alibaba/nacos#1873, #7697 and #12895).
	TakeOverLastBeats Behaviour = "liveness/takeOverLastBeats"
	// WallClock measures silence and age by the wall clock, including the time for which the node itself was paused
	// (ExpiredInstanceChecker, ExpiredClientCleaner).
	WallClock Behaviour = "liveness/wallClock"
	// TasksByWallClock lets views and syncs fall due by the wall clock (AbstractDelayTask). A stopped clock holds them
	// all. One that is set back holds a waiting view until the next change, and a waiting sync until it has caught up.
	TasksByWallClock Behaviour = "registry/tasksByWallClock"
	// CapsLeases removes an HTTP client that has been silent for as long as a copy is kept, whatever its instances'
	// timeouts are, and even if silent instances are to stay (EphemeralIpPortClientManager.isExpireClient).
	CapsLeases Behaviour = "registry/capsLeases"
	// OverridesEndWithConnection lets an operator's metadata expire after any connection of their instance has ended,
	// although another one still publishes it. Every node deletes expired ones (alibaba/nacos#11890).
	OverridesEndWithConnection Behaviour = "registry/overridesEndWithConnection"
	// IgnoresTimeouts does not count a member report that times out as failed, but only gives up its connection. Later
	// reports fail at once, until the peer is heard from (ServerMemberManager.reportByGrpc).
	IgnoresTimeouts Behaviour = "membership/ignoresTimeouts"
	// RestartsLikeJava makes a restart take 10 s. Half-way, the node loads its peers' clients and starts to check them,
	// but it neither serves nor answers member reports until the end. A first start is not delayed.
	RestartsLikeJava Behaviour = "node/restartsLikeJava"
)

// Behaviours of health checks and of the HTTP API.
const (
	// HealthOverwrites makes a change of a persistent instance's health replace the whole instance with the one that
	// the probing node knew, which undoes the registrations since then (PersistentHealthStatusSynchronizer).
	HealthOverwrites Behaviour = "registry/healthOverwrites"
	// CountsPerRegistration forgets the results of an instance's checks whenever it registers again
	// (IpPortBasedClient.parseToHealthCheckInstance).
	CountsPerRegistration Behaviour = "probe/countsPerRegistration"
	// RefusesForwarded serves a request only at the node that is responsible for it. A node refuses a forwarded request
	// that it attributes to another, and fails one that it cannot forward (DistroFilter; alibaba/nacos#5020).
	RefusesForwarded Behaviour = "openapi/refusesForwarded"
	// VersionTwoStaysLocal does not route version 2 of the API to the responsible node (alibaba/nacos#14992).
	VersionTwoStaysLocal Behaviour = "openapi/versionTwoStaysLocal"
	// SkipsUnknownAddress acknowledges a persistent deregistration without Raft if this node does not know the address
	// (InstanceOperatorClientImpl.removeInstance). That relies on one node seeing all writes of an address, so version
	// 1 of the API also forwards the writes that need only Raft to the responsible node (DistroFilter).
	// A service's kind is likewise checked against this node's state alone.
	SkipsUnknownAddress Behaviour = "openapi/skipsUnknownAddress"
	// RefusesHealth refuses to set the health of a persistent instance by hand (alibaba/nacos#14600).
	RefusesHealth Behaviour = "openapi/refusesHealth"
)

// Nacos returns all behaviours.
func Nacos() Set {
	return Set{
		KeepBrokenConnections, ForwardToFormerLeader, PatientElections, StopsAfterFailedAppend,
		ChangeFromAnyone, DeleteFromAnyone, SnapshotOverNative, VerifyRenews, OffersNothing, KeepsUnlistedCopies,
		SyncsOnlyOwn, TrustsOwnView, ForgetsDeregistrations, KeepsOldConnections,
		TakeOverLastBeats, WallClock, TasksByWallClock, CapsLeases, OverridesEndWithConnection, IgnoresTimeouts,
		RestartsLikeJava,
		HealthOverwrites, CountsPerRegistration, RefusesForwarded, VersionTwoStaysLocal, SkipsUnknownAddress,
		RefusesHealth,
	}
}
