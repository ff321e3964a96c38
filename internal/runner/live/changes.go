package live

import (
	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// Changes returns what Boot has given the nodes, besides what the deployment asks for.
func (s *Stage) Changes(d execution.Deployment) []run.Change {
	if s.system.Server.Is(system.AnyNode) {
		changes := []run.Change{stage.Insecure()}
		if _, shared := s.host.(*loopback); shared {
			changes = append(changes, run.Change{Name: healthChecksFlag, Value: "false", Default: "true",
				Why: "on the loopback interface, probes of made-up addresses would leave the host"})
		}
		return changes
	}
	return stage.ChangedSettings(d.Cluster.Nodes, func(self int) []run.Change {
		tuning := stage.Tuning(d, scenarios.NodeName(self+1), false)
		effect, _ := s.system.Server.Settings.Assess(tuning) // fitting a scenario reports the error
		return effect.Changes
	})
}
