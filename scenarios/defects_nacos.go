package scenarios

// NacosSwitches returns the defects that Cluster.AsNacos enables. Each restores a behaviour of Nacos 2.5 that muster's
// node avoids. docs/timings.md says how well they predict a real cluster.
func NacosSwitches() []string {
	names := []string{
		"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader", "consensus/patientElections",
		"distro/changeFromAnyone", "distro/deleteFromAnyone", "distro/snapshotOverNative",
		"liveness/takeOverLastBeats",
	}
	for _, d := range nacosDefects {
		names = append(names, d.Name)
	}
	return names
}

// nacosDefects exist only to imitate Nacos.
var nacosDefects = []Defect{
	{
		"registry/healthOverwrites",
		"a change of a persistent instance's health also restores the weight and metadata that the probing node knew",
		"Nacos 2.5 (PersistentHealthStatusSynchronizer): the change carries the whole instance",
		"the tests of nodes/probe; with --as-nacos, a change that a cut has delayed undoes acknowledged writes",
	},
	{
		"probe/countsPerRegistration", "the count of failed probes restarts whenever an instance registers again",
		"Nacos 2.5 (IpPortBasedClient): each registration replaces the counters",
		"the tests of nodes/probe: a dead server that is registered often stays healthy",
	},
	{
		"registry/keepsOldConnections",
		"the instances of a dead node's connections stay for three minutes, beside those of the new connections",
		"Nacos 2.x, alibaba/nacos#11602", "connections-move: as-written",
	},
	{
		"node/restartsLikeJava",
		"a restart takes 10 s; for the last 5 s the node checks instances, but its peers cannot reach it",
		"Nacos 2.5.0: a restart took 9 to 11 s on an idle host, and loaded its snapshot half-way",
		"muster simulate --as-nacos: a restart is late, and a fault lasts until its nodes serve again",
	},
	{
		"distro/verifyRenews", "a peer's verification of a client counts as a heartbeat, even if the client is silent",
		"Nacos 2.5 (EphemeralIpPortClientManager.verifyClient)",
		"the tests of nodes/distro: a node that takes over a dead instance lists it for longer",
	},
	{
		"distro/offersNothing", "a node does not offer its copy of a client that the responsible node lacks",
		"Nacos (DistroVerifyTimedTask): a verification goes one way",
		"the tests of nodes/distro: after a cut, a live instance is missing until its client registers again",
	},
	{
		"liveness/wallClock", "a node measures a client's silence by its wall clock, and includes its own pauses",
		"Nacos 2.5 (UnhealthyInstanceChecker, ExpiredInstanceChecker)",
		"muster simulate clock-storm --as-nacos: instances expire early and late",
	},
	{
		"membership/ignoresTimeouts", "a member report that times out does not count as failed",
		"Nacos 2.5.1: a silent member was marked down after 14 to 19 s",
		"muster timings: a silent member is down as late as in a real cluster, which is late but not wrong",
	},
}
