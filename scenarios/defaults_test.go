package scenarios

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
)

// planOf returns a file with only a plan. Each step is a time, and then a kind with its further fields.
func planOf(steps ...string) string {
	text := "plan:\n"
	for _, step := range steps {
		at, fault, _ := strings.Cut(step, " ")
		text += "  - {at: " + at + ", fault: {kind: " + fault + "}}\n"
	}
	return text
}

// filled reads a file, and checks that the scenario means the same after an export.
func filled(t *testing.T, text string) Scenario {
	t.Helper()
	read, err := decodeFile("own.yaml", []byte(text))
	require.NoError(t, err, text)
	again, err := decodeFile("own.yaml", []byte(read[0].YAML()))
	require.NoError(t, err, text)
	require.Equal(t, read[0].YAML(), again[0].YAML())
	return read[0]
}

const killsLeader = "15s kill, on: [leader]"

func TestDefaultNames(t *testing.T) {
	for path, want := range map[string]string{
		"a/lost-host.yaml": "lost-host", "Lost Host_2.v1.JSON": "lost-host-2-v1", "split.yml": "own-split",
		"故障 2.yaml": "故障-2", "Größe.yaml": "größe", strings.Repeat("区", 40) + ".yaml": strings.Repeat("区", 33),
		"3-nodes.yaml": "own-3-nodes", "🔥.yaml": "own", strings.Repeat("a", 250) + ".yaml": strings.Repeat("a", 100),
	} {
		assert.Equal(t, want, defaultName(path, 0))
	}
	read, err := decodeFile("zone.yaml", []byte(planOf(killsLeader)+"---\n"+planOf(killsLeader)))
	require.NoError(t, err)
	require.Equal(t, []string{"zone-1", "zone-2"}, []string{read[0].Name, read[1].Name})
}

func TestDefaultClusters(t *testing.T) {
	for text, want := range map[string]Cluster{
		planOf(killsLeader):              Nodes(3),
		planOf("15s kill, on: [node:6]"): Nodes(7),
		planOf("15s majority-ring"):      Nodes(5),
		planOf("15s partition, sides: [[leader, follower], [any, others]]"): Nodes(5),
		planOf("15s add-node, on: [node:6, node:7]"):                        Nodes(5).WithSpares(2),
		planOf("15s replace-node, sides: [[leader], [node:4]]"):             Nodes(3).WithSpares(1),
		planOf("15s add-node, on: [node:5]") + "cluster: {nodes: 3}":        Nodes(3).WithSpares(2),
		planOf(killsLeader) + "cluster: {disk: strict}":                     {Nodes: 3, Disk: StrictDisk},
		"draw: {from: 12s, until: 40s, kinds: [kill]}":                      Nodes(3),
	} {
		want.StartWithin = usualStartWithin
		assert.Equal(t, want, filled(t, text).Cluster, text)
	}
}

func TestNodesStartApartOnlyIfTheClusterHasTimeToForm(t *testing.T) {
	for text, want := range map[string]time.Duration{
		planOf(killsLeader):                                 3 * time.Second,
		planOf(killsLeader) + "load: {warm_up: 6s}":         time.Second,
		planOf("0s isolate, on: [n1]", "20s heal"):          0,
		planOf(killsLeader) + "cluster: {start_within: 0s}": 0,
	} {
		s := filled(t, text)
		assert.Equal(t, want, s.Cluster.StartWithin, text)
		assert.True(t, s.Load.RandomPhases, text)
	}
}

func TestDefaultLoads(t *testing.T) {
	// Ephemeral clients and their services, persistent clients and theirs, subscribers, silences.
	for text, want := range map[string][6]int{
		planOf(killsLeader):                                         {8, 3, 4, 2, 3, 0},
		planOf("15s kill, on: [node-of:e12]"):                       {12, 3, 4, 2, 3, 0},
		"load: {ephemeral_clients: 20}":                             {20, 3, 0, 0, 0, 0},
		"load: {ephemeral_clients: 5000}":                           {5000, 100, 0, 0, 0, 0},
		"load: {ephemeral_clients: 0}":                              {0, 0, 4, 2, 0, 0},
		"load: {persistent_clients: 1, subscribers: 2}":             {0, 1, 1, 1, 2, 0},
		"load: {subscribers: 0, silences: []}":                      {8, 3, 4, 2, 0, 0},
		"load: {protocol: grpc, silences: [{client: 9, from: 9s}]}": {9, 3, 4, 2, 3, 1},
		"load: {variety: {providers: 2}}":                           {},
	} {
		l := filled(t, text).Load
		assert.Equal(t, want, [6]int{
			l.EphemeralClients, l.EphemeralServices, l.PersistentClients, l.PersistentServices, l.Subscribers,
			len(l.Silences),
		}, text)
	}
	far := filled(t, planOf("15s slow-link, delay: 250ms")).Load
	assert.Equal(t, [2]time.Duration{3500 * time.Millisecond, 1500 * time.Millisecond},
		[2]time.Duration{far.Timeout, far.ObserveInterval})
	l := filled(t, "load: {observe_interval: 0, operations_per_second: 0, stop: 0, beat_interval_ns: 1e9}").Load
	assert.Zero(t, l.ObserveInterval+l.Stop)
	assert.Zero(t, l.OperationsPerSecond)
	assert.Equal(t, time.Second, l.BeatInterval)
}

func TestDefaultTimes(t *testing.T) {
	// warm_up, stop and lasts, in seconds.
	for text, want := range map[string][3]float64{
		planOf(killsLeader):                                         {8, 41, 59},
		planOf("5s kill, on: [node-of:e1]"):                         {3, 31, 49},
		planOf(killsLeader) + "bounds: {converge: 1m}":              {8, 81, 99},
		planOf(killsLeader) + "lasts: 10m":                          {8, 585, 600},
		planOf(killsLeader) + "lasts: 25s":                          {8, 20, 25},
		planOf(killsLeader) + "load: {stop: 2m}":                    {8, 120, 135},
		planOf("15s kill, on: [all]", "20s restart, on: [victims]"): {8, 41, 65},
		planOf("15s full-disk, on: [any]"):                          {8, 41, 119},
		"draw: {from: 15s, until: 40s, kinds: [kill]}":              {8, 61, 79},
		"load: {ephemeral_clients: 20}":                             {8, 28, 46},
		"load: {silences: [{client: 1, from: 100s}]}":               {8, 100, 145},
	} {
		s := filled(t, text)
		assert.Equal(t, want, [3]float64{s.Load.WarmUp.Seconds(), s.Load.Stop.Seconds(), s.Lasts.Seconds()}, text)
	}
}

func TestDefaultExpectations(t *testing.T) {
	// beside has a script b in the service of a, which holds its ephemeral address from 10 s to 20 s.
	beside := func(b string) string {
		return `load: {ephemeral_clients: 2, scripted: [{name: a, node: 1, service: s, number: 1, ephemeral: true,
  actions: [{at: 10s, do: register}, {at: 20s, do: deregister}]}, {name: b, node: 1, service: s, ` + b + "}]}"
	}
	const connects = "number: 1, ephemeral: true, protocol: grpc, "
	for _, c := range []struct{ text, with, without string }{
		{planOf(killsLeader), "linearizable durable no-loss no-ghost expiry pushed", "monotonic-reads kept spread"},
		{planOf(killsLeader, "20s restart, on: [victims]"), "durable expiry", ""},
		{planOf("15s kill, on: [leader, follower]"), "linearizable converged", "durable expiry"},
		{planOf(`15s kill, on: ["node:1"]`, `20s kill, on: ["node:2"]`), "converged", ""},
		{planOf("15s kill, on: [leader, follower]", "25s pause, on: [any]", "60s resume, on: [victims]"),
			"converged", ""},
		{planOf("15s clock-offset, on: [clients], offset: 5m"), "expiry pushed", ""},
		{planOf(`15s lossy-link, sides: [["zone:a"], ["zone:b"]], share: 0.03`) +
			"cluster: {zones: [{name: a, nodes: [1, 2]}, {name: b, nodes: [3]}]}", "converged expiry", "pushed"},
		{planOf("15s kill, on: [all]"), "exercised", "durable converged"},
		{planOf("15s partition, sides: [[leader], [others]]"), "durable", ""},
		{planOf("15s zone, on: [leader]"), "durable", "expiry pushed"},
		{planOf("15s bridge, on: [any]"), "linearizable no-loss no-ghost available", "converged durable"},
		{planOf("15s bridge, on: [any]", "30s heal"), "converged durable", ""},
		{planOf("15s slow-link, delay: 50ms"), "converged durable", ""},
		{planOf("15s lossy-link, sides: [[leader], [follower]], share: 0.05"), "converged durable pushed", ""},
		{planOf(killsLeader) + "lasts: 50s", "no-ghost", "expiry"},
		{"load: {ephemeral_clients: 1, stop: 2m}", "exercised", ""},
		{"load: {ephemeral_clients: 1, stop: 2m, silences: [{client: 1, from: 40s}]}", "no-loss", "exercised"},
		{"load: {persistent_clients: 4, read_share: 0.01}", "linearizable", "exercised"},
		{planOf(killsLeader) + "expect: {durable: violated}", "durable", "linearizable"},
		{beside(connects + "actions: [{at: 15s, do: register}]"), "converged", "no-loss as-written"},
		{beside(connects + "actions: [{at: 25s, do: register}]"), "no-loss as-written", ""},
		{beside(connects + "actions: [{at: 25s, do: register, every: 2s, until: 30s}]"), "converged", "no-loss"},
		{beside(connects + "actions: [{at: 8s, do: register}, {at: 9s, do: silent}]"), "converged", "as-written"},
		{beside(connects + "actions: [{at: 8s, do: register}, {at: 9s, do: silent, hang_up: true}]"), "as-written", ""},
		{beside("number: 1, ephemeral: true, actions: [{at: 15s, do: register}]"), "no-loss", ""},
		{beside("number: 2, actions: [{at: 25s, do: register}]"), "converged", "no-ghost"},
		{beside("actions: [{at: 25s, do: observe}]"), "no-ghost", ""},
		{"load: {protocol: grpc}", "no-loss", ""},
		{"load: {ephemeral_clients: 20}", "no-loss no-ghost expiry pushed", "durable linearizable"},
		{"load: {ephemeral_clients: 20, steady_calls: {interval: 0s}}", "no-loss no-ghost", "expiry pushed"},
		{"load: {read_modes: [local]}", "durable", "linearizable local-reads-linearizable"},
		{"load: {observe_interval: 0}", "linearizable", "converged available"},
	} {
		expect := filled(t, c.text).Expect
		for _, property := range strings.Fields(c.with) {
			assert.Contains(t, expect, verdict.Property(property), c.text)
		}
		for _, property := range strings.Fields(c.without) {
			assert.NotContains(t, expect, verdict.Property(property), c.text)
		}
	}
}

func TestCompleteFilesGetNoDefaults(t *testing.T) {
	s := filled(t, `{name: own, claim: It works., profiles: [nacos2], cluster: {nodes: 3}, lasts: 1m,
  expect: {durable: holds}, load: {persistent_clients: 1, persistent_services: 1, timeout: 1s}}`)
	require.Equal(t, model.Load{PersistentClients: 1, PersistentServices: 1, Timeout: time.Second}, s.Load)
	require.Equal(t, s.Text(), s.Scheduled(System{}).Text())
}

func TestMistakesInShortFiles(t *testing.T) {
	for text, want := range map[string]string{
		"{}":                               "the scenario has no plan, draw or load; a plan is enough",
		"name: own\nplan:\n":               "the scenario has no plan, draw or load",
		"plan: []\nlasts: 0":               "lasts must be above 0",
		"load: {}\nstop: 40s":              `stop: unknown field "stop": it belongs under load; indent it`,
		"plan: []\nspares: 5":              "it belongs under cluster",
		"plan: []\nplan: []":               "plan: this field is set twice; remove one",
		planOf("2000000h heal"):            "at must be at most 365 days",
		planOf("15s murder"):               `unknown kind of fault "murder"`,
		planOf("15s kill, on: [node:500]"): "the node must be 1 to 100",
		"plan:\n  - at: 1s\n    fault: {kind: heal}\n    at: 2s": `line 4, column 5: plan[0].at: this field is ` +
			`set twice; if the list's next entry begins here, put "- " before it`,
	} {
		_, err := decodeFile("own.yaml", []byte(text))
		if assert.ErrorContains(t, err, want) {
			assert.NotContains(t, err.Error(), "\n", "one mistake gives one error")
		}
	}
}

func TestDefaultLengthsOutlastOrphanedInstances(t *testing.T) {
	file := func(protocol, from string, steps ...string) string {
		return planOf(steps...) +
			"load: {ephemeral_clients: 4, protocol: " + protocol + ", silences: [{client: 1, from: " + from + "}]}"
	}
	const crash = `30s crash, on: ["node-of:e1"]`
	for text, outlasts := range map[string]bool{
		file("grpc", "30s", crash):                               true,
		file("http", "30s", crash):                               false,
		file("grpc", "90s", crash):                               false,
		file("grpc", "30s", crash, "40s restart, on: [victims]"): false,
	} {
		assert.Equal(t, outlasts, filled(t, text).Lasts > 30*time.Second+history.DefaultBounds().Orphaned, text)
	}
}
