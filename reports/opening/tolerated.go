package opening

import (
	"cmp"
	"fmt"

	"muster/checker/verdict"
)

// tolerated says in plain words what each tolerance lets pass.
var tolerated = map[verdict.Tolerance]string{
	verdict.UnreplicatedWrite:      "an ephemeral write was lost with a node that had not replicated it",
	verdict.MemoryOnly:             "ephemeral instances were lost when all nodes died",
	verdict.LateHeartbeat:          "a delayed heartbeat undid a deregistration",
	verdict.RetransmittedHeartbeat: "a heartbeat that arrived after the heal postponed an expiry",
	verdict.LateDeregistration:     "a delayed deregistration removed a new registration",
	verdict.LateUpdate:             "a delayed update undid a deregistration",
	verdict.RenewingUpdate:         "an update postponed an expiry",
	verdict.LostUpdate:             "an outdated copy undid a write",
	verdict.StaleConnection:        "nodes kept old copies of the gRPC instances of a node that was cut off",
	verdict.FormerMember:           "the subscribers of a node that left the cluster were out of date",
	verdict.PinnedClient:           "a client that asks only one node suffered that node's fault",
	verdict.ClientTimeout:          "a client noticed a dead node only by its timeout",
	verdict.ProbeTimeout:           "a live server behind a bad link failed its health check",
	verdict.PeerTimeout:            "nodes in a slow cluster gave up waiting for each other",
	verdict.EmptyNode:              "a node that had never known a leader waited for all members",
	verdict.AccountsNeedLeader:     "a starting node refused requests until it had learned the accounts",
	verdict.TokenClock:             "a node with a wrong clock refused valid logins",
	verdict.DriftedTimer:           "nodes with drifting clocks expired an instance at different times",
	verdict.StartNeedsDisk:         "a node that started on a faulty disk refused requests",
	verdict.EarlyDiskFault:         "a node whose disk failed at once could not finish starting",
	verdict.UnseenChange:           "a change between two polls can explain a mismatch",
	verdict.ForcedDelete:           "instances vanished with their deleted service",
	verdict.ForwardedHeartbeat:     "an instance expired early when the node for its heartbeats was lost",
	verdict.WallClock:              "a wrong clock made lists wrong",
	verdict.ProtectThreshold:       "a service without a healthy instance listed all as healthy",
	verdict.NeedsMajority:          "a node without a majority refused requests or served old lists",
	verdict.SlowFailover:           "a node served old lists until it noticed the fault",
	verdict.PausedLeader:           "a leader that resumed from a pause revoked a live lease",
	verdict.StaleRoute:             "reads went to a replica that had fallen silent",
	verdict.GoroutineLeak:          "a server leaked goroutines",
	verdict.EndedGoroutines:        "the heap kept the descriptors of ended goroutines",
	verdict.FailedDiskCall:         "an assertion failed on a faulty disk",
	verdict.StalledWork:            "an assertion about time failed on a stalled machine",
	verdict.ExitAfterDataLoss:      "a node exited after it had lost data",
	verdict.ExitAfterRepair:        "a node exited over a disk error only after the repair",
	verdict.ExitOnDiskFault:        "a node exited rather than use a faulty disk",
	verdict.NoExpiry:               "silent instances stayed listed, because a setting turns expiry off",
	verdict.SuspendedExpiry:        "silent instances stayed listed while nodes had suspended expiry",
	verdict.KeptServices:           "empty services stayed listed, because a setting turns their removal off",
	verdict.ColdStart:              "a starting node refused requests until it had a peer's data",
	verdict.LatePush:               "subscribers learned of changes late",
}

// DescribeTolerance returns what a tolerance has let pass, followed by its name and how often it did.
func DescribeTolerance(name verdict.Tolerance, howOften string) string {
	return fmt.Sprintf("%s (%s, %s)", cmp.Or(tolerated[name], "a known weakness"), name, howOften)
}
