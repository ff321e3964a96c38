package fit

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/eureka"
	"muster/registries/nacos"
	"muster/scenarios"
)

// operated returns a system as a target with some nodes, whose commands inject all faults except the kinds in lacked.
func operated(d system.Description, nodes int, lacked ...run.Kind) system.Description {
	var urls []string
	for number := range nodes {
		urls = append(urls, fmt.Sprintf("http://node%d.invalid:1", number))
	}
	d = d.OnTarget(urls)
	d.Can.InjectFaults = true
	d.Placement.Covers = func(plan scenarios.Plan) error {
		if slices.ContainsFunc(plan.Kinds(), func(k run.Kind) bool { return slices.Contains(lacked, k) }) {
			return errors.New("there are no commands for that")
		}
		return nil
	}
	return d
}

func adapted(t *testing.T, d system.Description, name string) (scenarios.Scenario, []run.Omission) {
	s, err := scenarios.Find(name)
	require.NoError(t, err)
	s, omitted, err := Adapt(d, s)
	require.NoError(t, err)
	require.NoError(t, s.Validate())
	return s, omitted
}

func TestLiveRunsKeepTheEpisodesThatTheyCanInject(t *testing.T) {
	own := system.OwnNode()
	asNacos := own
	asNacos.Server.ImitatesNacos = true
	for name, c := range map[string]struct {
		system   system.Description
		episodes int
	}{
		"own processes":           {own.OnProcesses(), 8},
		"no namespaces":           {WithHost(own.OnProcesses(), Host{NoNamespaces: "not root"}), 4},
		"slow restarts":           {system.Registry(nacos.Registry{}, "").OnProcesses(), 8},
		"a target":                {operated(own, 3), 8},
		"a target without a kill": {operated(own, 3, run.KindKill), 4},
		"as Nacos":                {asNacos, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s, omitted := adapted(t, c.system, "clock-storm")
			require.Len(t, s.Episodes(), c.episodes)
			require.Greater(t, s.Load.Stop, s.Plan[len(s.Plan)-1].At)
			const claim = "A deposed leader with such a clock serves no stale read"
			if c.episodes == 8 {
				require.Contains(t, s.Claim, claim)
				require.NotContains(t, fmt.Sprint(omitted), "claim")
			} else {
				require.NotContains(t, s.Claim, claim)
				require.Contains(t, fmt.Sprint(omitted), claim)
			}
		})
	}
	_, omitted := adapted(t, own.OnProcesses(), "far-leader")
	require.Contains(t, fmt.Sprint(omitted), "the claim of far-leader clogged-link cannot be injected")
}

func TestEachScenarioClaimsLessWithoutItsEpisodes(t *testing.T) {
	for _, s := range scenarios.Catalog() {
		first := s.WithoutEpisodes()
		hasTwoActs := len(first.Plan) > 0 && len(s.Episodes()) > 0
		require.Equal(t, hasTwoActs, len(first.Claim) < len(s.Claim), s.Name)
	}
}

func TestPlansReachAllNodesOfALargerTarget(t *testing.T) {
	for _, name := range []string{"rolling-restart", "rolling-upgrade", "connections-rolling-restart"} {
		s, _ := adapted(t, operated(system.OwnNode(), 5), name)
		require.Len(t, s.Plan, 10, "two of five nodes are no majority for an episode")
		require.Equal(t, []scenarios.Role{scenarios.Node(5)}, s.Plan[8].Fault.On)
		require.Greater(t, s.Load.RollCalls[len(s.Load.RollCalls)-1].From, s.Plan[9].At)
	}
	s, err := scenarios.Find("rolling-restart")
	require.NoError(t, err)
	s, err = s.Edited(map[string]string{"cluster.nodes": "5"})
	require.NoError(t, err)
	require.Len(t, s.Plan, 10)
}

func TestATargetIsJudgedByItsOwnSettings(t *testing.T) {
	for _, driver := range []registries.Registry{eureka.Registry{}, consul.Registry{}} {
		d := system.Registry(driver, "")
		started, _ := adapted(t, d.OnProcesses(), "leader-killed")
		running, _ := adapted(t, operated(d, 3), "leader-killed")
		require.Greater(t, running.Bounds.OrDefaults().Converge, started.Bounds.OrDefaults().Converge, d.Server.Name)
	}
	d := operated(system.Registry(etcd.Registry{}, ""), 3)
	usual, _ := adapted(t, d, "leader-killed")
	s, err := scenarios.Find("leader-killed")
	require.NoError(t, err)
	s.Cluster.Settings = map[string]string{"election-timeout": "10000"}
	s, omitted, err := Adapt(d, s)
	require.NoError(t, err)
	require.Greater(t, s.Bounds.OrDefaults().Elect, usual.Bounds.OrDefaults().Elect)
	require.NotContains(t, fmt.Sprint(omitted), "cluster.settings")
}
