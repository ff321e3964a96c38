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
// killed, has recorded none. It gets the tolerances of the system that it tested, and those of every system.
func TolerancesOf(r run.Run) []Tolerance {
	recorded, found := r.Options[optionTolerances]
	if !found {
		tolerances := append(SystemTolerances(r), ExitAfterDataLoss, ExitAfterRepair, PinnedClient,
			RetransmittedHeartbeat)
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
			forFaults := tolerance == NeedsMajority || tolerance == SlowFailover
			if forFaults && !slices.Contains(tolerances, tolerance) {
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

// SystemTolerances returns the tolerances of a run's system, for a run that has recorded none. Unknown systems get
// none. It leaves out those of every system, which a run records only if it can need them.
//
// Drivers declare their tolerances ([run.Weaknesses]), and runs record them. This function is a frozen copy of the
// declarations from before that, so that stored runs keep their verdicts. Do not add systems or tolerances to it.
func SystemTolerances(r run.Run) []Tolerance {
	name, version := systemOf(r)
	distro := []Tolerance{UnreplicatedWrite, MemoryOnly}
	if name != ownNode || r.Profile != "nacos2" || r.Options[run.OptionNode] != "" {
		distro = append(distro, ProtectThreshold)
	}
	releasedNacos1 := name == "nacos" && strings.HasPrefix(version, "1.")
	if r.Profile == "nacos1" || releasedNacos1 {
		distro = append(distro, LateUpdate, RenewingUpdate)
	}
	if r.Protocol != string(model.GRPC) {
		distro = append(distro, LostUpdate)
	}
	if load, _ := scenarioOf(r).registryLoad(); r.Protocol == string(model.GRPC) || load.Mixed() {
		distro = append(distro, StaleConnection)
	}
	var tolerances []Tolerance
	switch name {
	case ownNode:
		return append(distro, FormerMember, ForwardedHeartbeat)
	case "nacos":
		tolerances = append(distro, LateHeartbeat, WallClock)
	case "r-nacos":
		tolerances = append(distro, LateHeartbeat, WallClock, NeedsMajority)
	case "etcd":
		tolerances = []Tolerance{NeedsMajority, PausedLeader}
	case "zookeeper":
		tolerances = []Tolerance{NeedsMajority}
	case "consul":
		tolerances = []Tolerance{NeedsMajority, SlowFailover}
	case "eureka", "eureka-preserving":
		tolerances = []Tolerance{UnreplicatedWrite, MemoryOnly, LateHeartbeat, WallClock}
	case "nats":
		tolerances = []Tolerance{WallClock, NeedsMajority, SlowFailover, StaleRoute}
	}
	if r.Blockage != nil {
		tolerances = append(tolerances, GoroutineLeak)
	}
	if name == "nats" || strings.HasPrefix(name, "nats-server ") { // as --registry and muster find name it
		tolerances = append(tolerances, FailedDiskCall)
	}
	return tolerances
}

// optionServer is the key in run.Run.Options that names the server of a run of muster find.
const optionServer = "server"

// The keys in run.Run.Options for a cluster that muster did not start: its nodes, and the name of its driver.
const (
	optionTarget         = "target"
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
	case r.Options[optionTarget] != "": // older releases name the driver only in the replay command
		system = "nacos"
		arguments := strings.Fields(r.Replay)
		if at := slices.Index(arguments, "--registry"); at >= 0 && at+1 < len(arguments) {
			system = arguments[at+1]
		}
	}
	name, version, _ = strings.Cut(system, "@")
	return name, version
}
