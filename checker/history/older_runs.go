package history

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// SystemTolerances returns the tolerances of a run's system, for a run that has recorded none. Unknown systems get
// none. It leaves out those of every system, which a run records only if it can need them.
//
// Drivers declare their tolerances ([run.Weaknesses]), and runs record them. This function is a frozen copy of the
// declarations from before that, so that stored runs keep their verdicts. Do not add systems or tolerances to it.
func SystemTolerances(r run.Run) []verdict.Tolerance {
	name, version := systemOf(r)
	distro := []verdict.Tolerance{verdict.UnreplicatedWrite, verdict.MemoryOnly}
	if name != ownNode || r.Profile != "nacos2" || r.Options[run.OptionNode] != "" {
		distro = append(distro, verdict.ProtectThreshold)
	}
	releasedNacos1 := name == "nacos" && strings.HasPrefix(version, "1.")
	if r.Profile == "nacos1" || releasedNacos1 {
		distro = append(distro, verdict.LateUpdate, verdict.RenewingUpdate)
	}
	if r.Protocol != string(model.GRPC) {
		distro = append(distro, verdict.LostUpdate)
	}
	if load, _ := scenarioOf(r).registryLoad(); r.Protocol == string(model.GRPC) || load.Mixed() {
		distro = append(distro, verdict.StaleConnection)
	}
	var tolerances []verdict.Tolerance
	switch name {
	case ownNode:
		return append(distro, verdict.FormerMember, verdict.ForwardedHeartbeat)
	case "nacos":
		tolerances = append(distro, verdict.LateHeartbeat, verdict.WallClock)
	case "r-nacos":
		tolerances = append(distro, verdict.LateHeartbeat, verdict.WallClock, verdict.NeedsMajority)
	case "etcd":
		tolerances = []verdict.Tolerance{verdict.NeedsMajority, verdict.PausedLeader}
	case "zookeeper":
		tolerances = []verdict.Tolerance{verdict.NeedsMajority}
	case "consul":
		tolerances = []verdict.Tolerance{verdict.NeedsMajority, verdict.SlowFailover}
	case "eureka", "eureka-preserving":
		tolerances = []verdict.Tolerance{
			verdict.UnreplicatedWrite, verdict.MemoryOnly, verdict.LateHeartbeat, verdict.WallClock,
		}
	case "nats":
		tolerances = []verdict.Tolerance{
			verdict.WallClock, verdict.NeedsMajority, verdict.SlowFailover, verdict.StaleRoute,
		}
	}
	if r.Blockage != nil {
		tolerances = append(tolerances, verdict.GoroutineLeak)
	}
	if name == "nats" || strings.HasPrefix(name, "nats-server ") { // as --registry and muster find name it
		tolerances = append(tolerances, verdict.FailedDiskCall)
	}
	return tolerances
}

// optionServer is the key in run.Run.Options that names the server of a run of muster find.
const optionServer = "server"

// The keys in run.Run.Options for a cluster that muster did not start: its nodes, and the name of its driver.
const (
	OptionTarget         = "target"
	optionTargetRegistry = "target-registry"
)

// ownNode is the system of a run of muster's node, or of a program that replaces it (--node).
const ownNode = ""

// systemOf returns the name of the system that a run tested, and its version if that is known.
func systemOf(r run.Run) (name, version string) {
	system := r.Registry()
	switch {
	case r.Options[optionServer] != "": // a run of muster find
		system = r.Options[optionServer]
	case r.Options[optionTargetRegistry] != "":
		system = r.Options[optionTargetRegistry]
	case r.Options[OptionTarget] != "": // older releases name the driver only in the replay command
		system = "nacos"
		arguments := strings.Fields(r.Replay)
		if at := slices.Index(arguments, "--registry"); at >= 0 && at+1 < len(arguments) {
			system = arguments[at+1]
		}
	}
	name, version, _ = strings.Cut(system, "@")
	return name, version
}

// traitsOf returns the traits that a run has recorded. For a run without any, it returns those that older builds
// derived from the system's name and the clients' calls.
func traitsOf(r run.Run, h model.History) run.Traits {
	var t run.Traits
	if r.Traits != nil {
		t = *r.Traits
	}
	name, _ := systemOf(r)
	if r.Traits == nil || r.Options[optionRule] != ruleTable { // it may not have recorded this trait
		declared := r.Options[run.OptionSystem] != "" && slices.Contains(TolerancesOf(r), verdict.StaleRoute)
		t.ReadsAnyReplica = t.ReadsAnyReplica || name == "nats" || declared
	}
	if r.Traits != nil {
		return t
	}
	switch {
	case name == ownNode && r.Options[run.OptionNode] != "":
		t.RaftPort = run.RaftPort
	case name == ownNode, name == "nacos":
		t.RaftPort, t.MembersPort = run.RaftPort, run.MembersPort
	}
	t.KeepsOverrides = slices.ContainsFunc(h.Records, func(r model.Record) bool { return r.Call == model.Select })
	return t.WithProfile(r.Profile)
}

// HasKnownBugs reports whether a run tests muster's own node, or a server of muster find.
func HasKnownBugs(r run.Run) bool {
	system, _ := systemOf(r)
	replaced := cmp.Or(r.Options[run.OptionNode], r.Options[run.OptionSystem], r.Options[run.OptionTest]) != ""
	own := system == ownNode && !replaced
	return own || r.Options[optionServer] != ""
}

// TolerancesOf returns the tolerances by which a run is judged. A run of an older build, or one whose muster was
// killed, has recorded none. It gets the tolerances of its system, of its settings, and of every system.
func TolerancesOf(r run.Run) []verdict.Tolerance {
	recorded, found := r.Options[optionTolerances]
	if !found {
		tolerances := append(SystemTolerances(r), verdict.ExitAfterDataLoss, verdict.ExitAfterRepair,
			verdict.ExitOnDiskFault, verdict.PinnedClient, verdict.RetransmittedHeartbeat, verdict.LatePush)
		if name, _ := systemOf(r); name == ownNode { // it did not yet order deregistrations before heartbeats
			tolerances = append(tolerances, verdict.LateHeartbeat)
		}
		return append(tolerances, scenarioOf(r).Granted.Tolerances...)
	}
	var tolerances []verdict.Tolerance
	for name := range strings.SplitSeq(recorded, ", ") {
		if name != noTolerances {
			tolerances = append(tolerances, verdict.Tolerance(name))
		}
	}
	if r.Options[optionRule] != ruleTable && r.Traits != nil && r.Traits.UntimedPushes {
		tolerances = append(tolerances, verdict.LatePush)
	}
	if r.Options[optionRule] == "" { // its build needed no tolerance for what it did not judge
		for _, tolerance := range SystemTolerances(r) {
			forFaults := tolerance == verdict.NeedsMajority || tolerance == verdict.SlowFailover
			if forFaults && !slices.Contains(tolerances, tolerance) {
				tolerances = append(tolerances, tolerance)
			}
		}
	}
	return tolerances
}
