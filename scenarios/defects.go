package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"muster/model/nacosrelease"
	"muster/model/spelling"
)

// Defect is a deliberate bug in muster's node or clients, enabled by muster simulate --defect. Package nodes/defect
// implements the switch.
type Defect struct {
	// Name consists of the package below nodes/ that has the defect, and what it does: "liveness/neverExpire".
	Name string `json:"name"`
	// Does says what goes wrong.
	Does string `json:"does"`
	// Source names the real bug or the rule that it is modelled on.
	Source string `json:"source"`
	// Noticed names the scenarios and properties that catch it. If none does, it says what shows the defect instead.
	// "(varied)" marks a scenario that needs other times or another load (defects_test.go).
	Noticed string `json:"noticed"`
}

// Violates reports whether the defect can violate a property by itself. Any other defect shows in timings, in
// conformance or in a test of its package.
func (d Defect) Violates() bool {
	first, _, _ := strings.Cut(d.Noticed, " ")
	_, err := Find(strings.TrimSuffix(first, ":"))
	return err == nil || slices.Contains([]string{byExploring, byRareScenario, byLeakTest}, d.Noticed)
}

// FindDefect returns the defect with a name. If there is none, the error suggests similar names.
func FindDefect(name string) (Defect, error) {
	var names []string
	for _, d := range Defects() {
		if d.Name == name {
			return d, nil
		}
		names = append(names, d.Name)
	}
	return Defect{}, fmt.Errorf("unknown defect: %s", spelling.Hint(name, names))
}

// ofNacos stands for the Source of a defect whose releases and evidence are in package nacosrelease.
const ofNacos = ""

// Defects returns all defects. TestDefectsAreNoticed checks every Noticed that begins with a scenario.
func Defects() []Defect {
	all := listedDefects()
	for i, d := range all {
		if s, found := nacosrelease.Find(d.Name); found {
			all[i].Source = s.String()
		}
	}
	return all
}

// listedDefects returns all defects as their tables have them.
func listedDefects() []Defect {
	return append([]Defect{
		{
			"connected/neverRedo", "after a reconnect, a client does not restore its registrations and subscriptions",
			ofNacos,
			"connections-move: converged",
		},
		{
			"connected/redoUnwanted",
			"after a reconnect, a client registers instances again that it had deregistered",
			ofNacos, "connections-reset (varied): no-ghost",
		},
		{
			"connected/newestByClock",
			"a client drops pushes with an older timestamp than its list, even if another node's clock set it",
			"nacos-sdk-go, all versions: lastRefTime", "clock-skew (varied): no-ghost",
		},
		{
			"consensus/ackBeforeCommit", "a leader acknowledges a write before any other node has it",
			"a classic bug of replicated logs, which Jepsen found in several systems",
			"leader-isolated (varied): linearizable; leader-isolated (varied): durable",
		},
		{
			"consensus/leaseReads",
			"a leader answers reads for 10 s after it last confirmed its leadership, even if it was replaced",
			"leases that trust clocks (Ongaro's thesis, 6.4.1)", "leader-isolated: linearizable",
		},
		{
			"consensus/keepBrokenConnections",
			"connections between members survive a cut, and stay unusable until TCP retransmits",
			ofNacos,
			"the tests of tools/bench: Raft recovers as slowly as in a real cluster, which is late but not wrong",
		},
		{
			"consensus/forwardToFormerLeader",
			"a follower forwards writes to the leader that it last saw, and keeps doing so during a cut",
			ofNacos,
			"the tests of tools/bench: it needs keepBrokenConnections, and status 500 means an unknown outcome",
		},
		{
			PatientElections,
			"followers look for their leader every 5 to 6 s, and start an election after 5 s of silence",
			ofNacos,
			"the tests of tools/bench: an election takes as long as in a real cluster, which is late but not wrong",
		},
		{
			"distro/skipSync", "a node does not replicate its clients to one of its peers",
			"alibaba/nacos#13073: a sync that a peer failed to apply counted as delivered", "calm: converged, no-loss",
		},
		{
			"distro/oneQueue", "a node syncs to its peers one after another, including the dead ones",
			ofNacos,
			"minority-down: spread",
		},
		{
			"distro/snapshotWithoutConnections",
			"a node that starts does not load its peers' gRPC clients, and lacks them until they are verified",
			ofNacos,
			"the tests of nodes/distro",
		},
		{
			"distro/snapshotOverNative",
			"a peer's snapshot at start-up overwrites newer writes of this node's own clients",
			ofNacos,
			"long-isolation (varied): no-ghost",
		},
		{
			"distro/changeFromAnyone",
			"a peer's state of a client overwrites that of the node that receives its heartbeats",
			ofNacos,
			"long-isolation (varied): kept",
		},
		{
			"distro/deleteFromAnyone",
			"a peer's removal of a client is applied even by the node that receives its heartbeats",
			ofNacos, "long-isolation: kept",
		},
		{
			"distro/ageByWallClock",
			"a node measures the age of a peer's message by the two wall clocks, and ignores what seems old",
			"last-write-wins by timestamps, which Jepsen showed to lose writes under clock skew",
			"clock-storm: converged, no-ghost",
		},
		{
			"liveness/checkEverybody",
			"a node expires instances that other nodes are responsible for and receive heartbeats from",
			ofNacos, "calm (varied): no-loss",
		},
		{
			"liveness/neverExpire", "silent instances never expire",
			"alibaba/nacos#4364 and #10909: instances that stayed listed", "silent-clients: expiry, no-ghost",
		},
		{
			"liveness/beatWrongInstance", "a heartbeat is credited to the wrong instance",
			"alibaba/nacos#5363: heartbeats were acknowledged but not counted", "silent-clients: expiry, no-loss",
		},
		{
			"liveness/takeOverLastBeats",
			"a node that takes over a dead node's instances times their expiry from the last replicated heartbeat",
			ofNacos,
			"leader-killed (varied): kept",
		},
		{
			"membership/startsSlowly",
			"for its first minute, a node neither sends nor answers member reports, but otherwise works",
			"Nacos 2.5.1: 3 of 3 slow starts removed live instances from all nodes",
			byExploring,
		},
		{
			"membership/silentPeerNeverDown",
			"only a refused connection marks a peer down, so nobody expires the instances that a dead host checked",
			"failure detectors that are tested by killing a process, which leaves its kernel to refuse connections",
			"two-survivors: expiry",
		},
		{
			"node/servesBeforeCatchUp", "a restarted node answers with empty lists while it catches up",
			"Nacos answers 503 until it has loaded a snapshot (TrafficReviseFilter)",
			"first-answers: no-loss, durable",
		},
		{
			"openapi/versionTwoStaysLocal", "version 2 of the open API is not routed to the responsible node",
			ofNacos,
			"muster conformance: the clients of scenarios use version 1, as SDKs do",
		},
		{
			"rpc/neverSuspect", "a connection whose other end is silent is never closed",
			ofNacos, "connections-silent: expiry, no-ghost",
		},
		{
			"probe/neverProbe", "persistent instances are never probed, and stay healthy",
			"alibaba/nacos#5020: instances that no node probed", "servers-die: probed",
		},
		{
			"probe/acrossNamespaces",
			"if several namespaces have an instance under the same name, a probe's result applies to only one",
			ofNacos, "servers-die (varied): probed",
		},
		{
			"registry/forgetLate",
			"a service drops an instance a second after its deregistration, even if it has registered again",
			ofNacos,
			"calm: linearizable",
		},
		{
			"registry/copyWithoutRevision", "a node does not store the revision of a peer's client",
			ofNacos, byExploring,
		},
		{
			"registry/staleRevision",
			"a connection that registers again keeps its revision, so a lost sync is never repaired",
			ofNacos, "defect-for-a-while (varied): converged",
		},
		{
			"registry/copiesAsNative", "a node treats its copies of other nodes' connections as its own",
			"Nacos before commit f56dedc7fe, but no release", "connections-move (varied): no-ghost",
		},
		{
			"registry/ackDisconnected", "a node acknowledges the registration of a connection that has just ended",
			ofNacos,
			"only the tests of nodes/distro: clients see the same if the connection ends just after registering",
		},
		{
			"registry/metadataExpireAtPeers", "peers let an operator's metadata expire although their instance is back",
			ofNacos, "muster conformance: the case http-random/metadata-expiry",
		},
		{
			"registry/dropsServiceMetadata", "a service loses its threshold when its instances' metadata expire",
			ofNacos, "muster conformance: the case http-random/metadata-expiry",
		},
		{
			"storage/neverSync", "log entries are acknowledged before they are synced to disk",
			"nats-io/nats-server#7564: acknowledged messages are synced later", "power-cut: durable",
		},
	}, slices.Concat(nacosDefects, varietyDefects, exploredDefects)...)
}
