package history

import (
	"slices"
	"strings"

	"muster/internal/base/verdict"
	"muster/model"
	"muster/model/run"
)

// SystemTolerances returns the tolerances of a run's system, for a run that has recorded none. Unknown systems get
// none. It leaves out those of every system, which a run records only if it can need them.
//
// Drivers declare their tolerances ([run.Weaknesses]), and runs record them. This function is a frozen copy of the
// declarations from before that, so that stored runs keep their verdicts. Do not add systems or tolerances to it.
func SystemTolerances(r run.Run) []verdict.Tolerance {
	name, version := SystemOf(r)
	distro := []verdict.Tolerance{verdict.UnreplicatedWrite, verdict.MemoryOnly}
	if name != OwnNode || r.Profile != "nacos2" || r.Options[run.OptionNode] != "" {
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
	case OwnNode:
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

// OptionServer is the key in run.Run.Options that names the server of a run of muster find.
const OptionServer = "server"

// The keys in run.Run.Options for a cluster that muster did not start: its nodes, and the name of its driver.
const (
	OptionTarget         = "target"
	optionTargetRegistry = "target-registry"
)

// OwnNode is the system of a run of muster's node, or of a program that replaces it (--node).
const OwnNode = ""

// SystemOf returns the name of the system that a run tested, and its version if that is known.
func SystemOf(r run.Run) (name, version string) {
	system := r.Registry()
	switch {
	case r.Options[OptionServer] != "": // a run of muster find
		system = r.Options[OptionServer]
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

const ProfileNacos1 = "nacos1"
