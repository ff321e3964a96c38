package scenarios

// The values of Defect.Noticed for defects that violate a property only outside the catalog.
const (
	byExploring = "muster explore"
	// byRareScenario marks the defects that a short search misses.
	byRareScenario = "a scenario in scenarios/testdata/defects.json; a one-minute search misses it"
	byLeakTest     = "a scenario in internal/runner/simulated/drain_test.go: released"
)

// exploredDefects are left to muster explore. Most of them break one rule of Raft.
var exploredDefects = []Defect{
	{
		"storage/lostVote", "a node does not store its vote, and votes again in the same term",
		"Raft's rule of one vote per term", byExploring,
	},
	{
		"consensus/votesForShortLog", "a node votes for a candidate whose log is behind its own",
		"Raft's election restriction", byExploring,
	},
	{
		"consensus/beginsAlone", "a node that is added during an election starts its own cluster",
		"Raft's rule that members change through the log", byExploring,
	},
	{
		"consensus/ackOnStepDown", "a leader that steps down acknowledges its pending writes",
		"an unknown outcome treated as a success", byExploring,
	},
	{
		"consensus/ackLostForward", "a follower acknowledges a forwarded write that the leader did not answer",
		"an unknown outcome treated as a success", byExploring,
	},
	{
		"consensus/ackLostAppend", "a leader counts entries as stored by a follower that did not answer",
		"Raft's rule that a majority commits", byRareScenario,
	},
	{
		"consensus/wallClockLease", "a leader times its half-second read lease by its wall clock",
		"leases that trust clocks", byRareScenario,
	},
	{
		"consensus/readWithoutQuorum", "a leader answers reads without proof that it still leads",
		"a missing step of Raft's read index", byRareScenario,
	},
	{
		"consensus/readBeforeApply", "a node answers a read before it has applied what is committed",
		"a missing step of Raft's read index", byExploring,
	},
	{
		"consensus/readBeforeOwnTerm", "a new leader answers reads before it has committed an entry of its term",
		"a missing step of Raft's read index", byRareScenario,
	},
	{
		"consensus/readWithoutLeader", "a node that knows no leader answers linearizable reads from its own state",
		"a fallback that trades consistency for availability", byExploring,
	},
	{
		"consensus/snapshotTwice", "a snapshot is installed a second time, over what was applied since",
		"a repeated message that is not recognised", byExploring,
	},
	{
		"consensus/staleSnapshot", "a snapshot holds an older state than its index says",
		"state and index that are not saved together", byExploring,
	},
	{
		"registry/snapshotMerged", "a snapshot is merged into the state, so that deregistered instances stay",
		"Raft's rule that a snapshot replaces the state", byExploring,
	},
	{
		"consensus/replayUnheard", "entries that a node replays from its log at start-up do not appear in its lists",
		ofNacos, byExploring,
	},
	{
		"storage/dropsLastEntry", "at start-up, a node treats the last entry of its log as torn and truncates it",
		"an off-by-one error in recovery", byExploring,
	},
	{
		"rpc/leakGoroutine", "each client connection starts a goroutine that never ends",
		"a goroutine that waits on a channel that nobody closes", byLeakTest,
	},
	{
		"rpc/leakSocket", "the socket of a client connection that has ended is never closed",
		"a missing Close, which leaves sockets in CLOSE_WAIT", byLeakTest,
	},
	{
		"rpc/leakTimer", "each client connection starts a timer that repeats forever and is never freed",
		"a timer that nobody stops", byLeakTest,
	},
	{
		"rpc/leakEntry", "a client connection that has ended stays in the table of sockets",
		"a map entry that nobody deletes", byLeakTest,
	},
	{
		"registry/staleCacheFill", "a read caches the list that it computed, although a write has come in between",
		"a check and an update under separate locks; it needs preemption", byExploring,
	},
	{
		"registry/goneClient", "a node panics if a client deregisters after it was listed for a push",
		"a lookup that relies on an earlier check; it needs preemption", byExploring,
	},
	{
		"distro/removalIgnored", "a node keeps its copy of a client that a peer has removed",
		ofNacos, "silent-clients: converged, no-ghost",
	},
}
