package fit

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/scenarios"
)

func TestClockSkewHitsTheNodeThatExpiresInstances(t *testing.T) {
	target := func(d system.Description, s scenarios.Scenario) scenarios.Role {
		fitted, _, err := Adapt(d, s)
		require.NoError(t, err)
		return fitted.Plan[0].Fault.On[0]
	}
	skew := found(t, "clock-skew")
	assert.Equal(t, scenarios.Leader, target(system.Registry(etcd.Registry{}, ""), skew))
	assert.True(t, target(system.OwnNode(), skew).IsResponsible())
	assert.True(t, target(system.Registry(consul.Registry{}, ""), skew).IsResponsible(), "each agent has its own")
	skew.File = "mine.yaml"
	assert.True(t, target(system.Registry(etcd.Registry{}, ""), skew).IsResponsible(), "a file applies as written")
}

func TestAGroupLeavesOutWhatASystemCannotRun(t *testing.T) {
	d := system.Registry(etcd.Registry{}, "")
	accounts := found(t, "accounts")
	_, err := All(d, []scenarios.Scenario{accounts})
	require.ErrorContains(t, err, "Nacos accounts")
	accounts.IsImplied = true
	all, err := All(d, []scenarios.Scenario{accounts, found(t, "calm")})
	require.NoError(t, err)
	require.Len(t, all.Scenarios, 1)
	require.Equal(t, "accounts", all.NotRun[0].What)
}

func TestScenariosNeedWhatTheyTest(t *testing.T) {
	d := system.Registry(etcd.Registry{}, "")
	snapshots, pushes := found(t, "snapshot-installed"), found(t, "pushes-over-udp")
	require.Empty(t, Skips(d, snapshots)+Skips(d, pushes))
	fitted, _, err := Adapt(d, snapshots)
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.Empty(t, fitted.Load.Scripted)
	require.Equal(t, "8", fitted.Cluster.Settings["snapshot-count"])
	require.Equal(t, fitted.Plan[1].At-time.Second, fitted.Load.Variety.QuietFrom)

	d.Server.Kind = system.KindFile
	d.Server.Settings.Ranges = nil
	d.Design.NoWatch = true
	require.Contains(t, Skips(d, snapshots), "a range with compacts: true")
	require.Contains(t, Skips(d, pushes), "promises no pushes")
	require.Empty(t, Skips(d, found(t, "whole-registry")))
	pushes.File = "mine.yaml"
	require.Empty(t, Skips(d, pushes), "every file has subscribers by default")
}
