package simulated

import (
	"slices"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/model/secret"
)

// forGuests is the reason for the environment of simulated machines.
const forGuests = "simulated machines have this environment"

// Changes returns what Boot gives the nodes, besides what the deployment asks for.
func (s *Stage) Changes(d execution.Deployment) []run.Change {
	server := s.programs.nodes()
	if server.system.Server.Is(system.AnyNode) {
		return append(stage.Variables(s.programs.registry.Env, nil, forGuests), stage.Insecure())
	}
	nodes := s.nodeMachines(d.Cluster.Nodes)
	return stage.ChangedSettings(len(nodes), func(self int) []run.Change {
		l, _ := server.launch(self, nodes, d) // Boot reports the error
		secrets := secret.NewSet(server.secrets...)
		for i, variable := range l.environment {
			l.environment[i] = secrets.Hide(variable)
		}
		own := d.Cluster.SettingsOf(nodes[self].Name)
		return append(l.changes, stage.Variables(slices.Concat(l.environment, server.Env), own, forGuests)...)
	})
}
