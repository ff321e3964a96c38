package fit

import (
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Host says what this computer lacks for live runs. Each string is a cause, or empty if nothing is missing.
type Host struct {
	// NoNamespaces is why all processes share the loopback interface.
	NoNamespaces string
	// NoRelay is why packets cannot be delayed or lost, and NoReset why connections cannot be reset, in namespaces.
	NoRelay, NoReset string
	// NoMount is why nodes cannot have disks of their own.
	NoMount string
	// LacksFakeTime is set if libfaketime is not installed.
	LacksFakeTime bool
}

// NotApplicableError says that a scenario cannot run on a system. A batch or a suite skips such a scenario.
type NotApplicableError struct {
	Scenario, System string
	// Why gives the cause, and the remedy if there is one.
	Why string
}

func (e *NotApplicableError) Error() string {
	return fmt.Sprintf("%s is not applicable to %s: %s", e.Scenario, e.System, e.Why)
}

// RunsOnHost reports whether muster starts the nodes as real processes, so that [OnHost] needs a true Host.
func RunsOnHost(d system.Description) bool { return d.Can.StartNodes && !d.Placement.IsSimulated() }

// OnHost returns a *NotApplicableError if a live run of a scenario, fitted or not, could not start on a host, or could
// not inject a fault of its plan. Optional and drawn faults, and those of the catalog, may be skipped, unless the
// scenario has no others: see [MaySkip]. It returns nil for simulated machines and for a target.
func OnHost(d system.Description, scenario scenarios.Scenario, host Host) error {
	if !RunsOnHost(d) {
		return nil
	}
	scenario = scenario.Scheduled(SystemOf(d, scenario)) // by default, real nodes get no servers to probe
	refuse := func(format string, arguments ...any) error {
		return &NotApplicableError{scenario.Name, "real processes", fmt.Sprintf(format, arguments...)}
	}
	if need := needsNamespaces(d, scenario); need != "" && host.NoNamespaces != "" {
		return refuse("%s, which needs %s", need, host.missingNamespaces())
	}
	if len(scenario.Cluster.Zones) > 0 && host.NoRelay != "" {
		return refuse("it delays packets between cluster.zones, but %s; use muster simulate", host.NoRelay)
	}
	anyHarms := false
	for _, fault := range faultsOf(scenario) {
		why := obstacle(d, fault, host)
		if why != "" && !fault.Optional {
			return refuse("%s cannot be injected: %s", fault.Kind, why)
		}
		anyHarms = anyHarms || why == "" && !fault.Kind.Ends()
	}
	if skipped := MaySkip(d, scenario, host); len(skipped) > 0 && !anyHarms {
		return refuse("%s cannot be injected: %s", skipped[0].What, skipped[0].Why)
	}
	return nil
}

// MaySkip returns the kinds of optional and drawn faults that a live run on a host skips when they are due.
func MaySkip(d system.Description, scenario scenarios.Scenario, host Host) (skipped []run.Omission) {
	for _, fault := range faultsOf(scenario) {
		o := run.Omission{Kind: run.NotInjected, What: string(fault.Kind), Why: obstacle(d, fault, host)}
		if fault.Optional && o.Why != "" && !slices.Contains(skipped, o) {
			skipped = append(skipped, o)
		}
	}
	return skipped
}

// SetsClocks reports whether a scenario may inject a clock fault into real processes.
func SetsClocks(s scenarios.Scenario) bool {
	isOfClock := func(f scenarios.Fault) bool { return f.Kind.Family() == run.ClockFamily }
	return slices.ContainsFunc(faultsOf(s), isOfClock)
}

// faultsOf returns the faults of a scenario's plan, and an optional one for each kind that it may draw. The faults of
// the catalog are optional, because its scenarios are written for simulated machines, and run in part elsewhere. A step
// such as an upgrade is not: without it, a node would stay down.
func faultsOf(s scenarios.Scenario) (faults []scenarios.Fault) {
	isBuiltIn := s.IsBuiltIn()
	for _, step := range s.Plan {
		step.Fault.Optional = step.Fault.Optional || isBuiltIn && !step.Fault.Kind.Ends()
		faults = append(faults, step.Fault)
	}
	if s.Draw != nil {
		for _, kind := range s.Draw.Kinds {
			faults = append(faults, scenarios.Fault{Kind: kind, Optional: true})
		}
	}
	return faults
}

// needsNamespaces returns what a scenario does, apart from its faults, that the loopback interface does not allow.
func needsNamespaces(d system.Description, s scenarios.Scenario) string {
	switch {
	case s.Load.Servers > 0 || s.Load.SteadyCalls.Servers || d.Can.ProbeInstances:
		return "its nodes probe instances at made-up addresses"
	case slices.ContainsFunc(s.Load.Scripted, model.Scripted.Sends):
		return "its scripts can make a node contact any address"
	case len(s.Cluster.Zones) > 0:
		return "it delays packets between cluster.zones"
	}
	return ""
}

func (h Host) missingNamespaces() string {
	return fmt.Sprintf("network namespaces (%s); run as root on Linux with iproute2 and without --loopback, or use "+
		"muster simulate", h.NoNamespaces)
}

// obstacle returns why a fault cannot be injected into real processes, with the remedy, or "".
func obstacle(d system.Description, fault scenarios.Fault, host Host) string {
	const simulate = "; use muster simulate"
	kind := fault.Kind
	isOwnNode := d.Server.Is(system.AnyNode)
	switch why := NeverLive(kind, fault.Parameters); {
	case kind.Has(run.CutsPower) && !kind.Has(run.AtCall): // why has a remedy of its own
		return why + ", or muster simulate"
	case why != "":
		return why + simulate
	case kind.Has(run.ChangesBuild) && !isOwnNode && !d.Can.Upgrade:
		return "name the version to upgrade to with --node-next"
	case kind.Has(run.ChangesBuild | run.Operates):
	case Takes(kind) != nil && !isOwnNode:
		return "it needs muster's own node; choose another scenario"
	case kind.Ends(): // it is skipped only together with its fault
	case kind.Has(run.AffectsLinks) && host.NoNamespaces != "":
		return "it needs " + host.missingNamespaces()
	case kind.Has(run.ResetsConnections) && host.NoReset != "":
		return host.NoReset + simulate
	case NeedsRelay(kind, fault.Parameters) && host.NoRelay != "":
		return host.NoRelay + simulate
	case kind.Has(run.FillsDisk) && host.NoMount != "":
		return "it needs a tmpfs, which cannot be mounted here (" + host.NoMount + "); run as root on Linux, or use " +
			"muster simulate"
	case kind.Family() != run.ClockFamily:
	case slices.ContainsFunc(fault.On, namesClients):
		return "clients and applications share the host's clock; aim it at nodes, or use muster simulate"
	case isOwnNode:
	case !d.Server.Driver.Facts().Java:
		return d.Server.Name + " shares the host's clock, because libfaketime works only for Java servers" + simulate
	case host.LacksFakeTime:
		return "libfaketime is missing; install it with apt-get install libfaketime"
	}
	return ""
}

// namesClients reports whether a role names machines other than nodes.
func namesClients(role scenarios.Role) bool {
	ofNodes := []scenarios.Role{
		scenarios.Leader, scenarios.Follower, scenarios.Followers, scenarios.Any, scenarios.Others, scenarios.All,
		scenarios.Victims,
	}
	prefixes := []scenarios.Role{"node:", scenarios.NodeOf(""), scenarios.ResponsibleFor(""), scenarios.InZone("")}
	hasPrefix := func(prefix scenarios.Role) bool { return strings.HasPrefix(string(role), string(prefix)) }
	return !slices.Contains(ofNodes, role) && !slices.ContainsFunc(prefixes, hasPrefix)
}

// NeedsRelay reports whether a fault affects only some of the packets on its links, so that a live stage must see each.
func NeedsRelay(kind run.Kind, p scenarios.Parameters) bool {
	return kind.Has(run.DegradesLinks) || p.HalfOpen
}

// NeverLive returns why no host can inject a fault into real processes, or "".
func NeverLive(kind run.Kind, p scenarios.Parameters) string {
	switch {
	case kind.Has(run.AtCall):
		return "muster does not intercept the system calls of a real process"
	case kind.Has(run.CutsPower):
		return "a process cannot lose power, because the kernel keeps what it wrote; use kill instead"
	case kind.Has(run.ChangesAddress | run.AffectsQueries):
		return "clients of real processes connect to fixed IP addresses"
	case kind.Has(run.IgnoresSyncs):
		return "the kernel cannot be made to ignore fsync"
	case kind.Has(run.FailsWrites):
		return "processes use the host's disk, which cannot be made to fail"
	case kind.Has(run.SlowsSyncs):
		return "processes use the host's disk, which cannot be slowed down"
	case kind.Has(run.HoldsPackets):
		return "packets cannot be held back and delivered at the heal"
	case kind.Family() == run.SchedulingFamily:
		return "muster does not control the scheduler of a real process"
	case p.Port != 0 || p.UDP:
		return "live cuts redirect whole addresses, not single ports or protocols"
	case p.Rejects:
		return "live cuts can only drop packets, not reject them"
	}
	return ""
}
