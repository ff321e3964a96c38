package history

// Condition is something that must occur at least once for a run to be meaningful, like Antithesis's Sometimes
// assertions.
type Condition string

// The conditions that a scenario may ask for.
const (
	// LeaderChanged: two different nodes were leader.
	LeaderChanged Condition = "leader-changed"
	// WriteRefused: a persistent write failed or stayed unknown.
	WriteRefused Condition = "write-refused"
	// MemberDown: a node saw a peer DOWN.
	MemberDown Condition = "member-down"
	// InstanceExpired: a node removed an instance or connection that had fallen silent.
	InstanceExpired Condition = "instance-expired"
	// ViewsDiffered: two nodes listed different ephemeral instances of one service at the same time for over a second.
	ViewsDiffered Condition = "views-differed"
	// SnapshotLoaded: a node loaded a Distro snapshot from a peer.
	SnapshotLoaded Condition = "snapshot-loaded"
)
