package live

import (
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/etcd"
	"muster/registries/etcd/etcdclient"
	"muster/registries/fetch"
	"muster/registries/registrytest"
	"muster/scenarios"
)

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
	scenario.Expect = scenarios.Expect{verdict.Linearizable: verdict.Holds, verdict.Durable: verdict.Holds}
	scenario, err = inRealTime(etcd.Registry{}, scenario)
	require.NoError(t, err)

	stage := newStage(Options{
		Programs: programs, Release: &Release{Registry: etcd.Registry{}, Version: version, Fetched: fetched},
	})
	defer func() { require.NoError(t, stage.Close()) }()
	folder := run.Folder(t.TempDir())
	ran, err := execution.Drive(t.Context(), stage, resolved(t, stretched(scenario, 2), 1), folder)
	require.NoError(t, err)
	require.Equal(t, "etcd@"+version, ran.Options["node"])
	require.Contains(t, ran.Replay, "--registry etcd@"+version)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Empty(t, plan.Injections[0].Skipped, "etcd was asked who leads")
	require.Contains(t, plan.Injections[2].Skipped, "requires muster's own node")
	require.NotEmpty(t, plan.Injections[3].Skipped, "there is no such node to start")
	verdicts, figures, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	for _, v := range verdicts {
		require.Equal(t, verdict.Holds, v.Outcome, "%s", v)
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
	scenario.Expect = scenarios.Expect{verdict.NoLoss: verdict.Holds, verdict.Durable: verdict.Holds}
	scenario, err = inRealTime(etcd.Registry{}, scenario)
	scenario = fit.OnRunningNodes(scenario, len(addresses))
	require.NoError(t, err)
	stage := NewTarget(TargetOptions{
		Workload: programs.Workload, URLs: addresses, Token: "test", Registry: etcd.Registry{}, Log: io.Discard,
		Flags: []string{"--registry", "etcd"},
	})
	defer func() { require.NoError(t, stage.Close()) }()
	folder := run.Folder(t.TempDir())
	ran, err := execution.Drive(t.Context(), stage, resolved(t, scenario, 1), folder)
	require.NoError(t, err)
	require.Contains(t, ran.Replay, "--registry etcd")
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	require.Contains(t, ran.Expect, string(verdict.Durable))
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
