package scenarios_test

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"muster/checker"
	"muster/internal/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// decidesLittle is a scenario of one node and a few seconds.
const decidesLittle = `
name: advised
claim: Following the advice decides the verdict.
profiles: [nacos2]
cluster: {nodes: 1}
load: {persistent_clients: 1, persistent_services: 1, timeout: 1s, warm_up: 3s}
bounds: {converge: 4s, sync: 2s, min_operations: 10}
lasts: 5s
expect: {}
`

// edited applies an edit to a scenario file's content.
func edited(t *testing.T, scenario map[string]any, e checker.Edit) {
	t.Helper()
	field, appends := strings.CutSuffix(e.Field, "[]")
	path := strings.Split(field, ".")
	parent, name := scenario, path[len(path)-1]
	for _, key := range path[:len(path)-1] {
		if list, ok := parent[key].([]any); ok {
			parent[key] = slices.DeleteFunc(list, func(element any) bool { return element == name })
			return
		}
		if parent[key] == nil {
			parent[key] = map[string]any{}
		}
		parent = parent[key].(map[string]any)
	}
	var value any
	require.NoError(t, yaml.Unmarshal([]byte(e.Value), &value), e)
	switch list, _ := parent[name].([]any); {
	case appends:
		parent[name] = append(list, value)
	case e.Value == "":
		delete(parent, name)
	default:
		parent[name] = value
	}
}

// adviceCase is a scenario in which a property is undecided.
type adviceCase struct {
	property checker.Property
	// changes turn decidesLittle into the scenario: "lasts=9s; plan[]={…}".
	changes string
	// fields are those that the advice must change, among others. Without any, the property must hold at once.
	fields string
}

// follow runs a scenario and applies the advice, until the property holds.
func (c adviceCase) follow(t *testing.T) {
	var file map[string]any
	require.NoError(t, yaml.Unmarshal([]byte(decidesLittle), &file))
	for change := range strings.SplitSeq("expect."+string(c.property)+"=holds; "+c.changes, ";") {
		if field, value, ok := strings.Cut(strings.TrimSpace(change), "="); ok {
			edited(t, file, checker.Edit{Field: field, Value: value})
		}
	}
	const maxEdits = 10
	var changed []string
	for {
		text, err := yaml.Marshal(file)
		require.NoError(t, err)
		path := filepath.Join(t.TempDir(), "advised.yaml")
		require.NoError(t, os.WriteFile(path, text, 0o666))
		read, err := scenarios.ReadFile(path)
		require.NoError(t, err, "%s", text)
		_, folder := runOnce(t, read[0], *seedFlag, trace.None)
		in, expected, err := checker.ReadInput(folder)
		require.NoError(t, err)
		verdicts := checker.Judge(t.Context(), in, expected)
		v := verdicts[slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return v.Property == c.property })]
		if t.Log(v); v.Outcome != checker.Undecided {
			require.Equal(t, checker.Holds, v.Outcome)
			require.Subset(t, changed, strings.Fields(c.fields))
			require.Equal(t, c.fields == "", len(changed) == 0)
			return
		}
		edits := checker.Advise(in, v)
		require.NotEmpty(t, edits)
		for _, e := range edits {
			require.Contains(t, v.Reason, e.String())
			edited(t, file, e)
			changed = append(changed, strings.TrimSuffix(strings.TrimPrefix(e.Field, "load."), "[]"))
		}
		require.LessOrEqual(t, len(changed), maxEdits)
	}
}

const (
	calling   = "load.operations_per_second=10; load.read_share=0.5; "
	nacos1    = "profiles=[nacos1]; cluster.arguments=[--profile, nacos1]; "
	observed  = "load.observe_interval=1s; "
	ephemeral = "load.ephemeral_clients=1; load.ephemeral_services=1; load.heartbeat_interval=1s; "
	paused    = `plan[]={at: 5s, fault: {kind: pause, on: [any]}}; lasts=7s; `
	resumed   = paused + `plan[]={at: 6s, fault: {kind: resume, on: [victims]}}; `
	provider  = `load.persistent_clients=0; load.persistent_services=0; load.scripted[]={name: provider, node: 1, ` +
		`protocol: grpc, service: orders, ephemeral: true, number: 1, actions: [{at: 3s, do: register}]}; `
)

func followAll(t *testing.T, cases []adviceCase) {
	t.Parallel()
	for _, c := range cases {
		t.Run(string(c.property)+" "+cmp.Or(c.fields, "at once"), func(t *testing.T) {
			t.Parallel()
			c.follow(t)
		})
	}
}

func TestFollowingAdviceDecidesTheVerdict(t *testing.T) {
	followAll(t, []adviceCase{
		// In the other profile, a local read may be half a second old even on one node.
		{checker.LocalReads, nacos1, "operations_per_second read_share read_modes"},
		{checker.Converged, "", "ephemeral_clients observe_interval"},
		{checker.Durable, calling + observed + paused, ""},
		{checker.Durable, calling + observed + `plan[]={at: 3.001s, fault: {kind: pause, on: [any]}}; lasts=7s`,
			"plan lasts"},
		{checker.NoLoss, provider + observed + "lasts=12s", ""},
		{checker.Exercised, calling + resumed + "load.stop=4s; bounds.min_operations=1", "stop"},
	})
}

func TestFollowingRareAdviceDecidesTheVerdict(t *testing.T) {
	slow.Test(t, "it makes about seventy short runs")
	followAll(t, []adviceCase{
		{checker.Linearizable, calling + ephemeral + "load.persistent_clients=0", "persistent_clients"},
		{checker.Linearizable, calling + "load.read_share=1; load.read_modes=[local]", "read_share read_modes"},
		{checker.Linearizable, calling + "load.operations_per_second=0.01", ""},
		{checker.MonotonicReads, calling + "load.warm_up=20s; lasts=12s", "warm_up"},
		{checker.Durable, calling + "load.read_share=0; load.observe_interval=1m; lasts=9s", "observe_interval"},
		{checker.Durable, calling + observed + resumed, ""},
		{checker.Durable, calling + observed + `plan[]={at: 3.001s, fault: {kind: kill, on: [any]}}; lasts=7s`, "plan"},
		{checker.Converged, calling + ephemeral + observed + "load.operations_per_second=40; lasts=8s", "stop"},
		{checker.NoLoss, provider, "observe_interval lasts"},
		{checker.Kept, ephemeral + observed + "load.protocol=grpc", "protocol"},
		{checker.Spread, calling + ephemeral + observed, "cluster.nodes plan"},
		{checker.NoGhost, ephemeral + observed, "leaving stop"},
		{checker.Expiry, ephemeral + observed, "silences lasts"},
		{checker.Probed, observed, "servers outages lasts"},
		{checker.AsWritten, "", "observe_interval"},
		{checker.Scoped, "", "observe_interval"},
		{checker.Services, "", "variety.operators"},
		{checker.Pushed, "", "subscribers"},
		{checker.NoRepeat, "", "subscribers"},
		{checker.Available, "", "observe_interval"},
		{checker.OneLeader, "cluster.nodes=3; lasts=200ms; load.warm_up=100ms", "lasts"},
		{checker.Released, calling + paused, "plan"},
		{checker.Exercised, calling + "bounds.min_operations=100", "operations_per_second"},
		{checker.Exercised, calling + "expect.converged=holds", "ephemeral_clients"},
		{checker.Exercised, provider, "bounds.min_operations"},
		{checker.Exercised, calling + "sometimes=[member-down]", "sometimes.member-down"},
		{checker.Exercised, calling + resumed + "load.warm_up=8s; lasts=12s", "warm_up"},
	})
}
