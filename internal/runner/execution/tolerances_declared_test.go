package execution_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/findings"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	"muster/registries/known"
	"muster/registries/nacos"
	"muster/scenarios"
)

// A run must get the same verdicts whether or not it has recorded its tolerances. If a driver's declaration changes,
// list the difference here: run.Run.PresumedTolerances is frozen.
func TestDeclaredTolerancesAgreeWithTheFallback(t *testing.T) {
	type options = map[string]string
	type system struct {
		options   options
		declared  *run.Weaknesses
		simulated bool
	}
	systems := []system{
		{nil, scenarios.NodeWeaknesses(false), true},
		{options{run.OptionNode: "./mine"}, scenarios.NodeWeaknesses(true), true},
		{options{run.OptionRegistry: "nacos@1.4.8"}, nacos.Registry{}.Facts().Weaknesses, false},
	}
	for _, registry := range known.All() {
		facts := registry.Facts()
		target := options{"target": "a:1", "target-registry": facts.Name}
		systems = append(systems, system{target, facts.Weaknesses, false})
		if facts.Guest != nil {
			server := simulated.RegistryServer(registry, facts.Versions[0])
			systems = append(systems, system{server.Options, server.Weaknesses, true})
		}
	}
	for _, finding := range slices.Concat(findings.All(), findings.Stores()) {
		server := finding.Server(finding.Has)
		systems = append(systems, system{server.Options, server.Weaknesses, true})
	}
	newer := []verdict.Tolerance{
		verdict.ClientTimeout, verdict.ProbeTimeout, verdict.PeerTimeout, verdict.EmptyNode, verdict.AccountsNeedLeader,
		verdict.UnseenChange, verdict.ForcedDelete, verdict.LateDeregistration, verdict.TokenClock,
		verdict.DriftedTimer, verdict.StartNeedsDisk, verdict.EndedGoroutines, verdict.StalledWork,
	}
	loads := []model.Load{
		{Protocol: model.HTTP}, {Protocol: model.GRPC}, {Protocol: model.HTTP, Variety: model.Variety{GRPCShare: 0.5}},
	}
	for _, s := range systems {
		require.NotNil(t, s.declared, "%v", s.options)
		for _, load := range loads {
			details, err := json.Marshal(map[string]model.Load{"load": load})
			require.NoError(t, err)
			for _, profile := range []scenarios.Profile{scenarios.Nacos1, scenarios.Nacos2} {
				r := run.Run{
					Options: s.options, Profile: string(profile), Protocol: string(load.Protocol), Details: details,
				}
				agree := func() {
					declared := execution.TolerancesOf(r, load, s.declared)
					declared = slices.DeleteFunc(declared, func(t verdict.Tolerance) bool {
						return slices.Contains(newer, t)
					})
					slices.Sort(declared)
					require.ElementsMatch(t, execution.TolerancesOf(r, load, nil), slices.Compact(declared),
						"%v, %s, %s", s.options, profile, details)
				}
				agree()
				if s.simulated {
					r.Blockage = &run.Blockage{}
					agree()
				}
			}
		}
	}
}

func TestAScriptHasTheTolerancesOfItsOwnProtocol(t *testing.T) {
	declared := &run.Weaknesses{HTTP: []string{"lost-update"}, GRPC: []string{"stale-connection"}}
	for _, test := range []struct {
		load, script model.Protocol
		want         []verdict.Tolerance
	}{
		{model.HTTP, model.HTTP, []verdict.Tolerance{verdict.LostUpdate}},
		{model.GRPC, model.GRPC, []verdict.Tolerance{verdict.StaleConnection}},
		{model.HTTP, model.GRPC, []verdict.Tolerance{verdict.LostUpdate, verdict.StaleConnection}},
		{model.GRPC, model.HTTP, []verdict.Tolerance{verdict.LostUpdate, verdict.StaleConnection}},
	} {
		load := model.Load{Protocol: test.load, Scripted: []model.Scripted{{Protocol: test.script}}}
		require.Equal(t, test.want, execution.TolerancesOf(run.Run{}, load, declared), test)
	}
}
