package scenarios_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"muster/checker"
	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model/testing/slow"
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
func edited(t *testing.T, scenario map[string]any, e story.Edit) {
	t.Helper()
	field, appends := strings.CutSuffix(e.Field, "[]")
	path := strings.Split(field, ".")
	parent, name := scenario, path[len(path)-1]
	if e.Step != "" {
		plan := scenario["plan"].([]any)
		isMeant := func(step any) bool {
			fields := step.(map[string]any)
			at, err := time.ParseDuration(fields["at"].(string))
			return err == nil && fields["kind"] == string(e.Step) && (at-e.At).Abs() < time.Second
		}
		parent = plan[slices.IndexFunc(plan, isMeant)].(map[string]any)
	}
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
	property verdict.Property
	// changes turn decidesLittle into the scenario: "lasts=9s; plan[]={…}".
	changes string
	// fields are those that the advice must change, among others. Without any, the property must hold at once.
	fields string
}

// requireProgress fails if an edit gives a field the value that a file has, or makes a run or its load shorter.
func requireProgress(t *testing.T, file map[string]any, e story.Edit) {
	t.Helper()
	var value any = file
	for key := range strings.SplitSeq(e.Field, ".") {
		parent, _ := value.(map[string]any)
		value = parent[key]
	}
	require.NotEqual(t, fmt.Sprint(value), e.Value, e)
	if text, isSet := value.(string); isSet && slices.Contains([]string{"lasts", "load.stop"}, e.Field) {
		before, err := time.ParseDuration(text)
		require.NoError(t, err)
		after, err := time.ParseDuration(e.Value)
		require.NoError(t, err)
		require.Greater(t, after, before, e)
	}
}

// follow changes a scenario, runs it and applies the advice once, after which the property must hold. It returns the
// changed fields. The advice must name the causes.
func (c adviceCase) follow(t *testing.T, scenario string, causes ...string) (changed []string) {
	var file map[string]any
	require.NoError(t, yaml.Unmarshal([]byte(scenario), &file))
	for change := range strings.SplitSeq("expect."+string(c.property)+"=holds; "+c.changes, ";") {
		if field, value, ok := strings.Cut(strings.TrimSpace(change), "="); ok {
			edited(t, file, story.Edit{Field: field, Value: value})
		}
	}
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
		v := verdicts[slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == c.property })]
		if t.Log(v); v.Outcome != verdict.Undecided {
			require.Equal(t, verdict.Holds, v.Outcome)
			return changed
		}
		require.Empty(t, changed, "the first advice was not enough")
		edits := checker.Advise(in, v)
		require.NotEmpty(t, edits)
		for _, cause := range causes {
			require.Contains(t, v.Reason, cause)
		}
		for _, e := range edits {
			require.Contains(t, v.Reason, e.String())
			requireProgress(t, file, e)
			edited(t, file, e)
			changed = append(changed, strings.TrimSuffix(strings.TrimPrefix(e.Field, "load."), "[]"))
		}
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
			changed := c.follow(t, decidesLittle)
			require.Subset(t, changed, strings.Fields(c.fields))
			require.Equal(t, c.fields == "", len(changed) == 0)
		})
	}
}

func TestFollowingAdviceDecidesTheVerdict(t *testing.T) {
	followAll(t, []adviceCase{
		// In the other profile, a local read may be half a second old even on one node.
		{verdict.LocalReads, nacos1, "operations_per_second read_share read_modes"},
		{verdict.Converged, "", "ephemeral_clients observe_interval"},
		{verdict.Durable, calling + observed + paused, ""},
		{verdict.Durable, calling + observed + `plan[]={at: 3.001s, fault: {kind: pause, on: [any]}}; lasts=7s`,
			"plan lasts"},
		{verdict.NoLoss, provider + observed + "lasts=12s", ""},
		{verdict.Exercised, calling + resumed + "load.stop=4s; bounds.min_operations=1", "stop"},
	})
}

func TestFollowingRareAdviceDecidesTheVerdict(t *testing.T) {
	slow.Test(t, "it makes about seventy short runs")
	followAll(t, []adviceCase{
		{verdict.Linearizable, calling + ephemeral + "load.persistent_clients=0", "persistent_clients"},
		{verdict.Linearizable, calling + "load.read_share=1; load.read_modes=[local]", "read_share read_modes"},
		{verdict.Linearizable, calling + "load.operations_per_second=0.01", ""},
		{verdict.Durable, calling + observed + "cluster.nodes=3; load.warm_up=1s; lasts=7s; " +
			"plan[]={at: 1.001s, fault: {kind: kill, on: [n1, n2]}}", "plan"},
		{verdict.Durable, calling + "load.read_share=0; load.observe_interval=8s; lasts=9s", "observe_interval"},
		{verdict.Durable, calling + observed + resumed, ""},
		{verdict.Durable, calling + observed + `plan[]={at: 3.001s, fault: {kind: kill, on: [any]}}; lasts=7s`, "plan"},
		{verdict.Converged, calling + ephemeral + observed + "load.operations_per_second=40; lasts=8s", "stop"},
		{verdict.NoLoss, provider, "observe_interval lasts"},
		{verdict.Kept, ephemeral + observed + "load.protocol=grpc", "protocol"},
		{verdict.Spread, calling + ephemeral + observed, "cluster.nodes plan"},
		{verdict.NoGhost, ephemeral + observed, "steady_calls.interval lasts"},
		{verdict.Expiry, ephemeral + observed, "steady_calls.deaths lasts"},
		{verdict.Probed, observed, "servers outages lasts"},
		{verdict.AsWritten, "", "observe_interval"},
		{verdict.Scoped, "", "observe_interval"},
		{verdict.Services, "", "variety.operators"},
		{verdict.Pushed, "", "subscribers"},
		{verdict.NoRepeat, "", "subscribers"},
		{verdict.Available, "", "observe_interval"},
		{verdict.OneLeader, "cluster.nodes=3; lasts=200ms; load.warm_up=100ms", "lasts"},
		{verdict.Released, calling + paused, "plan"},
		{verdict.Exercised, calling + "bounds.min_operations=100", "operations_per_second"},
		{verdict.Exercised, calling + "bounds.min_operations=100; sometimes=[member-down, leader-changed]",
			"operations_per_second sometimes.member-down sometimes.leader-changed"},
		{verdict.Durable, calling + observed + "cluster.nodes=3; load.warm_up=1s; lasts=7s; " +
			"plan=[{at: 1.001s, fault: {kind: kill, on: [n1]}}, {at: 1.002s, fault: {kind: pause, on: [n2]}}]", "plan"},
		{verdict.Exercised, calling + "expect.converged=holds", "ephemeral_clients"},
		{verdict.Exercised, provider, "bounds.min_operations"},
		{verdict.Exercised, calling + "sometimes=[member-down]", "sometimes.member-down"},
		{verdict.Exercised, calling + resumed + "load.warm_up=8s; lasts=12s", "warm_up"},
	})
}

func TestFollowingAdviceOnAStepWithoutEffectDecidesTheRun(t *testing.T) {
	slow.Test(t, "it makes ten runs of a minute")
	t.Parallel()
	const cut = "{at: 15s, for: 15s, kind: isolate, on: n3}, "
	for name, c := range map[string]struct{ file, field, cause string }{
		"a port that nothing uses": {
			"load: {ephemeral_clients: 4, protocol: grpc}\n" +
				"plan: [{at: 15s, for: 10s, kind: isolate, on: all, port: 8848}]",
			"port", "only the packets of port 8848",
		},
		"a link that is cut already": {
			"plan: [" + cut + "{at: 20s, for: 5s, kind: clogged-link, sides: [[n1], [n3]]}]",
			"optional", `"isolate n3" was in force`,
		},
		"a node that is down": {
			"plan: [{at: 15s, for: 15s, kind: kill, on: n3}, {at: 20s, for: 5s, kind: slow-disk, on: n3, delay: 1s}]",
			"optional", `"kill n3" was in force`,
		},
		"several steps": {
			"plan: [{at: 12s, for: 20s, kind: terminate, on: all}, " +
				"{at: 13s, for: 5s, kind: slow-disk, on: n2, delay: 1s}, " +
				"{at: 20s, for: 5s, kind: slow-disk, on: n3, delay: 1s}, " +
				"{at: 22s, for: 30s, kind: slow-link, sides: [[follower], [others]], delay: 300ms}]",
			"optional optional optional", "the slow-disk step at 20.0 s",
		},
		"datagrams that nobody sends": {
			"load: {ephemeral_clients: 4}\nplan: [{at: 15s, for: 10s, kind: isolate, on: n3, udp: true}]",
			"udp", "only datagrams",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			changed := adviceCase{property: verdict.Exercised}.follow(t, "expect: {}\n"+c.file, c.cause)
			require.Equal(t, strings.Fields(c.field), changed)
		})
	}
}

// failsOver is a complete file without steady calls. Its clients stop after the recovery, but they stay with the node
// that last served them.
const failsOver = `
name: fails-over
claim: Following the advice decides the verdict.
profiles: [nacos2]
cluster: {nodes: 3}
load: {ephemeral_clients: 6, persistent_clients: 4, ephemeral_services: 1, persistent_services: 1, read_share: 0.5,
  operations_per_second: 0.3, read_modes: [linearizable], timeout: 3s, heartbeat_interval: 5s, observe_interval: 2s,
  warm_up: 8s, stop: 65s, leaving: 2}
plan:
  - {at: 15s, within: 2s, fault: {kind: kill, on: [all]}}
  - {at: 36s, fault: {kind: restart, on: [victims]}}
lasts: 80s
expect: {}
bounds: {converge: 15s, min_operations: 10}
`

func TestFollowingAdviceDecidesARecoveryThatNobodyTried(t *testing.T) {
	slow.Test(t, "it makes about twenty runs of a minute")
	t.Parallel()
	const stopsInFault = "load.operations_per_second=5; load.stop=30s; "
	var mutex sync.Mutex
	var changed []string
	// The seed decides where a client fails last, so only the cases together must need each kind of advice.
	t.Cleanup(func() { require.Subset(t, changed, []string{"lasts", "steady_calls.interval"}) })
	for name, changes := range map[string]string{
		"a late stop":          "",
		"no stop":              "load.stop=",
		"five nodes":           "cluster.nodes=5",
		"seven nodes":          "cluster.nodes=7; load.operations_per_second=2",
		"gRPC":                 stopsInFault + "load.protocol=grpc; cluster.nodes=5",
		"an early end":         stopsInFault + "lasts=40s",
		"default steady calls": stopsInFault + "claim=; lasts=40s",
		"a busy cluster of seven": "cluster.nodes=7; load.operations_per_second=40; load.observe_interval=500ms; " +
			"load.ephemeral_services=3; load.persistent_services=2; load.variety.scopes=true; name=n7; plan=[" +
			"{at: 15s, within: 2s, fault: {kind: kill, on: [leader]}}, " +
			"{at: 36s, fault: {kind: restart, on: [victims]}}]",
		"a killed leader": "cluster.nodes=7; load.operations_per_second=10; load.stop=17s; " +
			"plan=[{at: 15s, fault: {kind: kill, on: [leader]}}, {at: 36s, fault: {kind: restart, on: [victims]}}]",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fields := adviceCase{property: verdict.Available, changes: changes}.follow(t, failsOver)
			mutex.Lock()
			defer mutex.Unlock()
			changed = append(changed, fields...)
		})
	}
}
