package checker

// definition defines a tolerance.
type definition struct {
	name Tolerance
	// weakness says what the design does, and allows what is therefore no violation. Each is a sentence in Markdown.
	weakness, allows string
	rules            []*binding
	// changesGroups is set if package reach applies it, so that it affects every property that allows for faults.
	changesGroups bool
}

// The properties that a kind of mismatch violates.
var (
	// losses: an instance is missing.
	losses = []Property{NoLoss, Kept, Spread, Expiry, AsWritten, Services}
	// ghosts: a deregistered instance is listed.
	ghosts = []Property{NoGhost, Spread, AsWritten}
	// outdated: a node's whole list is out of date. Kept and Spread still apply then.
	outdated = []Property{NoLoss, NoGhost, Expiry, AsWritten, Services, Converged, Durable}
	// subscribed: a subscriber's whole list is out of date.
	subscribed = []Property{NoLoss, NoGhost, Expiry, AsWritten}
)

// table defines all tolerances, and generates docs/tolerances.md. A mismatch is counted for the first that explains it.
var table = []definition{{
	name:     UnreplicatedWrite,
	weakness: "A node acknowledges an ephemeral write or heartbeat before it has replicated it.",
	allows:   "A list may lack that write if a node that held it died before it was due at the others.",
	rules:    []*binding{bind(unreplicatedWrite, NoLoss, NoGhost, Expiry, AsWritten, Services)},
}, {
	name:     MemoryOnly,
	weakness: "Ephemeral instances are not stored on disk.",
	allows:   "After all nodes have died, a list may lack an instance until its next registration is due.",
	rules:    []*binding{bind(memoryOnly, losses...)},
}, {
	name:     LateHeartbeat,
	weakness: "A stalled node processes a heartbeat after the deregistration that followed it.",
	allows:   "A list may show the instance until it expires.",
	rules:    []*binding{bind(lateHeartbeat, ghosts...)},
}, {
	name: LateDeregistration,
	weakness: "A node that has missed a deregistration and a new registration renews its old copy, and then " +
		"learns of the deregistration.",
	allows: "A list may lack the instance until its client has registered it again.",
	rules:  []*binding{bind(lateDeregistration, NoLoss, Expiry, AsWritten, Services)},
}, {
	name:     LateUpdate,
	weakness: "An update also registers, and has no timestamp.",
	allows:   "A list may show an unanswered update although the instance was deregistered afterwards.",
	rules:    []*binding{bind(lateUpdate, ghosts...)},
}, {
	name:     RenewingUpdate,
	weakness: "An update counts as a heartbeat.",
	allows:   "The age of a silent instance may count from its last update.",
	rules:    []*binding{bind(renewingUpdate, NoGhost, Expiry)},
}, {
	name:     LostUpdate,
	weakness: "Nodes replicate all instances of an address together, and the copy with the latest heartbeat wins.",
	allows: "After a fault, a list may show earlier values, or lack an instance whose address is in another " +
		"service too.",
	rules: []*binding{bind(lostUpdate, losses...)},
}, {
	name:     StaleConnection,
	weakness: "Only the node of a connection can end that connection's instances.",
	allows: "While that node is cut off, and for `converge` afterwards, lists may keep its copies; a silent " +
		"one may stay for 3 minutes.",
	rules: []*binding{
		bind(staleConnections, NoGhost, Spread, Expiry, AsWritten),
		bind(unhealthyConnections, NoLoss, Services),
		bind(divergedConnection, Converged),
	},
}, {
	name:     ProtectThreshold,
	weakness: "A service without a healthy instance lists all as healthy, even with a threshold of 0.",
	allows:   "A list may show a silent instance as healthy if no instance is certainly healthy.",
	rules:    []*binding{bind(protectThreshold, Expiry, AsWritten)},
}, {
	name:     RetransmittedHeartbeat,
	weakness: "TCP can deliver a heartbeat as long after a heal as the cut had lasted, up to 2 minutes.",
	allows:   "The age of an instance that still exists may count from that delivery.",
	rules:    []*binding{bind(retransmittedHeartbeat, NoGhost, Expiry, AsWritten)},
}, {
	name:     ForcedDelete,
	weakness: "A service that still has instances can be deleted, and no push reports that.",
	allows:   "Nodes may lack those instances, and an HTTP subscriber may keep them until its next poll.",
	rules: []*binding{
		bind(deletedInstances, losses...),
		bind(deletedWrites, Durable),
		bind(unpushedDeletions, NoGhost, Expiry, AsWritten),
		bind(differsSinceDeletion, Converged, Pushed),
	},
}, {
	name:     ForwardedHeartbeat,
	weakness: "A heartbeat is forwarded to one responsible node, and after a loss the nodes may disagree on which.",
	allows:   "A node may miss the heartbeats around that loss, or all until it notices a cut of the members' port.",
	rules:    []*binding{bind(forwardedHeartbeat, NoLoss, Kept, Expiry, AsWritten, Services)},
}, {
	name:     PausedLeader,
	weakness: "A leader that resumes from a pause revokes leases that its successor has renewed.",
	allows: "An instance whose lease ran out at the paused node may be missing for `converge` after that node " +
		"resumes.",
	rules: []*binding{bind(pausedLeader, losses...)},
}, {
	name:     WallClock,
	weakness: "Expiry is timed by the wall clock.",
	allows:   "Any list may be out of date while a node's clock is wrong, and for `converge` afterwards.",
	rules:    []*binding{bind(wallClock, NoLoss, NoGhost, Kept, AsWritten, Services, Converged)},
}, {
	name:     FormerMember,
	weakness: "A node that leaves the cluster does not hand over its HTTP subscribers.",
	allows:   "They may be out of date until `converge` after that node has stopped.",
	rules: []*binding{
		bind(departed.ofLists, subscribed...),
		bind(departed.ofDisagreements, Converged, Pushed),
	},
}, {
	name:     PinnedClient,
	weakness: "A script over HTTP, or a `pinned` one, asks only one node.",
	allows: "It may be out of date until that node has served it for `converge`, and its short polls may time " +
		"out on slow links.",
	rules: []*binding{
		bind(pinned.ofLists, subscribed...),
		bind(pinned.ofDisagreements, Converged, Pushed),
		bind(scriptedPolls, Available),
	},
}, {
	name:     ClientTimeout,
	weakness: "A client notices a dead node or connection only by timeouts, and backs off after failed polls.",
	allows: "A subscriber may be out of date meanwhile, and gRPC requests may time out after a silence or " +
		"during a login.",
	rules: []*binding{
		bind(timedOut.ofLists, subscribed...),
		bind(timedOut.ofDisagreements, Converged, Pushed),
		bind(brokeInSilence, Available),
		bind(waitsForLogin, Available, Steady),
	},
}, {
	name:     TokenClock,
	weakness: "One node issues a token by its wall clock, and another checks it by its own.",
	allows: "Until `converge` after a wrong clock, requests may get status 403, which may delay a subscriber " +
		"or an expiry.",
	rules: []*binding{
		bind(expiredTokens, Available, Steady),
		bind(refusedWrites, NoGhost, Expiry, AsWritten),
		bind(refusedToken.ofLists, NoLoss, NoGhost, Expiry, AsWritten, Services),
		bind(refusedToken.ofDisagreements, Converged, Pushed),
	},
}, {
	name:     PeerTimeout,
	weakness: "Nodes wait only a few seconds for each other.",
	allows: "Elections and persistent writes may fail from a link delay of about 200 ms, and any replication " +
		"from 1 s; slow disks, stalls and lost packets can do the same.",
	rules: []*binding{
		bind(uncommittedWrites, losses...),
		bind(uncommittedOverrides, Converged),
		bind(listsWithoutLeader, Durable),
		bind(stalledReplication, Durable),
		bind(listsWithoutPeers, outdated...),
		bind(requestsWithoutPeers, Available),
	},
}, {
	name:     DriftedTimer,
	weakness: "Each node measures a client's silence by its own clock.",
	allows: "If the clocks have drifted apart by over 2 s, nodes may disagree on an expiring instance for that " +
		"time plus twice `sync`.",
	rules: []*binding{bind(driftedTimers, Converged)},
}, {
	name:     UnseenChange,
	weakness: "A node's state can change where no poll shows it.",
	allows: "Nodes may seem to differ between two polls, and a node that has loaded from a starting peer may " +
		"be out of date for `converge`.",
	rules: []*binding{
		bind(unseenHealth, Converged),
		bind(unseenReturns, Converged),
		bind(unseenLoads, outdated...),
	},
	changesGroups: true,
}, {
	name: EmptyNode,
	weakness: "A node that has never known a leader waits for all members, because it may have lost committed " +
		"entries.",
	allows: "While a member is unreachable, requests that need that node in Raft may fail.",
	rules: []*binding{
		bind(emptyNode, Available),
		bind(disturbedStart, Available),
	},
}, {
	name:     AccountsNeedLeader,
	weakness: "A node learns the accounts through Raft.",
	allows:   "One that has served no request since its start may refuse all while it is in no majority.",
	rules:    []*binding{bind(withoutAccounts, Available)},
}, {
	name:     StartNeedsDisk,
	weakness: "A node writes to its disk before it serves.",
	allows: "One that has served no request since its start may refuse all until `converge` after the repair " +
		"of its disk.",
	rules: []*binding{bind(startsOnFaultyDisks, Available)},
}, {
	name:     EarlyDiskFault,
	weakness: "A node cannot complete its start while its disk fails.",
	allows: "If the fault begins in its first second and before its first answer, the node counts as impaired " +
		"until the repair.",
	changesGroups: true,
}, {
	name:     NeedsMajority,
	weakness: "Every write and expiry goes through the leader.",
	allows:   "A node without a working majority may refuse requests, and its lists may be out of date.",
	rules: []*binding{
		bind(listsWithoutMajority, outdated...),
		bind(withoutMajority, Available),
	},
}, {
	name:     SlowFailover,
	weakness: "Servers answer before they have caught up, or drop the instances of a lost node.",
	allows:   "A list may be out of date until its node's group is stable.",
	rules:    []*binding{bind(slowFailover, outdated...)},
}, {
	name:     StaleRoute,
	weakness: "A read goes to any replica, and a silent one is dropped only after two pings.",
	allows:   "Reads may fail for twice as long as the fault lasts, and for 90 s at most.",
	rules:    []*binding{bind(staleRoute, Available)},
}, {
	name:     ProbeTimeout,
	weakness: "A health check fails after 500 ms.",
	allows:   "A server may count as down if two round trips to it take that long, or its link loses packets.",
	rules:    []*binding{bind(probeTimeout, Probed)},
}, {
	name:     GoroutineLeak,
	weakness: "A server leaves goroutines waiting for something that nothing refers to any more.",
	allows:   "Only those that wait for a lock are a violation, because one harmless leak would fail every run.",
	rules:    []*binding{bind(goroutineLeak, Unblocked)},
}, {
	name:     EndedGoroutines,
	weakness: "Go's runtime never frees the descriptor of a goroutine.",
	allows:   "The heap may exceed its allowance by 640 bytes for each descriptor of an ended goroutine.",
	rules:    []*binding{bind(endedGoroutines, Released)},
}, {
	name:     FailedDiskCall,
	weakness: "A server asserts that its disk never fails.",
	allows:   "Such an assertion may fail while that disk is faulty, and a log may be discarded after `bit-rot`.",
	rules:    []*binding{bind(failedDiskCall, Asserted)},
}, {
	name:     StalledWork,
	weakness: "A program asserts that its work finishes in time.",
	allows: "That assertion may fail if a fault has stalled the machine's goroutines, processor or disk while " +
		"the work was open.",
	rules: []*binding{bind(stalledWork, Asserted)},
}, {
	name:     ExitAfterDataLoss,
	weakness: "A node that has lost synced data cannot trust the rest.",
	allows:   "It may exit, but not crash, after `wipe-disk`, `restore-disk` or a power cut on a `lying-disk`.",
	rules:    []*binding{bind(exitAfterDataLoss, Running)},
}, {
	name:     ExitAfterRepair,
	weakness: "A slow node may meet an error of its disk just before `disk-repair`.",
	allows:   "It may exit up to `sync` later, and stay down if it has thereby missed the plan's `restart`.",
	rules: []*binding{
		bind(exitAfterRepair, Running),
		bind(missedRestart, Available),
	},
}}
