package nacosrelease

import (
	"slices"
	"strings"
)

// Switch is a defect or a behaviour of muster's node that is modelled on Nacos.
type Switch struct {
	// Name is that of its failpoint.
	Name string
	// First is the first release that has it, or empty if even the oldest known one does. Fixed is the first release
	// without it, or empty if all later ones have it.
	First, Fixed Release
	// Backported, if not empty, is the release from which on a series before that of First has it too.
	Backported Release
	// Source names the classes, the commits and the reports of alibaba/nacos that show it. The classes and the commits
	// were compared with the tag of each known release.
	Source string
	// Assumed names the releases in which it could not be confirmed. They are taken to have it.
	Assumed string
	// Settings are those of Nacos that decide when it shows, or for how long.
	Settings []string
	// Rarer, if not empty, says when it shows in Nacos. It shows more often in muster's node.
	Rarer string
	// Note is a further sentence for an operator who wants to be rid of it.
	Note string
	// OfClient is set if the releases are those of the client library, which a server's release does not decide.
	OfClient bool
}

// Find returns the switch with a name.
func Find(name string) (_ Switch, found bool) {
	at := slices.IndexFunc(switches, func(s Switch) bool { return s.Name == name })
	if at < 0 {
		return Switch{}, false
	}
	return switches[at], true
}

// Switches returns all switches. The caller must not change them.
func Switches() []Switch { return switches }

// IsDefect reports whether only the imitation of a named release can have it. Otherwise it is a behaviour.
func (s Switch) IsDefect() bool { return !s.includes(measured) }

func (s Switch) includes(r Release) bool {
	isBackported := r.isInSeriesOf(s.Backported) && !r.isBefore(s.Backported)
	hasBegun := s.First == "" || !r.isBefore(s.First) || isBackported
	return hasBegun && (s.Fixed == "" || r.isBefore(s.Fixed))
}

// Releases describes the known releases that have it: "Nacos 2.2.0 to 2.2.4".
func (s Switch) Releases() string {
	var ranges []string
	all := All()
	for i, r := range all {
		switch {
		case !s.includes(r):
		case i == 0 || !s.includes(all[i-1]):
			ranges = append(ranges, string(r))
		case i == len(all)-1 || !s.includes(all[i+1]):
			ranges[len(ranges)-1] += " to " + string(r)
		}
	}
	text := "Nacos "
	if s.OfClient {
		text = "Nacos's client "
	}
	text += strings.Join(ranges, " and ")
	if s.Assumed != "" {
		text += " (assumed for " + s.Assumed + ")"
	}
	return text
}

// String describes its releases and its source, for the list of defects.
func (s Switch) String() string {
	parts := []string{s.Releases() + ": " + s.Source}
	if s.Rarer != "" {
		parts = append(parts, "in Nacos only "+s.Rarer)
	}
	return strings.Join(parts, "; ")
}

// The values of Switch.Assumed.
const (
	// firstGeneration is for what was read in the classes of Nacos 2 and 3, which Nacos 1 does not have.
	firstGeneration = "1.4"
	// unmeasured is for what was measured on 2.5, or read in the JRaft of 2.5.
	unmeasured = "all but 2.5"
)

// The values of Switch.Settings.
var (
	clientExpiry    = []string{"nacos.naming.client.expired.time"}
	metadataExpiry  = []string{"nacos.naming.clean.expired-metadata.expired-time"}
	electionTimeout = []string{"nacos.core.protocol.raft.data.election_timeout_ms"}
	instanceExpiry  = []string{"nacos.naming.expireInstance", "preserved.ip.delete.timeout"}
)

var switches = []Switch{
	// Defects.
	{Name: "connected/neverRedo", First: "2.0.0", Fixed: "2.0.3", OfClient: true,
		Source: "alibaba/nacos#6384, fixed by fca259fd38; also nacos-sdk-go#587",
		Rarer:  "if its one attempt fails"},
	{Name: "connected/redoUnwanted", First: "2.0.3", Fixed: "2.2.1", OfClient: true,
		Source: "alibaba/nacos#9816, from fca259fd38 until 4db3e8c28f"},
	{Name: "consensus/replayUnheard", First: "2.0.0", Fixed: "2.1.2",
		Source: "alibaba/nacos#9231, fixed by af22d35d6f",
		Rarer:  "if the replay begins before the index listens"},
	{Name: "distro/oneQueue", First: "2.0.0", Fixed: "2.1.1",
		Source:   "fixed by 5aabba13c9",
		Settings: []string{"nacos.core.protocol.distro.data.sync.timeoutMs"},
		Rarer:    "until the dead peer is marked down"},
	{Name: "distro/removalIgnored", Fixed: "1.4.2",
		Source: "for a whole list that a verification lacks, alibaba/nacos#4829, fixed by 00032676e9"},
	{Name: "distro/snapshotWithoutConnections", First: "3.3.0", Backported: "2.5.5",
		Source:   "the fix of alibaba/nacos#15857, from 16e3fabb02 and c86ad06ac0",
		Settings: []string{"nacos.core.protocol.distro.data.verify.intervalMs"}},
	{Name: "liveness/checkEverybody", First: "2.0.0", Fixed: "2.0.1",
		Source: "alibaba/nacos#5169, fixed by db49388f62", Settings: instanceExpiry,
		Rarer: "while verifications fail"},
	{Name: "probe/acrossNamespaces", Fixed: "2.4.1",
		Source: "alibaba/nacos#12301, fixed by 525f3bf43f"},
	{Name: "registry/ackDisconnected", First: "2.0.3", Fixed: "2.3.2",
		Source: "alibaba/nacos#11895, from 3fd77bc7e0 until c09ee2da04"},
	{Name: "registry/copyWithoutRevision", First: "2.1.2", Fixed: "2.3.0",
		Source: "alibaba/nacos#10056, fixed by dced8805f2", Settings: clientExpiry},
	{Name: "registry/dropsServiceMetadata", First: "2.0.0", Fixed: "2.5.0",
		Source: "alibaba/nacos#12970, fixed by 762303b946", Settings: metadataExpiry},
	{Name: "registry/forgetLate", First: "2.0.0", Fixed: "2.0.2",
		Source: "alibaba/nacos#5918, fixed by 1d5a6605ee",
		Rarer:  "if a deregistration waits longer in its queue than the next registration"},
	{Name: "registry/metadataExpireAtPeers", First: "2.0.0", Fixed: "2.3.0",
		Source: "alibaba/nacos#10975, fixed by a2c6e74500", Settings: metadataExpiry},
	{Name: "registry/staleRevision", First: "2.1.2", Fixed: "2.3.0",
		Source: "for batches, alibaba/nacos#11192, fixed by 5d8973cad5"},
	{Name: "rpc/neverSuspect", First: "2.2.0", Fixed: "2.3.0",
		Source:   "alibaba/nacos#10909, from acc8ab46cf until 51903edd82",
		Settings: []string{"nacos.remote.server.grpc.sdk.keep-alive-time"},
		Note:     "Nacos reads keep-alive-time from 2.2.1 on. muster ignores it, so try it on real Nacos."},

	// Behaviours of Raft.
	{Name: "consensus/forwardToFormerLeader", Settings: electionTimeout,
		Source: "JRaftServer.refreshRouteTable; in 2.5.1, 148 and 183 refused writes took effect up to 115 s later"},
	{Name: "consensus/keepBrokenConnections", Assumed: unmeasured,
		Source: "in 2.5.1, persistent lists stayed stale for up to 53 s after a heal"},
	{Name: "consensus/patientElections", Source: "RaftSysConstants", Settings: electionTimeout},
	{Name: "consensus/stopsAfterFailedAppend", Assumed: unmeasured, Source: "JRaft's NodeImpl.onError"},

	// Behaviours of Distro.
	{Name: "distro/changeFromAnyone", Assumed: firstGeneration,
		Source: "DistroClientDataProcessor; in 2.5.1, healing a cut of 20 s marked live instances unhealthy for up " +
			"to 10 s"},
	{Name: "distro/deleteFromAnyone", Assumed: firstGeneration, Settings: instanceExpiry,
		Source: "DistroClientDataProcessor; in 2.5.1, healing a cut of 60 s removed 4 to 6 of 9 live instances"},
	{Name: "distro/keepsUnlistedCopies", First: "2.0.0",
		Source: "EphemeralIpPortClientManager", Settings: clientExpiry},
	{Name: "distro/offersNothing", Assumed: firstGeneration, Source: "DistroClientDataProcessor.getVerifyData"},
	{Name: "distro/snapshotOverNative", Assumed: firstGeneration,
		Source:   "DistroClientDataProcessor.processSnapshot, alibaba/nacos#15857",
		Settings: []string{"nacos.naming.data.warmup"},
		Note:     "In 2.5.5, and from 3.3.0 on, it affects only the clients that use HTTP."},
	{Name: "distro/syncsOnlyOwn", First: "2.0.0", Source: "DistroClientDataProcessor"},
	{Name: "distro/verifyRenews", First: "2.0.0",
		Source:   "EphemeralIpPortClientManager.verifyClient",
		Settings: []string{"nacos.core.protocol.distro.data.verify.intervalMs"}},
	{Name: "membership/trustsOwnView", Source: "DistroMapper"},
	{Name: "registry/forgetsDeregistrations", Assumed: firstGeneration, Source: "DistroClientDataProcessor"},
	{Name: "registry/keepsOldConnections", First: "2.0.0",
		Source: "ConnectionBasedClient, alibaba/nacos#11602", Settings: clientExpiry},

	// Behaviours of timers.
	{Name: "liveness/takeOverLastBeats", Settings: instanceExpiry,
		Source: "ClientBeatCheckTask, ExpiredInstanceChecker; alibaba/nacos#1873, #7697 and #12895: in Nacos 1, 0 to " +
			"8 of 10 live instances were removed",
		Note: "Since 2.0.0 it is rare, because a peer's verification counts as a heartbeat."},
	{Name: "liveness/wallClock", Source: "ClientBeatCheckTask, ExpiredInstanceChecker", Settings: instanceExpiry},
	{Name: "membership/ignoresTimeouts", First: "2.2.1",
		Source:   "ServerMemberManager, from 4e78a769e5; in 2.5.1, a silent member was marked down after 14 to 19 s",
		Settings: []string{"nacos.core.member.fail-access-cnt"}},
	{Name: "node/restartsLikeJava", Assumed: unmeasured,
		Source: "in 2.5.0, a restart took 9 to 11 s on an idle host, and loaded its snapshot half-way"},
	{Name: "registry/capsLeases", First: "2.0.3",
		Source: "EphemeralIpPortClientManager, from a5cc7178fc", Settings: clientExpiry},
	{Name: "registry/overridesEndWithConnection", First: "2.0.0", Fixed: "3.3.0",
		Source: "NamingMetadataManager, alibaba/nacos#11890, fixed by f286262d58", Settings: metadataExpiry},
	{Name: "registry/tasksByWallClock", Assumed: firstGeneration, Source: "AbstractDelayTask"},

	// Behaviours of health checks and of the HTTP API.
	{Name: "openapi/refusesForwarded", Source: "DistroFilter, alibaba/nacos#5020 and #10808"},
	{Name: "openapi/refusesHealth", First: "2.0.4", Fixed: "3.2.0",
		Source: "HealthOperatorV2Impl, alibaba/nacos#14600, fixed by 35c58e65c1"},
	{Name: "openapi/skipsUnknownAddress", Assumed: firstGeneration,
		Source: "InstanceOperatorClientImpl.removeInstance, DistroFilter"},
	{Name: "openapi/versionTwoStaysLocal", First: "2.0.4", Fixed: "3.2.2",
		Source: "NamingConfig, alibaba/nacos#14992, fixed for version 3 by 27a14fb47a; 3.2.0 has removed version 2"},
	{Name: "probe/countsPerRegistration", First: "2.0.0", Source: "IpPortBasedClient"},
	{Name: "registry/healthOverwrites", First: "2.0.0", Source: "PersistentHealthStatusSynchronizer"},
}
