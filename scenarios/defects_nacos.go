package scenarios

// NacosSwitches returns the defects that Cluster.AsNacos enables. Each restores a behaviour of Nacos 2.5 that muster's
// node avoids. docs/timings.md says how well they predict a real cluster.
func NacosSwitches() []string {
	return []string{
		"consensus/keepBrokenConnections", "consensus/forwardToFormerLeader", "consensus/patientElections",
		"distro/changeFromAnyone", "distro/deleteFromAnyone", "liveness/takeOverLastBeats",
	}
}
