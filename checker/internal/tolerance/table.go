package tolerance

import "muster/internal/base/verdict"

// definition defines a tolerance.
type definition struct {
	name verdict.Tolerance
	// weakness says what the design does, and allows what is therefore no violation. Each is a sentence in Markdown.
	weakness, allows string
	rules            []*binding
	// changesGroups is set if package reach applies it, so that it affects every property that allows for faults.
	changesGroups bool
}

// The properties that a kind of mismatch violates.
var (
	// losses: an instance is missing.
	losses = []verdict.Property{
		verdict.NoLoss, verdict.Kept, verdict.Spread, verdict.Expiry, verdict.AsWritten, verdict.Services,
	}
	// ghosts: a deregistered instance is listed.
	ghosts = []verdict.Property{verdict.NoGhost, verdict.Spread, verdict.AsWritten}
	// outdated: a node's whole list is out of date. Kept and Spread still apply then.
	outdated = []verdict.Property{
		verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.AsWritten, verdict.Services, verdict.Converged,
		verdict.Durable,
	}
	// subscribed: a subscriber's whole list is out of date.
	subscribed = []verdict.Property{verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.AsWritten}
)

// table defines all tolerances, and generates docs/reference/tolerances.md. A mismatch is counted for the first that
// explains it.
var table = []definition{{
	name:     verdict.UnreplicatedWrite,
	weakness: "A node acknowledges an ephemeral write or heartbeat before it has replicated it.",
	allows:   "A list may lack that write if a node that held it died before it was due at the others.",
	rules: []*binding{bind(unreplicatedWrite, verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.AsWritten,
		verdict.Services)},
}, {
	name:     verdict.MemoryOnly,
	weakness: "Ephemeral instances are not stored on disk.",
	allows:   "After all nodes have died, a list may lack an instance until its next registration is due.",
	rules:    []*binding{bind(memoryOnly, losses...)},
}, {
	name:     verdict.LateHeartbeat,
	weakness: "A stalled node processes a heartbeat after the deregistration that followed it.",
	allows:   "A list may show the instance until it expires.",
	rules:    []*binding{bind(lateHeartbeat, ghosts...)},
}, {
	name: verdict.LateDeregistration,
	weakness: "A node that has missed a deregistration and a new registration renews its old copy, and then " +
		"learns of the deregistration.",
	allows: "A list may lack the instance until its client has registered it again.",
	rules:  []*binding{bind(lateDeregistration, verdict.NoLoss, verdict.Expiry, verdict.AsWritten, verdict.Services)},
}, {
	name:     verdict.LateUpdate,
	weakness: "An update also registers, and has no timestamp.",
	allows:   "A list may show an unanswered update although the instance was deregistered afterwards.",
	rules:    []*binding{bind(lateUpdate, ghosts...)},
}, {
	name:     verdict.RenewingUpdate,
	weakness: "An update counts as a heartbeat.",
	allows:   "The age of a silent instance may count from its last update.",
	rules:    []*binding{bind(renewingUpdate, verdict.NoGhost, verdict.Expiry)},
}, {
	name:     verdict.LostUpdate,
	weakness: "Nodes replicate all instances of an address together, and the copy with the latest heartbeat wins.",
	allows: "After a fault, a list may show earlier values, or lack an instance whose address is in another " +
		"service too.",
	rules: []*binding{bind(lostUpdate, losses...)},
}, {
	name:     verdict.StaleConnection,
	weakness: "Only the node of a connection can end that connection's instances.",
	allows: "While that node is cut off, and for `converge` afterwards, lists may keep its copies; a silent " +
		"one may stay for 3 minutes.",
	rules: []*binding{
		bind(staleConnections, verdict.NoGhost, verdict.Spread, verdict.Expiry, verdict.AsWritten),
		bind(unhealthyConnections, verdict.NoLoss, verdict.Services),
		bind(divergedConnection, verdict.Converged),
	},
}, {
	name:     verdict.ProtectThreshold,
	weakness: "A service without a healthy instance lists all as healthy, even with a threshold of 0.",
	allows:   "A list may show a silent instance as healthy if no instance is certainly healthy.",
	rules:    []*binding{bind(protectThreshold, verdict.Expiry, verdict.AsWritten)},
}, {
	name:     verdict.RetransmittedHeartbeat,
	weakness: "TCP can deliver a heartbeat as long after a heal as the cut had lasted, up to 2 minutes.",
	allows:   "The age of an instance that still exists may count from that delivery.",
	rules:    []*binding{bind(retransmittedHeartbeat, verdict.NoGhost, verdict.Expiry, verdict.AsWritten)},
}, {
	name:     verdict.ForcedDelete,
	weakness: "A service that still has instances can be deleted, and no push reports that.",
	allows:   "Nodes may lack those instances, and an HTTP subscriber may keep them until its next poll.",
	rules: []*binding{
		bind(deletedInstances, losses...),
		bind(deletedWrites, verdict.Durable),
		bind(unpushedDeletions, verdict.NoGhost, verdict.Expiry, verdict.AsWritten),
		bind(differsSinceDeletion, verdict.Converged, verdict.Pushed),
	},
}, {
	name:     verdict.ForwardedHeartbeat,
	weakness: "A heartbeat is forwarded to one responsible node, and after a loss the nodes may disagree on which.",
	allows:   "A node may miss the heartbeats around that loss, or all until it notices a cut of the members' port.",
	rules: []*binding{bind(forwardedHeartbeat, verdict.NoLoss, verdict.Kept, verdict.Expiry, verdict.AsWritten,
		verdict.Services)},
}, {
	name:     verdict.PausedLeader,
	weakness: "A leader that resumes from a pause revokes leases that its successor has renewed.",
	allows: "An instance whose lease ran out at the paused node may be missing for `converge` after that node " +
		"resumes.",
	rules: []*binding{bind(pausedLeader, losses...)},
}, {
	name:     verdict.WallClock,
	weakness: "Expiry is timed by the wall clock.",
	allows:   "Any list may be out of date while a node's clock is wrong, and for `converge` afterwards.",
	rules: []*binding{bind(wallClock, verdict.NoLoss, verdict.NoGhost, verdict.Kept, verdict.AsWritten,
		verdict.Services, verdict.Converged)},
}, {
	name:     verdict.FormerMember,
	weakness: "A node that leaves the cluster does not hand over its HTTP subscribers.",
	allows:   "They may be out of date until `converge` after that node has stopped.",
	rules: []*binding{
		bind(departed.ofLists, subscribed...),
		bind(departed.ofDisagreements, verdict.Converged, verdict.Pushed),
	},
}, {
	name:     verdict.PinnedClient,
	weakness: "A script over HTTP, or a `pinned` one, asks only one node.",
	allows: "It may be out of date until that node has served it for `converge`, and its short polls may time " +
		"out on slow links.",
	rules: []*binding{
		bind(pinned.ofLists, subscribed...),
		bind(pinned.ofDisagreements, verdict.Converged, verdict.Pushed),
		bind(scriptedPolls, verdict.Available),
	},
}, {
	name:     verdict.ClientTimeout,
	weakness: "A client notices a dead node or connection only by timeouts, and backs off after failed polls.",
	allows: "A subscriber may be out of date meanwhile, and gRPC requests may time out after a silence or " +
		"during a login.",
	rules: []*binding{
		bind(timedOut.ofLists, subscribed...),
		bind(timedOut.ofDisagreements, verdict.Converged, verdict.Pushed),
		bind(brokeInSilence, verdict.Available),
		bind(waitsForLogin, verdict.Available, verdict.Steady),
	},
}, {
	name:     verdict.TokenClock,
	weakness: "One node issues a token by its wall clock, and another checks it by its own.",
	allows: "Until `converge` after a wrong clock, requests may get status 403, which may delay a subscriber " +
		"or an expiry.",
	rules: []*binding{
		bind(expiredTokens, verdict.Available, verdict.Steady),
		bind(refusedWrites, verdict.NoGhost, verdict.Expiry, verdict.AsWritten),
		bind(refusedToken.ofLists, verdict.NoLoss, verdict.NoGhost, verdict.Expiry, verdict.AsWritten,
			verdict.Services),
		bind(refusedToken.ofDisagreements, verdict.Converged, verdict.Pushed),
	},
}, {
	name:     verdict.PeerTimeout,
	weakness: "Nodes wait only a few seconds for each other.",
	allows: "Elections and persistent writes may fail from a link delay of about 200 ms, and any replication " +
		"from 1 s; slow disks, stalls and lost packets can do the same.",
	rules: []*binding{
		bind(uncommittedWrites, losses...),
		bind(uncommittedOverrides, verdict.Converged),
		bind(listsWithoutLeader, verdict.Durable),
		bind(stalledReplication, verdict.Durable),
		bind(listsWithoutPeers, outdated...),
		bind(requestsWithoutPeers, verdict.Available),
	},
}, {
	name:     verdict.DriftedTimer,
	weakness: "Each node measures a client's silence by its own clock.",
	allows: "If the clocks have drifted apart by over 2 s, nodes may disagree on an expiring instance for that " +
		"time plus twice `sync`.",
	rules: []*binding{bind(driftedTimers, verdict.Converged)},
}, {
	name:     verdict.UnseenChange,
	weakness: "A node's state can change where no poll shows it.",
	allows: "Nodes may seem to differ between two polls, and a node that has loaded from a starting peer may " +
		"be out of date for `converge`.",
	rules: []*binding{
		bind(unseenHealth, verdict.Converged),
		bind(unseenReturns, verdict.Converged),
		bind(unseenLoads, outdated...),
	},
	changesGroups: true,
}, {
	name: verdict.EmptyNode,
	weakness: "A node that has never known a leader waits for all members, because it may have lost committed " +
		"entries.",
	allows: "While a member is unreachable, requests that need that node in Raft may fail.",
	rules: []*binding{
		bind(emptyNode, verdict.Available),
		bind(disturbedStart, verdict.Available),
	},
}, {
	name:     verdict.AccountsNeedLeader,
	weakness: "A node learns the accounts through Raft.",
	allows:   "One that has served no request since its start may refuse all while it is in no majority.",
	rules:    []*binding{bind(withoutAccounts, verdict.Available)},
}, {
	name:     verdict.StartNeedsDisk,
	weakness: "A node writes to its disk before it serves.",
	allows: "One that has served no request since its start may refuse all until `converge` after the repair " +
		"of its disk.",
	rules: []*binding{bind(startsOnFaultyDisks, verdict.Available)},
}, {
	name:     verdict.EarlyDiskFault,
	weakness: "A node cannot complete its start while its disk fails.",
	allows: "If the fault begins in its first second and before its first answer, the node counts as impaired " +
		"until the repair.",
	changesGroups: true,
}, {
	name:     verdict.NeedsMajority,
	weakness: "Every write and expiry goes through the leader.",
	allows:   "A node without a working majority may refuse requests, and its lists may be out of date.",
	rules: []*binding{
		bind(listsWithoutMajority, outdated...),
		bind(withoutMajority, verdict.Available),
	},
}, {
	name:     verdict.SlowFailover,
	weakness: "Servers answer before they have caught up, or drop the instances of a lost node.",
	allows:   "A list may be out of date until its node's group is stable.",
	rules:    []*binding{bind(slowFailover, outdated...)},
}, {
	name:     verdict.StaleRoute,
	weakness: "A read goes to any replica, and a silent one is dropped only after two pings.",
	allows:   "Reads may fail for twice as long as the fault lasts, and for 90 s at most.",
	rules:    []*binding{bind(staleRoute, verdict.Available)},
}, {
	name:     verdict.ProbeTimeout,
	weakness: "A health check fails after 500 ms.",
	allows:   "A server may count as down if two round trips to it take that long, or its link loses packets.",
	rules:    []*binding{bind(probeTimeout, verdict.Probed)},
}, {
	name:     verdict.GoroutineLeak,
	weakness: "A server leaves goroutines waiting for something that nothing refers to any more.",
	allows:   "Only those that wait for a lock are a violation, because one harmless leak would fail every run.",
	rules:    []*binding{bind(goroutineLeak, verdict.Unblocked)},
}, {
	name:     verdict.EndedGoroutines,
	weakness: "Go's runtime never frees the descriptor of a goroutine.",
	allows:   "The heap may exceed its allowance by 640 bytes for each descriptor of an ended goroutine.",
	rules:    []*binding{bind(endedGoroutines, verdict.Released)},
}, {
	name:     verdict.FailedDiskCall,
	weakness: "A server asserts that its disk never fails.",
	allows:   "Such an assertion may fail while that disk is faulty, and a log may be discarded after `bit-rot`.",
	rules:    []*binding{bind(failedDiskCall, verdict.Asserted)},
}, {
	name:     verdict.StalledWork,
	weakness: "A program asserts that its work finishes in time.",
	allows: "That assertion may fail if a fault has stalled the machine's goroutines, processor or disk while " +
		"the work was open.",
	rules: []*binding{bind(stalledWork, verdict.Asserted)},
}, {
	name:     verdict.ExitAfterDataLoss,
	weakness: "A node that has lost synced data cannot trust the rest.",
	allows:   "It may exit, but not crash, after `wipe-disk`, `restore-disk` or a power cut on a `lying-disk`.",
	rules:    []*binding{bind(exitAfterDataLoss, verdict.Running)},
}, {
	name:     verdict.ExitAfterRepair,
	weakness: "A slow node may meet an error of its disk just before `disk-repair`.",
	allows:   "It may exit up to `sync` later, and stay down if it has thereby missed the plan's `restart`.",
	rules: []*binding{
		bind(exitAfterRepair, verdict.Running),
		bind(missedRestart, verdict.Available),
	},
}}
