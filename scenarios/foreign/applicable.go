package foreign

import (
	"fmt"
	"slices"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// Inapplicable returns why a scenario of the catalog says nothing about a registry, or "". It assumes that nodes can be
// upgraded.
func Inapplicable(scenario scenarios.Scenario, registry registries.Registry) string {
	facts := registry.Facts()
	if slices.ContainsFunc(scenario.Plan.Kinds(), func(k run.Kind) bool { return k.Family() == run.DefectFamily }) {
		return "it switches on a defect of muster's own node"
	}
	if why := onlyOurs(scenario, facts); why != "" {
		return why
	}
	for _, step := range scenario.Plan {
		if why := ineffective(step.Fault, facts); why != "" {
			return why
		}
	}
	for property := range scenario.Expect {
		promised := property != checker.Exercised && Promises(registry, property)
		if promised || property == checker.Listed {
			return ""
		}
	}
	return "it judges only what " + facts.Name + " does not promise"
}

// ineffective returns why a fault cannot be injected into a registry or cannot affect it, or "".
func ineffective(fault scenarios.Fault, facts registries.Facts) string {
	switch kind := fault.Kind; {
	case kind != run.KindUpgrade && Takes(kind) != nil:
		return "it changes the members or their addresses, which muster can do only for its own node"
	case fault.Port != 0 && facts.Own && !slices.Contains(facts.Ports, fault.Port):
		return "it closes one of Nacos's ports"
	case (kind == run.KindReorderingLink || kind == run.KindDuplicatingLink) && (facts.Own || facts.Promises.NoWatch):
		return "it disturbs Nacos's pushes over UDP"
	case facts.Promises.Persistent || facts.Promises.Disk:
	case kind.Family() == run.DiskFamily || kind == run.KindTornCrash || kind == run.KindWipeDisk ||
		kind == run.KindRestoreDisk:
		return "it injects disk faults, and " + facts.Name + " promises no persistence"
	}
	return ""
}

// Takes returns an error that wraps scenarios.ErrUnsupported for a fault that only muster's own node supports, and
// for an upgrade, which needs a second version.
func Takes(kind run.Kind) error {
	if kind == run.KindUpgrade {
		return fmt.Errorf("%w: name the version to upgrade to with --node-next", scenarios.ErrUnsupported)
	}
	if family := kind.Family(); family == run.MembershipFamily || family == run.DefectFamily || kind == run.KindMove {
		return fmt.Errorf("%w: this fault requires muster's own node", scenarios.ErrUnsupported)
	}
	return nil
}

// onlyOurs returns why a scenario does not fit a registry, or "" if it does.
func onlyOurs(scenario scenarios.Scenario, facts registries.Facts) string {
	ownFlags := len(scenario.Cluster.Arguments) > 0 && scenario.File == "" && !onlyShortensLog(scenario, facts)
	switch load := scenario.Load; {
	case scenario.Cluster.Accounts != nil:
		return "its clients log in with Nacos accounts"
	case ownFlags || len(scenario.Cluster.Failpoints) > 0:
		return "it starts its nodes with flags or defects that only muster's own node has"
	case load.Protocol == model.GRPC && facts.Own:
		return "its clients use Nacos's gRPC protocol"
	case load.Servers > 0:
		return "it needs the registry to probe its instances"
	case len(load.Scripted) > 0 && facts.Own:
		return "its scripts use Nacos's API"
	case slices.ContainsFunc(load.Scripted, registersPersistent) && !facts.Promises.Persistent:
		return "its scripts register persistent instances, and " + facts.Name + " promises no persistence"
	}
	for _, kind := range scenario.Plan.Kinds() {
		if kind.Fault().Names == run.NamesClients && facts.Own {
			return fmt.Sprintf("its step %s uses Nacos's API; of the operations, only %s works with every registry",
				kind, run.KindDrainNode)
		}
	}
	return unfitVariety(scenario, facts)
}

func registersPersistent(script model.Scripted) bool {
	registers := slices.ContainsFunc(script.Deeds, func(a model.Action) bool { return a.Do == model.Register })
	return registers && !script.Ephemeral
}
