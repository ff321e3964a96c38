package checker

import (
	"fmt"
	"slices"
	"strings"

	"muster/model"
	"muster/model/run"
)

// optionTolerances is the key in run.Run.Options that lists a run's tolerances, or says noTolerances.
const (
	optionTolerances = "tolerances"
	noTolerances     = "none"
)

// optionRule is the key in run.Run.Options that says ruleGroups if the tolerances were recorded for checkers that judge
// during faults.
const (
	optionRule = "judged-by"
	ruleGroups = "groups"
)

// RecordTolerances stores in r the tolerances by which it is to be judged.
func RecordTolerances(r *run.Run, tolerances []Tolerance) {
	var names []string
	for _, tolerance := range Tolerances() {
		if slices.Contains(tolerances, tolerance) {
			names = append(names, string(tolerance))
		}
	}
	if len(names) == 0 {
		names = []string{noTolerances}
	}
	if r.Options == nil {
		r.Options = map[string]string{}
	}
	r.Options[optionTolerances], r.Options[optionRule] = strings.Join(names, ", "), ruleGroups
}

// TolerancesOf returns the tolerances by which a run is judged. A run of an older build, or one whose muster was
// killed, has recorded none. It gets the tolerances of the system that it tested, and ExitAfterDataLoss.
func TolerancesOf(r run.Run) []Tolerance {
	recorded, found := r.Options[optionTolerances]
	if !found {
		tolerances := append(SystemTolerances(r), ExitAfterDataLoss)
		if name, _ := systemOf(r); name == ownNode { // it did not yet order deregistrations before heartbeats
			tolerances = append(tolerances, LateHeartbeat)
		}
		return tolerances
	}
	var tolerances []Tolerance
	for name := range strings.SplitSeq(recorded, ", ") {
		if name != noTolerances {
			tolerances = append(tolerances, Tolerance(name))
		}
	}
	if r.Options[optionRule] == "" { // its build needed no tolerance for what it did not judge
		for _, tolerance := range SystemTolerances(r) {
			if (tolerance == NeedsMajority || tolerance == SlowFailover) && !slices.Contains(tolerances, tolerance) {
				tolerances = append(tolerances, tolerance)
			}
		}
	}
	return tolerances
}

// validateTolerances returns an error if a run has recorded a tolerance that this build does not know.
func validateTolerances(r run.Run) error {
	for _, tolerance := range TolerancesOf(r) {
		if err := tolerance.Validate(); err != nil {
			return fmt.Errorf("options: %w", err)
		}
	}
	return nil
}

// SystemTolerances returns the tolerances that the design of a run's system needs. Unknown systems get none.
//
// It leaves out ExitAfterDataLoss, which a run of any system records only if it has such an exit.
//
// Where Unblocked is judged, released servers also get GoroutineLeak: one harmless leak would fail every run of a hunt.
func SystemTolerances(r run.Run) []Tolerance {
	tolerances := listTolerances(r)
	name, _ := systemOf(r)
	if name != ownNode && r.Blockage != nil {
		tolerances = append(tolerances, GoroutineLeak)
	}
	if name == "nats" || strings.HasPrefix(name, "nats-server ") { // as --registry and muster find name it
		tolerances = append(tolerances, FailedDiskCall)
	}
	return tolerances
}

// listTolerances returns the tolerances of a run's system that excuse wrong lists.
func listTolerances(r run.Run) []Tolerance {
	name, version := systemOf(r)
	distro := []Tolerance{UnreplicatedWrite, MemoryOnly, ProtectThreshold}
	if r.Profile == "nacos1" || name == "nacos" && strings.HasPrefix(version, "1.") {
		distro = append(distro, LateUpdate, RenewingUpdate)
	}
	switch load, _ := loadOf(Input{Run: r}); {
	case r.Protocol == string(model.GRPC):
		distro = append(distro, StaleConnection)
	case load.Mixed():
		distro = append(distro, LostUpdate, StaleConnection)
	default:
		distro = append(distro, LostUpdate)
	}
	switch name {
	case ownNode:
		// muster can neither change the members of a real Nacos, nor cut one of its ports.
		distro = append(distro, FormerMember, ForwardedHeartbeat)
		if r.Profile == "nacos2" && r.Options[run.OptionNode] == "" { // it protects only services that have a threshold
			return slices.DeleteFunc(distro, func(t Tolerance) bool { return t == ProtectThreshold })
		}
		return distro
	case "nacos":
		return append(distro, LateHeartbeat, WallClock)
	case "r-nacos":
		return append(distro, LateHeartbeat, WallClock, NeedsMajority)
	case "etcd":
		return []Tolerance{NeedsMajority, PausedLeader}
	case "zookeeper":
		return []Tolerance{NeedsMajority}
	case "consul":
		return []Tolerance{NeedsMajority, SlowFailover}
	case "eureka", "eureka-preserving":
		return []Tolerance{UnreplicatedWrite, MemoryOnly, LateHeartbeat, WallClock}
	case "nats": // a message's age is measured from its timestamp, and any replica may answer a read
		return []Tolerance{WallClock, NeedsMajority, SlowFailover, StaleRoute}
	}
	return nil
}

// optionServer is the key in run.Run.Options that names the server of a run of muster find.
const optionServer = "server"

// optionTarget is the key in run.Run.Options that lists the nodes of a cluster which muster did not start.
const optionTarget = "target"

// ownNode is the system of a run of muster's node, or of a program that replaces it (--node).
const ownNode = ""

// systemOf returns the name of the system that a run tested, and its version if that is known.
func systemOf(r run.Run) (name, version string) {
	system := r.Registry()
	switch {
	case r.Options[optionServer] != "": // a run of muster find
		system = r.Options[optionServer]
	case r.Options[optionTarget] != "": // only the replay command names the driver
		system = "nacos"
		arguments := strings.Fields(r.Replay)
		if at := slices.Index(arguments, "--registry"); at >= 0 && at+1 < len(arguments) {
			system = arguments[at+1]
		}
	}
	name, version, _ = strings.Cut(system, "@")
	return name, version
}
