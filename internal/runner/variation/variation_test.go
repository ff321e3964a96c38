package variation_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/source"
	"muster/internal/runner/variation"
	"muster/model"
	"muster/scenarios"
)

const lostLeader = `
plan:
  - {at: 15s, fault: {kind: crash, on: [leader]}}
  - {at: 30s, fault: {kind: restart, on: [victims]}}
`

// read returns the scenarios of a file with that text.
func read(t *testing.T, text string) []scenarios.Scenario {
	path := filepath.Join(t.TempDir(), "ours.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	all, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	return all
}

func expand(spec source.Spec, chosen []scenarios.Scenario, arguments ...string) ([]scenarios.Scenario, error) {
	var axes variation.Axes
	for _, argument := range arguments {
		if err := axes.Add(argument); err != nil {
			return nil, err
		}
	}
	return axes.Expand(spec, chosen, io.Discard)
}

func TestAValueActsAsIfTheFileHadIt(t *testing.T) {
	const flat = "plan: [{at: 12s, for: 5s, kind: isolate, on: n1}, {at: 40s, kind: kill, on: n2}]"
	silent := func(from string) string {
		return "load: {ephemeral_clients: 4, silences: [{client: 1, " + from + "}]}"
	}
	for _, c := range []struct{ file, vary, written string }{
		{flat, "for=20s", strings.Replace(flat, "5s", "20s", 1)},
		{flat, "plan[0].for=20s", strings.Replace(flat, "5s", "20s", 1)},
		{flat, "plan[1].fault.on[0]=n3", strings.Replace(flat, "n2", "n3", 1)},
		{lostLeader, "cluster.nodes=5", lostLeader + "cluster: {nodes: 5}"},
		{lostLeader, "nodes=5", lostLeader + "cluster: {nodes: 5}"},
		{lostLeader + "load:", "load.timeout=20s", lostLeader + "load: {timeout: 20s}"},
		{lostLeader, "protocol=grpc", lostLeader + "load: {protocol: grpc}"},
		{lostLeader, "ephemeral_clients=200", lostLeader + "load: {ephemeral_clients: 200}"},
		{lostLeader, "bounds.converge=1m", lostLeader + "bounds: {converge: 1m}"},
		{lostLeader, "plan[1].at=2m", strings.Replace(lostLeader, "30s", "2m", 1)},
		{lostLeader, "plan[0].fault.on=[node:1, node:7]", strings.Replace(lostLeader, "leader", "node:1, node:7", 1)},
		{lostLeader, "plan[0].fault.on[0]=follower", strings.Replace(lostLeader, "leader", "follower", 1)},
		{silent("from: 20s"), "load.silences[0].from=90s", silent("from: 90s")},
		{silent("FROM_ns: 20000000000"), "from=90s", silent("from: 90s")},
		{"load: {beat_interval: 1s}", "heartbeat_interval=2s", "load: {heartbeat_interval: 2s}"},
		{
			lostLeader + "cluster: {settings: {a.b: 1}}", "nacos.naming.client.expired.time=60000",
			lostLeader + "cluster: {settings: {a.b: 1, nacos.naming.client.expired.time: 60000}}",
		},
		{lostLeader, "cluster.settings.mode=*: #1", lostLeader + `cluster: {settings: {mode: "*: #1"}}`},
		{lostLeader, `election-timeout="1,2"`, lostLeader + `cluster: {settings: {election-timeout: "1,2"}}`},
		{lostLeader + "cluster: {settings: {mode: a}}", "mode=b", lostLeader + "cluster: {settings: {mode: b}}"},
		{ // an alias keeps the anchor's value
			"plan: [{at: 9s, fault: &f {kind: kill, on: [any]}}, {at: 20s, fault: *f}]", "plan[0].fault.kind=pause",
			"plan: [{at: 9s, fault: {kind: pause, on: [any]}}, {at: 20s, fault: {kind: kill, on: [any]}}]",
		},
		{
			"[{load: {stop: 20s}}, {load: {stop: 30s}}]", "nodes=5",
			"[{load: {stop: 20s}, cluster: {nodes: 5}}, {load: {stop: 30s}, cluster: {nodes: 5}}]",
		},
	} {
		t.Run(c.vary, func(t *testing.T) {
			varied, err := expand(source.Spec{}, read(t, c.file), c.vary)
			require.NoError(t, err)
			written := read(t, c.written)
			require.Len(t, varied, len(written))
			for i, s := range varied {
				written[i].File, written[i].Varied = s.File, s.Varied
				assert.Equal(t, written[i], s)
			}
		})
	}
}

func TestAScenarioOfTheCatalogChangesOnlyInItsField(t *testing.T) {
	for _, s := range scenarios.Catalog() {
		edited, err := s.Edited(map[string]string{"lasts": (s.Lasts + time.Second).String()})
		require.NoError(t, err, s.Name)
		s.Lasts += time.Second
		assert.Equal(t, s.Text(), edited.Text())
	}
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	varied, err := expand(source.Spec{}, []scenarios.Scenario{calm}, "protocol=grpc")
	require.NoError(t, err)
	assert.Equal(t, calm.Over(model.GRPC).Text(), varied[0].Text(), "as with --protocol")
	assert.Equal(t, "muster simulate calm --seed 1 --vary load.protocol=grpc",
		scenarios.ReplayCommand(scenarios.StageSimulated, varied[0], 1))
}

func TestMistakesAreRefused(t *testing.T) {
	etcd, grpc := source.Spec{Registry: "etcd"}, source.Spec{Variant: source.Variant{Protocol: "grpc"}}
	for _, c := range []struct {
		spec       source.Spec
		vary, says string
	}{
		{vary: "nodes", says: "must be a field and its values"},
		{vary: "nodes=3,,5", says: "a value is missing"},
		{vary: "a.b=\x1b[2J", says: "without control characters"},
		{vary: "nodes=" + strings.Repeat("3,", 50) + "3", says: "at most 50 values, got 51"},
		{vary: "nodes=3 lasts=99s subscribers=1", says: "at most 2 fields"},
		{vary: "nodes=3,five", says: `--vary cluster.nodes=five: cluster.nodes: got "five", but the value must`},
		{vary: "nodes=3,0", says: "--vary cluster.nodes=0: cluster.nodes: nodes must be at least 1, got 0"},
		{vary: "load.timeout=3", says: `a duration must be a string such as "15s"`},
		{vary: "protocol=tcp", says: "load.protocol"},
		{vary: "plan[0].at=10s,40s", says: "plan[0].at=40s: plan[1].at: step 2 may come at 30s, before step 1"},
		{vary: "read_modes=[local", says: "not valid YAML"},
		{vary: "load.timeout=60s,2s,1m", says: "60s and 1m are the same value"},
		{vary: "lasts=99s,98s nodes=3,3", says: "3 and 3 are the same value"},
		{vary: "nodes=3 cluster.nodes=5", says: "set the same field"},
		{vary: "plan[0].fault={} plan[0].fault.kind=kill", says: "set the same field"},
		{vary: "at=1s", says: "write plan[0].at or plan[1].at"},
		{vary: "plan[2].at=1s", says: "plan has 2 entries"},
		{vary: "silences[0].from=9s", says: "load.silences has 0 entries"},
		{vary: "name=a,b", says: "cannot vary"},
		{vary: "seed=1,2", says: "use --seeds"},
		{vary: "load.timeuot=1s", says: "did you mean load.timeout"},
		{vary: "duration=1m", says: "did you mean lasts"},
		{vary: "cluster.replicas=5", says: "did you mean cluster.nodes?"},
		{vary: "load.rate=5", says: "load.operations_per_second"},
		{vary: "lod.timeout=1s", says: "did you mean load.timeout"},
		{vary: "cluster.timeout=1s", says: "load.timeout"},
		{vary: "plan.0.at=1s", says: "did you mean plan[0].at"},
		{vary: "ephemeral-clients=9", says: "did you mean load.ephemeral_clients"},
		{vary: "variety.unheard_of=9", says: "unknown field"},
		{vary: "replicas=3", says: "For a setting of the server, write cluster.settings.replicas"},
		{spec: grpc, vary: "protocol=http", says: "cannot be combined with --protocol"},
		{spec: etcd, vary: "load.unhealthy_after=1s,2s", says: "no difference: the instances of etcd are healthy"},
		{spec: etcd, vary: "data-dir=a,b", says: "no difference: muster sets"},
		{spec: etcd, vary: "clients=1,2", says: "did you mean load.ephemeral_clients or"},
		{spec: etcd, vary: "timeuot=1s", says: "did you mean load.timeout"},
	} {
		t.Run(c.vary, func(t *testing.T) {
			_, err := expand(c.spec, read(t, lostLeader), strings.Split(c.vary, " ")...)
			assert.ErrorContains(t, err, c.says)
		})
	}
	_, err := expand(source.Spec{}, nil, "nodes=3")
	assert.ErrorContains(t, err, "needs a SCENARIO")
}

func TestASettingOfOneWordIsAnnounced(t *testing.T) {
	var axes variation.Axes
	var log strings.Builder
	require.NoError(t, axes.Add("raft_multiplier=1,5"))
	all, err := axes.Expand(source.Spec{Registry: "consul", Live: true}, read(t, lostLeader), &log)
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"raft_multiplier": "5"}, all[1].Cluster.Settings)
	assert.Contains(t, log.String(), "varying raft_multiplier as a setting")
}

func TestAFieldMayMatterForOnlySomeValuesOfTheOther(t *testing.T) {
	all, err := expand(source.Spec{}, read(t, lostLeader), "protocol=grpc,http", "load.lease=20s,40s")
	require.NoError(t, err)
	assert.Len(t, all, 4)
}

func TestEachCombinationHasItsOwnFolderAndCommand(t *testing.T) {
	long := strings.Repeat("x", 300)
	file := read(t, lostLeader)
	all, err := expand(source.Spec{}, file, "plan[1].at=30s,1m",
		`server-name-prefix=a,A,a-b,a/b,../..,"a,b",<é>,`+long+"1,"+long+"2")
	require.NoError(t, err)
	require.Len(t, all, 18)
	folders := map[string]bool{}
	for _, s := range all {
		assert.Equal(t, "ours", s.Name, "the name decides the random choices")
		assert.Equal(t, all[0].Varied.Study, s.Varied.Study)
		folder := string(source.Spec{}.Job("out", s, 1).Folder)
		assert.Regexp(t, `^out/ours-[\w.,=+-]{1,100}$`, folder)
		folders[strings.ToLower(folder)] = true

		values := s.Varied.Values
		again, err := expand(source.Spec{}, file, values[0].String(), values[1].String())
		require.NoError(t, err)
		assert.Equal(t, []scenarios.Scenario{s}, again, "the values that a run prints select that run")
	}
	assert.Len(t, folders, len(all))
	assert.Contains(t, folders, "out/ours-plan.1.at=30s,server-name-prefix=a-seed1")
	assert.Contains(t, scenarios.ReplayCommand(scenarios.StageLive, all[5], 7),
		`ours.yaml --seed 7 --vary 'plan[1].at=30s' --vary 'server-name-prefix="a,b"'`)
}

func TestAnEditedFileIsAnotherStudy(t *testing.T) {
	file := read(t, lostLeader)
	before, err := expand(source.Spec{}, file, "nodes=3")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file[0].File, []byte(lostLeader+"lasts: 5m"), 0o666))
	file, err = scenarios.ReadFile(file[0].File)
	require.NoError(t, err)
	after, err := expand(source.Spec{}, file, "nodes=3")
	require.NoError(t, err)
	assert.NotEqual(t, before[0].Varied.Study, after[0].Varied.Study)
}

func TestReleasesWithoutAnImitatedDifferenceAreNotCompared(t *testing.T) {
	_, err := expand(source.Spec{}, read(t, lostLeader), "nacos_release=2.5.0,2.5.2,3.1")
	require.ErrorContains(t, err, "muster imitates no difference between Nacos 2.5.0, 2.5.2 and 3.1, so")

	var axes variation.Axes
	require.NoError(t, axes.Add("nacos_release=2.5.0,2.5.5,2.5.4,3.3.2"))
	require.NoError(t, axes.Add("nodes=3,5"))
	var log strings.Builder
	all, err := axes.Expand(source.Spec{}, read(t, lostLeader), &log)
	require.NoError(t, err)
	require.Equal(t, "muster imitates no difference between Nacos 2.5.0 and 2.5.4, so --vary runs only 2.5.0\n",
		log.String())
	var releases []string
	for _, s := range all {
		releases = append(releases, s.Cluster.NacosRelease)
	}
	require.Equal(t, []string{"2.5.0", "2.5.0", "2.5.5", "2.5.5", "3.3.2", "3.3.2"}, releases)

	// These differ only in a setting that the first one ignores.
	_, err = expand(source.Spec{}, read(t, lostLeader), "nacos_release=2.4.1,2.4.2")
	require.ErrorContains(t, err, "no difference")
	withWarmup := read(t, lostLeader+"cluster: {settings: {nacos.naming.data.warmup: true}}")
	all, err = expand(source.Spec{}, withWarmup, "nacos_release=2.4.1,2.4.2")
	require.NoError(t, err)
	require.Len(t, all, 2)
}
