package scenarios

import (
	"slices"
	"time"

	"muster/model/nacosrelease"
)

// NacosSwitches returns the behaviours of Nacos 2.5 that Cluster.AsNacos makes muster's node imitate. Each is also a
// name for Cluster.With, which sets that behaviour alone. docs/reference/timings.md has the limits of that imitation.
func NacosSwitches() []string {
	names := append(slices.Clone(firstSwitches), "openapi/versionTwoStaysLocal")
	for _, d := range nacosDefects {
		if !slices.Contains(names, d.Name) {
			names = append(names, d.Name)
		}
	}
	return names
}

// Imitated returns the behaviours and the defects of Nacos that the nodes have because of AsNacos and NacosRelease.
// It leaves out those to which Failpoints gives a term of its own, such as off.
func (c Cluster) Imitated() []string {
	if !c.AsNacos {
		return nil
	}
	release := c.release()
	return slices.DeleteFunc(append(NacosSwitches(), release.Defects()...), func(name string) bool {
		return release.Lacks(name) || c.Failpoints[failpointPrefix+name] != ""
	})
}

// release returns the release of Nacos that the nodes imitate, in its full form.
func (c Cluster) release() nacosrelease.Release {
	if !c.AsNacos {
		return ""
	}
	release, _ := nacosrelease.Parse(c.NacosRelease) // Validate reports the error
	return release
}

// firstSwitches are the behaviours that older builds of the node have, which take them only as failpoints. Such builds
// still run in replays and comparisons, so this list must not change.
var firstSwitches = []string{
	"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader", PatientElections,
	"distro/changeFromAnyone", "distro/deleteFromAnyone", "distro/snapshotOverNative", "liveness/takeOverLastBeats",
	"registry/healthOverwrites", "probe/countsPerRegistration", "registry/keepsOldConnections", "node/restartsLikeJava",
	"distro/verifyRenews", "distro/offersNothing", "liveness/wallClock", "membership/ignoresTimeouts",
}

// nacosDefects exist only to imitate Nacos.
var nacosDefects = []Defect{
	{
		"registry/healthOverwrites",
		"a change of a persistent instance's health also restores the weight and metadata that the probing node knew",
		ofNacos,
		"the tests of nodes/probe; with --as-nacos, a change that a cut has delayed undoes acknowledged writes",
	},
	{
		"probe/countsPerRegistration", "the count of failed probes restarts whenever an instance registers again",
		ofNacos,
		"the tests of nodes/probe: a dead server that is registered often stays healthy",
	},
	{
		"registry/keepsOldConnections",
		"the instances of a dead node's connections stay for three minutes, beside those of the new connections",
		ofNacos, "connections-move: as-written",
	},
	{
		"node/restartsLikeJava",
		"a restart takes 10 s; for the last 5 s the node checks instances, but its peers cannot reach it",
		ofNacos,
		"muster simulate --as-nacos: a restart is late, and a fault lasts until its nodes serve again",
	},
	{
		"distro/verifyRenews", "a peer's verification of a client counts as a heartbeat, even if the client is silent",
		ofNacos,
		"the tests of nodes/distro: a node that takes over a dead instance lists it for longer",
	},
	{
		"distro/offersNothing", "a node does not offer its copy of a client that the responsible node lacks",
		ofNacos,
		"the tests of nodes/distro: after a cut, a live instance is missing until its client registers again",
	},
	{
		"liveness/wallClock", "a node measures a client's silence by its wall clock, and includes its own pauses",
		ofNacos,
		"muster simulate clock-storm --as-nacos: instances expire early and late",
	},
	{
		"membership/ignoresTimeouts", "a member report that times out does not count as failed",
		ofNacos,
		"the tests of tools/bench: a silent member is down as late as in a real cluster, which is late but not wrong",
	},
	{
		"consensus/stopsAfterFailedAppend",
		"after one failed append, a node stores no Raft entries until it restarts, but keeps serving",
		ofNacos,
		"muster simulate full-disk --as-nacos: that node's persistent lists stay old",
	},
	{
		"distro/keepsUnlistedCopies",
		"a node keeps the copy of a client that its responsible node no longer verifies, for three minutes",
		ofNacos, "the tests of nodes/distro",
	},
	{
		"distro/syncsOnlyOwn",
		"a node does not send the changes of an HTTP client that another node is responsible for",
		ofNacos, "the tests of nodes/distro",
	},
	{
		"registry/forgetsDeregistrations",
		"a node keeps no record of a deregistration, so a peer's older copy brings the instance back",
		ofNacos, "the tests of nodes/distro",
	},
	{
		"registry/tasksByWallClock",
		"the refresh of a list and the sync of a change fall due by the wall clock",
		ofNacos,
		"muster simulate clock-storm --as-nacos: a node with a stopped clock serves old lists",
	},
	{
		"registry/capsLeases",
		"a silent HTTP client is removed after nacos.naming.client.expired.time, whatever its lease is",
		ofNacos, "the tests of nodes/liveness",
	},
	{
		"registry/overridesEndWithConnection",
		"an operator's change of an instance is undone a minute after an earlier connection of it has expired",
		ofNacos,
		"muster simulate --as-nacos: an offline instance returns 240 s after its node stopped",
	},
	{
		"openapi/skipsUnknownAddress",
		"a node that does not know a persistent address acknowledges its deregistration without Raft; " +
			"version 1 of the API forwards persistent writes to the Distro owner; " +
			"a service's kind is checked without asking the peers",
		ofNacos,
		"muster simulate --as-nacos: an instance stays that was deregistered at a lagging node",
	},
	{
		"openapi/refusesForwarded",
		"only the responsible node serves an ephemeral instance, so its requests fail while the nodes disagree on " +
			"which that is, or cannot reach it",
		ofNacos,
		"one-way-cut: available; bridge: available; majority-ring: available",
	},
	{
		"membership/trustsOwnView",
		"a node ignores which members its peers see, so it sends nothing around a broken link, and leaves a dead " +
			"instance to a node that does not check it",
		ofNacos, "the tests of nodes/distro",
	},
	{
		"openapi/refusesHealth",
		"the health of a persistent instance cannot be set by hand",
		ofNacos, "muster conformance: the case v1-service/health-set",
	},
}

// PatientElections is the switch that gives the node the election timeout of Nacos.
const PatientElections = "consensus/patientElections"

// NacosRestarts is the time that a scenario for Cluster.AsNacos must have to spare for restarts. The run is extended if
// they take longer.
const NacosRestarts = 45 * time.Second
