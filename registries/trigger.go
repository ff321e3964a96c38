package registries

// Trigger is a condition under which a known bug has such wide symptoms that an entry for them would hide other bugs.
// A search avoids the condition instead.
type Trigger struct {
	// Bug is the name of the bug, such as "etcd#snapshot-rename".
	Bug       string
	Condition Condition
	// Settings, if not nil, avoid the condition in a case that otherwise has the server's defaults.
	Settings map[string]string
	// Fixed reports whether a version, or the checkout in a folder, has the fix. It is nil if none is known to.
	Fixed func(version string) bool
}

// Condition is something that a search can leave out of its cases. Its value is a noun for messages.
type Condition string

// The conditions.
const (
	// StrictDisk loses the names of files whose folder was not synced.
	StrictDisk Condition = "the strict disk"
	// SilentHeal ends a long cut while the connections across it wait for TCP to retransmit.
	SilentHeal Condition = "long cuts that end without a reset"
	// OverlappingRestarts boots a node while another one is stopped, starting or unreachable.
	OverlappingRestarts Condition = "restarts that overlap other outages"
	// CutOffSubscribers are those at a node that reaches no majority, to the end of a run.
	CutOffSubscribers Condition = "subscribers at a node that stays without a majority"
	// WrongClocks are all faults of clocks.
	WrongClocks Condition = "wrong clocks"
	// BitRot damages a node's files.
	BitRot Condition = "bit rot"
	// PastReads are transactions that read an earlier revision, which may have been compacted.
	PastReads Condition = "transactions that read the past"
	// DeadServerCleanup lets the servers remove a member that they cannot reach.
	DeadServerCleanup Condition = "the cleanup of dead servers"
	// MemberRemoval takes a member out of a store's replicas.
	MemberRemoval Condition = "the removal of members"
)
