package fit

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Inapplicable returns why a scenario of the catalog says nothing about a registry, or "". It assumes that nodes can be
// upgraded.
func Inapplicable(d system.Description, scenario scenarios.Scenario) string {
	if slices.ContainsFunc(scenario.Plan.Kinds(), func(k run.Kind) bool { return k.Family() == run.DefectFamily }) {
		return "it switches on a defect of muster's own node"
	}
	if why := onlyOurs(d, scenario); why != "" {
		return why
	}
	for _, step := range scenario.Plan {
		if why := ineffective(d, step.Fault); why != "" {
			return why
		}
	}
	testsOnlyPushes := scenario.IsBuiltIn() && !hasSteps(scenario) && scenario.Load.Subscribers > 0
	if testsOnlyPushes && d.Design.NoWatch {
		return "it tests only subscribers, and " + d.Server.Name + " promises no pushes"
	}
	for property := range scenario.Expect {
		promised := property != verdict.Exercised && d.Promises(property)
		if promised || property == verdict.Listed {
			return ""
		}
	}
	return "it judges only what " + d.Server.Name + " does not promise"
}

// ineffective returns why a fault cannot be injected into a registry or cannot affect it, or "".
func ineffective(d system.Description, fault scenarios.Fault) string {
	pushesOverUDP := d.Can.SpeakNacos && !d.Design.NoWatch
	switch kind := fault.Kind; {
	case !kind.Has(run.ChangesBuild) && Takes(kind) != nil:
		return "it changes the members or their addresses, which muster can do only for its own node"
	case fault.Port != 0 && !d.Can.SpeakNacos && !slices.Contains(d.Server.Ports, fault.Port):
		return "it closes one of Nacos's ports"
	case kind.HasOnly(run.AffectsDatagrams) && !pushesOverUDP:
		return "it disturbs Nacos's pushes over UDP"
	case d.Design.Persistent || d.Design.Disk:
	case kind.Family() == run.DiskFamily || kind.Has(run.DuringWrite|run.ReplacesData):
		return "it injects disk faults, and " + d.Server.Name + " promises no persistence"
	}
	return ""
}

// onlyOurs returns why a scenario does not fit a registry, or "" if it does.
func onlyOurs(d system.Description, scenario scenarios.Scenario) string {
	ownFlags := len(scenario.Cluster.Arguments) > 0 && scenario.IsBuiltIn() && !shortensLog(scenario)
	switch load := scenario.Load; {
	case needsSnapshots(scenario) && len(shortLog(d)) == 0:
		return "it needs snapshots within seconds; " +
			cmp.Or(SnapshotAdvice(d), "muster knows of no setting of "+d.Server.Name+" for that")
	case needsSnapshots(scenario) && !d.Can.SpeakNacos: // see withShortLog
	case scenario.Cluster.Accounts != nil:
		return "its clients log in with Nacos accounts"
	case ownFlags || len(scenario.Cluster.Failpoints) > 0:
		return "it starts its nodes with flags or defects that only muster's own node has"
	case load.Protocol == model.GRPC && !d.Can.SpeakNacos:
		return "its clients use Nacos's gRPC protocol"
	case load.Servers > 0:
		return "it needs the registry to probe its instances"
	case len(load.Scripted) > 0 && !d.Can.SpeakNacos && !hasOnlySteadyScripts(scenario):
		return "its scripts use Nacos's API"
	case slices.ContainsFunc(load.Scripted, registersPersistent) && !d.Design.Persistent:
		return "its scripts register persistent instances, and " + d.Server.Name + " promises no persistence"
	}
	for _, kind := range scenario.Plan.Kinds() {
		if kind.Fault().Names == run.NamesClients && !d.Can.SpeakNacos {
			return fmt.Sprintf("its step %s uses Nacos's API; of the operations, only %s works with every registry",
				kind, run.KindDrainNode)
		}
	}
	return unfitVariety(d, scenario)
}

func registersPersistent(script model.Scripted) bool {
	registers := slices.ContainsFunc(script.Actions, func(a model.Action) bool { return a.Do == model.Register })
	return registers && !script.Ephemeral
}

// Takes returns an error that wraps execution.ErrUnsupported for a fault that only muster's own node supports, and
// for an upgrade, which needs a second version.
func Takes(kind run.Kind) error {
	if kind.Has(run.ChangesBuild) {
		return fmt.Errorf("%w: name the version to upgrade to with --node-next", execution.ErrUnsupported)
	}
	if kind.Family() == run.MembershipFamily || kind.Family() == run.DefectFamily || kind.Has(run.ChangesAddress) {
		return fmt.Errorf("%w: this fault requires muster's own node", execution.ErrUnsupported)
	}
	return nil
}

// Skips returns why a run of the whole catalog leaves out a scenario, or "".
func Skips(d system.Description, scenario scenarios.Scenario) string {
	if profile := d.Server.Profile; profile != "" && !slices.Contains(scenario.Profiles, profile) {
		return "they do not support the profile " + string(profile)
	}
	if family, isFamily := scenario.Family(); isFamily {
		return skipsFamily(d, family)
	}
	if a := d.Clients.Applications; a.Provider != "" && a.Consumer == "" && scenario.Plan.NamesConsumers() {
		return "they need a --consumer"
	}
	if d.Server.Is(system.AnyRegistry) {
		if why := Inapplicable(d, scenario); why != "" {
			return why
		}
	}
	if Upgrades(scenario) && !d.Can.Upgrade {
		return "it needs a version to upgrade to, from --node-next"
	}
	return ""
}

// Upgrades reports whether a scenario upgrades nodes to another build.
func Upgrades(s scenarios.Scenario) bool { return run.AnyHas(s.Plan.Kinds(), run.ChangesBuild) }
