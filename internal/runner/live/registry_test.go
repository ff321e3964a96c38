package live

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/eureka"
	"muster/registries/nacos"
	"muster/scenarios"
)

// inRealTime fits a scenario to a registry on real processes.
func inRealTime(registry registries.Registry, s scenarios.Scenario) (scenarios.Scenario, error) {
	s, _, err := fit.Adapt(system.Registry(registry, "").OnProcesses(), s)
	return s, err
}

// A scenario asks of a registry what that promises, and no more.
func TestForRegistry(t *testing.T) {
	killed, err := scenarios.Find("leader-killed")
	require.NoError(t, err)

	fitted, err := inRealTime(etcd.Registry{}, killed)
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.Equal(t, killed.Expect.Without(verdict.Steady).Without(verdict.Probed), fitted.Expect,
		"etcd promises the rest")
	require.Equal(t, killed.Plan[0], fitted.Plan[0])
	require.Greater(t, fitted.Plan[1].At, killed.Plan[0].At+25*time.Second+fitted.Bounds.RemovedAfter,
		"a lease can end")
	require.Equal(t, []history.Condition{history.LeaderChanged}, fitted.Sometimes)
	require.Equal(t, 15*time.Second, fitted.Bounds.RemovedAfter)

	fitted, err = inRealTime(eureka.Registry{}, killed)
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.NotContains(t, fitted.Expect, verdict.Linearizable)
	require.NotContains(t, fitted.Expect, verdict.Durable)
	require.NotContains(t, fitted.Expect, verdict.NoLoss, "its servers come to agree some time")
	require.Zero(t, fitted.Load.PersistentClients)
	require.Empty(t, fitted.Sometimes)
	require.Equal(t, []scenarios.Role{scenarios.Any}, fitted.Plan[0].Fault.On, "nobody leads")
	require.Equal(t, []scenarios.Role{scenarios.Leader}, killed.Plan[0].Fault.On, "the scenario itself is as it was")

	fitted, err = inRealTime(consul.Registry{}, killed)
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.Equal(t, 50*time.Second, fitted.Bounds.Converge)
	require.Greater(t, fitted.Lasts, fitted.Plan[1].At+fitted.Bounds.Converge, "there is time after the restart")

	drawn, err := scenarios.Find("anything-goes")
	require.NoError(t, err)
	fitted, err = inRealTime(eureka.Registry{}, drawn)
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.NotContains(t, fitted.Expect, verdict.NoLoss, "faults that the seed draws are faults, too")

	fitted, err = inRealTime(nacos.Registry{}, killed)
	require.NoError(t, err)
	require.Equal(t, []model.ReadMode{model.ReadLocal}, fitted.Load.ReadModes)
	require.NotContains(t, fitted.Expect, verdict.Linearizable)
	require.Equal(t, killed.Bounds.Converge, fitted.Bounds.Converge)

	for name, why := range map[string]string{"connections-move": "gRPC", "members-change": ""} {
		scenario, err := scenarios.Find(name)
		require.NoError(t, err)
		_, err = inRealTime(etcd.Registry{}, scenario)
		if why == "" {
			require.NoError(t, err, "unsupported faults are skipped with a reason")
			continue
		}
		require.ErrorContains(t, err, why)
	}
}

// A fault lasts until the nodes serve again that it took away, and the end of the run is put off by what that takes.
func TestAFaultLastsUntilNodesServeAgain(t *testing.T) {
	stage := newStage(Options{Release: &Release{Registry: etcd.Registry{}}})
	stage.host, stage.began = &loopback{}, time.Now()
	var w witness
	node := w.process(t, "ready-then-sleep")
	stage.processes["n1"] = node
	require.NoError(t, node.start())
	for number, injection := range []execution.Injection{
		{Kind: run.KindKill}, {Kind: run.KindRestart, Undone: []int{1}},
	} {
		injection.Number, injection.Machines = number+1, []string{"n1"}
		_, err := stage.Inject(t.Context(), injection)
		require.NoError(t, err)
	}
	select {
	case <-node.ready:
	default:
		require.Fail(t, "the restart is over, and the node does not serve")
	}
	require.Positive(t, stage.Delay())
}
