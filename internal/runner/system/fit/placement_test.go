package fit

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/eureka"
	"muster/scenarios"
)

// operated returns a system as a target with some nodes and commands for its faults.
func operated(d system.Description, nodes int) system.Description {
	var urls []string
	for number := range nodes {
		urls = append(urls, fmt.Sprintf("http://node%d.invalid:1", number))
	}
	d = d.OnTarget(urls)
	d.Can.InjectFaults = true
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

func TestPlansReachAllNodesOfALargerTarget(t *testing.T) {
	for _, name := range []string{"rolling-restart", "rolling-upgrade", "connections-rolling-restart"} {
		s, _ := adapted(t, operated(system.OwnNode(), 5), name)
		require.Len(t, s.Plan, 10)
		require.Equal(t, []scenarios.Role{scenarios.Node(5)}, s.Plan[8].Fault.On)
		require.Greater(t, s.Lasts, s.Plan[9].At+s.Bounds.OrDefaults().Converge+3*s.Load.SteadyCalls.Hold)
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
