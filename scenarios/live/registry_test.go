package live

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/testing/slow"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/etcd/etcdclient"
	"muster/registries/eureka"
	"muster/registries/fetch"
	"muster/registries/nacos"
	"muster/registries/registrytest"
	"muster/scenarios"
)

// A scenario asks of a registry what that promises, and no more.
func TestForRegistry(t *testing.T) {
	killed, err := scenarios.Find("leader-killed")
	require.NoError(t, err)

	fitted, err := ForRegistry(killed, etcd.Registry{})
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.Equal(t, killed.Expect, fitted.Expect, "etcd promises all of it")
	require.Equal(t, killed.Plan, fitted.Plan)
	require.Equal(t, []checker.Condition{checker.LeaderChanged}, fitted.Sometimes)
	require.Equal(t, 15*time.Second, fitted.Bounds.RemovedAfter)

	fitted, err = ForRegistry(killed, eureka.Registry{})
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.NotContains(t, fitted.Expect, checker.Linearizable)
	require.NotContains(t, fitted.Expect, checker.Durable)
	require.NotContains(t, fitted.Expect, checker.NoLoss, "its servers come to agree some time")
	require.Zero(t, fitted.Load.PersistentClients)
	require.Empty(t, fitted.Sometimes)
	require.Equal(t, []scenarios.Role{scenarios.Any}, fitted.Plan[0].Fault.On, "nobody leads")
	require.Equal(t, []scenarios.Role{scenarios.Leader}, killed.Plan[0].Fault.On, "the scenario itself is as it was")

	fitted, err = ForRegistry(killed, consul.Registry{})
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.Equal(t, 50*time.Second, fitted.Bounds.Converge)
	require.Greater(t, fitted.Lasts, 36*time.Second+fitted.Bounds.Converge, "there is time for it after the restart")

	drawn, err := scenarios.Find("anything-goes")
	require.NoError(t, err)
	fitted, err = ForRegistry(drawn, eureka.Registry{})
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	require.NotContains(t, fitted.Expect, checker.NoLoss, "faults that the seed draws are faults, too")

	fitted, err = ForRegistry(killed, nacos.Registry{})
	require.NoError(t, err)
	require.Equal(t, []model.ReadMode{model.ReadLocal}, fitted.Load.ReadModes)
	require.NotContains(t, fitted.Expect, checker.Linearizable)
	require.Equal(t, killed.Bounds, fitted.Bounds)

	for name, why := range map[string]string{"connections-move": "gRPC", "members-change": ""} {
		scenario, err := scenarios.Find(name)
		require.NoError(t, err)
		_, err = ForRegistry(scenario, etcd.Registry{})
		if why == "" {
			require.NoError(t, err, "unsupported faults are skipped with a reason")
			continue
		}
		require.ErrorContains(t, err, why)
	}
}

// A scenario runs on a real cluster of etcd as on muster's own nodes: the leader is found, killed and replaced.
func TestRealRegistry(t *testing.T) {
	slow.Test(t, "it runs a real cluster of etcd")
	version := etcd.Registry{}.Facts().Versions[0]
	t.Parallel()
	fetched, err := fetch.Registry(t.Context(), etcd.Registry{}, version, func(string) {})
	require.NoError(t, err)
	programs := programsForTest(t)
	programs.Registry = ""
	scenario := brief()
	scenario.Plan = scenarios.Plan{
		scenarios.At(7*time.Second, scenarios.Kill(scenarios.Leader)),
		scenarios.At(11*time.Second, scenarios.Restart(scenarios.Victims)),
		scenarios.At(12*time.Second, scenarios.AddNode(scenarios.Node(4))),
		scenarios.At(12*time.Second, scenarios.Restart(scenarios.Node(4))),
	}
	scenario.Cluster = scenario.Cluster.WithSpares(1)
	scenario.Expect = scenarios.Expect{checker.Linearizable: checker.Holds, checker.Durable: checker.Holds}
	scenario, err = ForRegistry(scenario, etcd.Registry{})
	require.NoError(t, err)

	stage := New(Options{
		Programs: programs, Release: &Release{Registry: etcd.Registry{}, Version: version, Fetched: fetched},
	})
	defer func() { require.NoError(t, stage.Close()) }()
	folder := run.Folder(t.TempDir())
	ran, err := scenarios.Drive(t.Context(), stage, stretched(scenario, 2), 1, folder)
	require.NoError(t, err)
	require.Equal(t, "etcd@"+version, ran.Options["node"])
	require.Contains(t, ran.Replay, "--registry etcd@"+version)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Empty(t, plan.Strikes[0].Skipped, "etcd was asked who leads")
	require.Contains(t, plan.Strikes[2].Skipped, "requires muster's own node")
	require.NotEmpty(t, plan.Strikes[3].Skipped, "there is no such node to start")
	verdicts, figures, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	for _, verdict := range verdicts {
		require.Equal(t, checker.Holds, verdict.Outcome, "%s", verdict)
	}
	require.NotEmpty(t, figures.Failovers, "another was elected")
}

// A cluster of etcd that already runs is also judged on durability. The clients write only to the run's own namespace,
// and leave nothing behind.
func TestRealRegistryAsTarget(t *testing.T) {
	slow.Test(t, "it runs a real cluster of etcd")
	t.Parallel()
	addresses, err := ParseTargets(strings.Join(registrytest.Cluster(t, etcd.Registry{}), ","))
	require.NoError(t, err)
	programs := programsForTest(t)
	scenario := brief()
	scenario.Plan = nil
	scenario.Expect = scenarios.Expect{checker.NoLoss: checker.Holds, checker.Durable: checker.Holds}
	scenario, err = ForRegistryTarget(scenario, etcd.Registry{}, len(addresses))
	require.NoError(t, err)
	stage := NewRegistryTarget(programs.Workload, addresses, "test", etcd.Registry{})
	defer func() { require.NoError(t, stage.Close()) }()
	folder := run.Folder(t.TempDir())
	ran, err := scenarios.Drive(t.Context(), stage, scenario, 1, folder)
	require.NoError(t, err)
	require.Contains(t, ran.Replay, "--registry etcd")
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.Contains(t, ran.Expect, string(checker.Durable))
	written := map[model.Service]bool{} // whether its instances are persistent
	for _, o := range history.Operations() {
		require.Equal(t, "muster-test", o.Invoked.Service.Namespace)
		if o.Invoked.Call == model.Register && o.Completed.Phase == model.OK {
			written[o.Invoked.Service] = !o.Invoked.Instance.Ephemeral
		}
	}
	require.Subset(t, slices.Collect(maps.Values(written)), []bool{false, true})
	client, err := etcdclient.Registry{}.Connect(registries.Options{Nodes: addresses, Timeout: 5 * time.Second})
	require.NoError(t, err)
	defer client.Close()
	for service := range written {
		left, err := client.List(t.Context(), 0, service, model.ReadLinearizable)
		require.NoError(t, err)
		require.Empty(t, left, service)
	}
}

// A fault lasts until the nodes serve again that it took away, and the end of the run is put off by what that takes.
func TestAFaultLastsUntilNodesServeAgain(t *testing.T) {
	stage := New(Options{Release: &Release{Registry: etcd.Registry{}}})
	stage.host, stage.began = &loopback{}, time.Now()
	var w witness
	node := w.process(t, "ready-then-sleep")
	stage.processes["n1"] = node
	require.NoError(t, node.start())
	for number, injection := range []scenarios.Injection{
		{Kind: run.KindKill}, {Kind: run.KindRestart, Undone: []int{1}},
	} {
		injection.Number, injection.Machines = number+1, []string{"n1"}
		_, err := stage.Strike(t.Context(), injection)
		require.NoError(t, err)
	}
	select {
	case <-node.ready:
	default:
		require.Fail(t, "the restart is over, and the node does not serve")
	}
	require.Positive(t, stage.Delay())
}
