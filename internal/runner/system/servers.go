package system

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/gocommand"
	"muster/model/run"
	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// usual returns what every description begins with: nodes that muster starts on simulated machines.
func usual(server Server) Description {
	can := Capabilities{StartNodes: true, InjectFaults: true, ReadLinearizably: true}
	return Description{
		Server: server, Placement: Placement{Stage: scenarios.StageSimulated}, Contract: Contract{Can: can},
	}
}

// OwnElection is the time in which muster's node promises to replace a leader. Its followers miss the leader after at
// most three election timeouts of 1 s, and a second round of votes takes up to two more.
const OwnElection = 5 * time.Second

// OwnNode describes muster's node.
func OwnNode() Description {
	settings := Settings{Ranges: nacos.NodeRanges(), Assess: nacos.AssessNode, AssessDrawn: nacos.AssessNode}
	settings.Smallest = registries.SmallestSizes(settings.Ranges)
	settings.Smallest["snapshot-every"] = "16" // it has no range, because a search ties it to a case's faults
	d := usual(Server{Kind: KindOwnNode, Name: "muster's node", Settings: settings})
	d.Design = registries.Promises{Leads: true, Persistent: true, Linearizable: true, Agrees: true}
	d.Timers = Timers{Renewal: UsualRenewal}
	d.Properties = slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		return p == verdict.MonotonicReads
	})
	d.Weaknesses = scenarios.NodeWeaknesses(false)
	d.Traits = &run.Traits{
		KeepsOverrides: true, WritesToLeader: true, RaftPort: run.RaftPort, MembersPort: run.MembersPort,
		AnyNodeServes: true, TakesDetours: true, HidesOldConnections: true, DiscountsPauses: true,
		Shows:    new(nacosShows),
		Promised: map[string]time.Duration{facts.BoundElect: OwnElection},
	}
	d.Can.Simulate = true
	d.Can.Upgrade = true // to a copy of itself
	d.Can.ServeAsOwnNode = true
	d.Can.SpeakNacos = true
	d.Can.StandInForProvider = true
	return d
}

// Node describes a program that has the command line and the contract of muster's node.
func Node(program Program) Description {
	d := OwnNode()
	d.Server.Kind = KindUsersNode
	d.Server.Name = program.Package
	d.Server.ID = program.Package
	d.Server.Source = program.Package
	d.Server.Program = program
	d.Server.Settings.Assess = assessOtherNode
	d.Weaknesses = scenarios.NodeWeaknesses(true)
	isCheckout := isOwnNode(program.Package) // an edit does not release muster's node from its promises
	d.Traits.WritesToLeader = isCheckout
	d.Can.ServeAsOwnNode = isCheckout
	if !isCheckout {
		dropOwnPromises(d.Traits)
		d.Server.Settings.Smallest = nil // it has declared none
	}
	d.Traits.MembersPort = 0 // it may have its Raft on that port
	return d
}

// dropOwnPromises clears the traits that another implementation of muster's node need not have.
func dropOwnPromises(t *run.Traits) {
	t.AnyNodeServes = false
	t.TakesDetours = false
	t.HidesOldConnections = false
	t.DiscountsPauses = false
	t.Promised = nil
}

// isOwnNode reports whether a folder holds the main package of muster's node, in any copy of muster's module.
func isOwnNode(folder string) bool {
	root := filepath.Join(folder, "..", "..")
	if filepath.Clean(folder) != filepath.Join(root, "cmd", "registry") {
		return false
	}
	isOwn, _ := gocommand.IsOwnModule(root) // the build reports a go.mod that cannot be read
	return isOwn
}

// Finding describes a known bug or a store of package findings. Its scenario has its own expectations and bounds.
func Finding() Description {
	d := OwnNode()
	d.Server.Kind = KindFinding
	d.Properties = checker.Properties
	return d
}

// assessOtherNode is the Assessor of another implementation. That may have any of Nacos's properties, and refuses a
// flag that it does not know.
func assessOtherNode(tuning registries.Tuning) (registries.Effect, error) {
	effect, err := nacos.AssessCompatible(tuning)
	isFlag := func(name string) bool { return !strings.Contains(name, ".") }
	effect.Unchecked = slices.DeleteFunc(effect.Unchecked, isFlag)
	return effect, err
}

// nacosLibrary is the library of every registry that speaks Nacos's protocols.
func nacosLibrary() *registries.Library { return nacos.Registry{}.Facts().Library }

// Registry describes a version of the registry that a driver declares. If version is empty, it is unknown.
func Registry(driver registries.Registry, version string) Description {
	facts := driver.Facts()
	assess := func(tuning registries.Tuning) (registries.Effect, error) {
		tuning.Version = version
		return registries.Assess(driver, tuning)
	}
	id := strings.TrimSuffix(facts.Name+"@"+version, "@")
	d := usual(Server{
		Kind: KindBuiltIn, Name: facts.Name, ID: id, Source: id, Driver: driver, Version: version, Ports: facts.Ports,
		Settings: Settings{
			Ranges: facts.Ranges, Smallest: registries.SmallestSizes(facts.Ranges), Assess: assess, AssessDrawn: assess,
		},
	})
	d.Clients.Library = facts.Library
	if facts.Library == nil && !facts.Own {
		d.Clients.Library = nacosLibrary()
	}
	d.Clients.Store = facts.Store
	d.Triggers = triggersOf(facts, version)
	d.Design = facts.Promises
	d.Timers = timersOf(facts)
	d.Properties = promisedBy(facts)
	d.Unpromised = facts.Unpromised
	d.Weaknesses = facts.Weaknesses
	d.Tolerances = facts.Tolerances
	d.Traits = TraitsOf(facts)
	d.Can.Simulate = facts.Guest != nil
	d.Can.RestoreDefaults = true
	d.Can.ProbeInstances = facts.Probes
	d.Can.CompactHistory = facts.Compacts
	d.Can.SpeakNacos = !facts.Own
	d.Can.StandInForProvider = !facts.Own // each library stores its instances in its own way
	return d
}
