package fit_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

// tuned fits a scenario file with a killed leader to a system.
func tuned(t *testing.T, spec Spec, text string) (scenarios.Scenario, []run.Omission) {
	path := filepath.Join(t.TempDir(), "ours.yaml")
	if len(spec.Target) == 0 {
		text += "\nplan: [{at: 60s, fault: {kind: kill, on: [leader]}}]"
	}
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	read, err := scenarios.ReadFile(path)
	require.NoError(t, err)
	fitted, omitted, err := fit.Adapt(describe(t, spec), read[0])
	require.NoError(t, err)
	require.NoError(t, fitted.Validate())
	return fitted, omitted
}

func TestBoundsAndTimesFollowTheSettings(t *testing.T) {
	const s, slow = time.Second, "cluster: {settings: {election-timeout: 5000}}\n"
	etcd := Spec{Registry: "etcd"}
	usual, _ := tuned(t, etcd, "")
	longer, _ := tuned(t, etcd, slow)
	assert.Equal(t, 31*s, longer.Bounds.OrDefaults().Elect)
	assert.Equal(t, usual.Bounds.ExpirySlack+4*s, longer.Bounds.ExpirySlack)
	assert.Equal(t, usual.Lasts+20*s, longer.Lasts)
	assert.Equal(t, usual.Load.Stop+16*s, longer.Load.Stop)
	assert.Equal(t, 16*s, longer.Load.WarmUp)
	assert.Equal(t, usual.Expect, longer.Expect)

	written, _ := tuned(t, etcd, slow+"bounds: {converge: 10s, expiry_slack: 1s}\nlasts: 100s\nload: {warm_up: 3s}")
	assert.Equal(t, []time.Duration{10 * s, s, 100 * s, 3 * s},
		[]time.Duration{written.Bounds.Converge, written.Bounds.ExpirySlack, written.Lasts, written.Load.WarmUp})
	assert.Equal(t, 31*s, written.Bounds.Elect)

	leased, _ := tuned(t, etcd, "load: {lease: 60s, heartbeat_interval: 20s}")
	assert.Equal(t, []time.Duration{60 * s, 20 * s, usual.Lasts + 45*s},
		[]time.Duration{leased.Bounds.RemovedAfter, leased.Load.BeatInterval, leased.Lasts})
}

func TestPushesProbesAndCleanupsFollowTheSettings(t *testing.T) {
	// The bounds are push, probed_down, probed_up, empty_service and unused_override, in seconds; 0 is the default.
	for setting, want := range map[string][5]float64{
		"nacos.naming.push.pushTaskDelay: 100":                     {},
		"n2/nacos.naming.push.pushTaskDelay: 10500":                {12.5, 20, 28, 145, 85},
		"n2/push-queue: 1":                                         {8.5, 16, 24, 141, 81},
		"n2/nacos.naming.clean.empty-service.expired-time: 100000": {3: 175},
		"nacos.naming.clean.empty-service.interval: 100000":        {3: 175},
		"nacos.naming.clean.expired-metadata.expired-time: 100000": {4: 115},
		"n2/nacos.naming.clean.expired-metadata.interval: 100000":  {4: 170},
	} {
		fitted, _ := tuned(t, Spec{}, "load: {servers: 2}\ncluster: {settings: {"+setting+"}}")
		b := fitted.Bounds
		for i, bound := range []time.Duration{b.Push, b.ProbedDown, b.ProbedUp, b.EmptyService, b.UnusedOverride} {
			assert.Equal(t, want[i], bound.Seconds(), "bound %d with %s", i, setting)
		}
	}
}

func TestTheDelaysOfTwoNodesAddUp(t *testing.T) {
	const sends, pushes = "nacos.core.protocol.distro.data.sync.delayMs: 9000", "nacos.naming.push.pushTaskDelay: 8000"
	all, _ := tuned(t, Spec{}, "cluster: {settings: {"+sends+", "+pushes+"}}")
	two, _ := tuned(t, Spec{}, "cluster: {settings: {n1/"+sends+", n2/"+pushes+"}}")
	assert.Equal(t, all.Bounds, two.Bounds)
}

func TestSmallBatchesTakeLongerBetweenZones(t *testing.T) {
	added := func(distance string) time.Duration {
		fitted, _ := tuned(t, Spec{}, `lasts: 100s
load: {warm_up: 8s, stop: 80s}
cluster: {settings: {append-entries: 4}, zones: [{name: a, nodes: [1]}, {name: b, nodes: [2, 3]}], `+distance+"}")
		return fitted.Bounds.Converge - 20*time.Second
	}
	near := added("zone_delay: 20ms") // a round trip of 100 ms, with the allowance for slow links
	require.Positive(t, near)
	assert.Equal(t, 2*near, added("zone_delay: 70ms"))
	assert.Equal(t, 2*near, added("zone_links: [{between: [a, b], delay: 70ms}]"))
}

func TestAFlagMovesTheBoundsLikeItsSetting(t *testing.T) {
	want, _ := tuned(t, Spec{}, "cluster: {settings: {report-every: 5s}}")
	require.NotZero(t, want.Bounds.Converge)
	for _, arguments := range []string{"--report-every=5s", `--snapshot-every, "8", -report-every, 5s`} {
		got, omitted := tuned(t, Spec{}, "cluster: {arguments: ["+arguments+"]}")
		assert.Equal(t, want.Bounds, got.Bounds, arguments)
		assert.Empty(t, omitted)
	}
}

func TestWhatASettingRulesOutIsNamed(t *testing.T) {
	const load = `load: {ephemeral_clients: 2,
  variety: {providers: 2, operators: 1, batchers: 1, pace: 1s, leases: true, extremes: true, ballast: true}}`
	for setting, want := range map[string][]string{
		"nacos.naming.service.metadata.length: 1024":      nil,
		"n2/nacos.naming.service.metadata.length: 1023":   {"load.variety.extremes", "load.variety.ballast"},
		"nacos.naming.service.metadata.length: 256":       {"load.variety.extremes", "load.variety.ballast"},
		"nacos.naming.service.metadata.length: 0":         {"nacos.naming.service.metadata.length"},
		"n2/nacos.naming.service.metadata.length: 255":    {"n2/nacos.naming.service.metadata.length"},
		"n2/nacos.naming.expireInstance: false":           {"load.variety.leases", "the removal of silent instances"},
		"n2/nacos.naming.empty-service.auto-clean: false": {"the removal of empty services"},
	} {
		fitted, omitted := tuned(t, Spec{}, load+"\ncluster: {settings: {"+setting+"}}")
		var named []string
		for _, o := range omitted {
			named = append(named, o.What)
		}
		assert.Equal(t, want, named, setting)
		v := fitted.Load.Variety
		for what, applies := range map[string]bool{
			"load.variety.extremes": v.Extremes, "load.variety.ballast": v.Ballast, "load.variety.leases": v.Leases,
			"the removal of empty services": !slices.Contains(fitted.Granted.Tolerances, verdict.KeptServices),
		} {
			assert.Equal(t, !slices.Contains(want, what), applies, "%s with %s", what, setting)
		}
	}
}

func TestAnArgumentThatOneNodeIgnoresIsRemoved(t *testing.T) {
	const name = "nacos.naming.service.metadata.length"
	fitted, _ := tuned(t, Spec{}, "cluster: {arguments: [-D"+name+"=20], settings: {n1/"+name+": 2000}}")
	assert.Empty(t, fitted.Cluster.Arguments)
}

func TestOnlyHTTPScriptsAreKeptInAGRPCLoad(t *testing.T) {
	for protocol, kept := range map[string]bool{"http": true, "grpc": false} {
		fitted, omitted := tuned(t, Spec{}, `cluster: {settings: {nacos.naming.expireInstance: false}}
load: {protocol: grpc, ephemeral_clients: 2, scripted: [{name: script, node: 1, service: a, ephemeral: true, number: 1,
  protocol: `+protocol+`, actions: [{at: 10s, do: register}]}]}`)
		assert.Equal(t, kept, len(omitted) == 1, protocol)
		assert.Equal(t, kept, slices.Contains(fitted.Granted.Tolerances, verdict.SuspendedExpiry), protocol)
	}
}

func TestBoundsAllowForEveryNode(t *testing.T) {
	etcd := Spec{Registry: "etcd"}
	all, _ := tuned(t, etcd, "cluster: {settings: {election-timeout: 5000}}")
	for _, settings := range []string{
		"n1/election-timeout: 5000", "n3/election-timeout: 5000",
		"election-timeout: 5000, n1/election-timeout: 1000", "election-timeout: 2000, n2/election-timeout: 5000",
	} {
		some, _ := tuned(t, etcd, "cluster: {settings: {"+settings+"}}")
		assert.Equal(t, all.Bounds, some.Bounds, settings)
	}

	// With a long election timeout, etcd grants at least 8 s instead of the 3 s that clients ask for.
	const short = "load: {lease: 3s}\n"
	usual, _ := tuned(t, etcd, short)
	slow, _ := tuned(t, etcd, short+"cluster: {settings: {election-timeout: 5000}}")
	require.Greater(t, slow.Bounds.RemovedAfter, usual.Bounds.RemovedAfter)
	for _, settings := range []string{
		"n2/election-timeout: 5000", "n1/election-timeout: 5000, n3/election-timeout: 5000",
	} {
		mixed, _ := tuned(t, etcd, short+"cluster: {settings: {"+settings+"}}")
		assert.Equal(t, usual.Bounds.RemovedAfter, mixed.Bounds.RemovedAfter, settings)
		assert.Equal(t, slow.Bounds.RemovedAfter+slow.Bounds.ExpirySlack,
			mixed.Bounds.RemovedAfter+mixed.Bounds.ExpirySlack, settings)
	}
}

func TestANodeThatKeepsSilentInstancesDoesNotBindTheOthers(t *testing.T) {
	all, _ := tuned(t, Spec{}, `cluster: {settings: {nacos.naming.expireInstance: "false"}}`)
	one, omitted := tuned(t, Spec{}, `cluster: {settings: {n2/nacos.naming.expireInstance: "false"}}`)
	assert.Equal(t, verdict.Granted{Tolerances: []verdict.Tolerance{verdict.NoExpiry}}, all.Granted)
	assert.Equal(t, verdict.Granted{Tolerances: []verdict.Tolerance{verdict.SuspendedExpiry}}, one.Granted)
	assert.Len(t, omitted, 1)
}

func TestAFileLimitsTheTolerancesOfItsSettings(t *testing.T) {
	const settings = "cluster: {settings: {nacos.naming.expireInstance: false}}\n"
	noExpiry := []verdict.Tolerance{verdict.NoExpiry}
	for text, want := range map[string]verdict.Granted{
		"tolerances: []":                          {},
		"bounds: {removed_after: 40s}":            {},
		"tolerances: [memory-only]":               {Tolerances: noExpiry},
		"expect: {no-loss: holds}":                {Tolerances: noExpiry},
		"expect: {no-loss: holds, expiry: holds}": {Tolerances: noExpiry, Except: []verdict.Property{verdict.Expiry}},
		// A saved scenario names all its expectations.
		"expect: {expiry: holds}\ngranted: {tolerances: [no-expiry]}": {Tolerances: noExpiry},
	} {
		fitted, _ := tuned(t, Spec{}, settings+text)
		assert.Equal(t, want, fitted.Granted, text)
	}
}

func TestASavedGrantGoesWithItsSetting(t *testing.T) {
	fitted, _ := tuned(t, Spec{}, "granted: {tolerances: [no-expiry, kept-services, cold-start], except: [expiry]}")
	assert.Zero(t, fitted.Granted)
}

func TestNoGrantDependsOnAnotherExpectation(t *testing.T) {
	const file = `
cluster: {settings: {nacos.naming.expireInstance: false, nacos.naming.empty-service.auto-clean: false}}
load: {protocol: grpc, ephemeral_clients: 2, scripted: [{name: script, node: 1, service: a, protocol: http,
  actions: [{at: 10s, do: send, request: GET /nacos/v1/ns/service/list}]}]}
`
	want := verdict.Granted{Tolerances: []verdict.Tolerance{verdict.KeptServices, verdict.SuspendedExpiry}}
	for _, property := range []string{"no-loss", "answers", "services"} {
		fitted, _ := tuned(t, Spec{}, file+"expect: {"+property+": holds}")
		assert.Equal(t, want, fitted.Granted, property)
	}
}

func TestScriptsThatCannotBeJudgedAreNamed(t *testing.T) {
	_, omitted := tuned(t, Spec{}, `load: {scripted: [{name: a, node: 1, service: s, number: 1, ephemeral: true,
  protocol: grpc, actions: [{at: 10s, do: register, every: 1s, until: 20s}]}]}`)
	require.Len(t, omitted, 1)
	assert.Equal(t, run.NotChecked, omitted[0].Kind)
}

func TestAnIgnoredSettingOfOneNodeLeavesTheCommonOne(t *testing.T) {
	for text, want := range map[string]map[string]string{
		"{settings: {log-level: debug, n2/log-level: warn}}":           {"log-level": "debug"},
		"{nodes: 1, settings: {log-level: error, n1/log-level: warn}}": {},
	} {
		fitted, omitted := tuned(t, Spec{Registry: "etcd"}, "cluster: "+text)
		assert.Equal(t, want, fitted.Cluster.Settings, text)
		other := func(o run.Omission) bool { return !strings.HasSuffix(o.What, "log-level") }
		assert.Len(t, slices.DeleteFunc(omitted, other), 2-len(want), text)
	}
}

func TestTheCatalogGetsTimeForALongerLease(t *testing.T) {
	for _, scenario := range scenarios.Catalog() {
		if len(scenario.Load.Silences) == 0 || scenario.Load.Protocol != "" || scenario.Load.Variety.Leases {
			continue
		}
		usual, _, err := fit.Adapt(describe(t, Spec{}), scenario)
		require.NoError(t, err)
		scenario.Load.Lease = 90 * time.Second
		fitted, _, err := fit.Adapt(describe(t, Spec{}), scenario)
		require.NoError(t, err)
		assert.Equal(t, usual.Lasts+time.Minute, fitted.Lasts, scenario.Name)
		return
	}
	t.Fatal("no scenario has a silence")
}

func TestWhatHasNoEffectIsNamed(t *testing.T) {
	target := Spec{Target: []string{"http://127.0.0.1:1"}, Live: true} // nothing connects to it
	for _, c := range []struct {
		spec       Spec
		text, what string
		kind       run.OmissionKind
	}{
		{Spec{}, `cluster: {arguments: ["-Dnacos.naming.client.expire.time=1"]}`, "nacos.naming.client.expire.time",
			run.NotApplied},
		{Spec{}, "load: {protocol: grpc, lease: 5s}", "load.lease", run.NotApplied},
		{Spec{}, "load: {protocol: grpc, retry: {pause: 1s}}", "load.retry", run.NotApplied},
		{Spec{Registry: "nats"}, "load: {etcd: {keepalives: false}}", "load.etcd", run.NotApplied},
		{
			Spec{Registry: "etcd"}, "load: {ephemeral_clients: 201}\ncluster: {settings: {ETCD_VERIFY: assert}}",
			"ETCD_VERIFY", run.NotApplied,
		},
		{Spec{Registry: "etcd"}, "load: {unhealthy_after: 5s}", "load.unhealthy_after", run.NotApplied},
		{Spec{Registry: "zookeeper", Live: true}, "load: {lease: 60s}", "load.lease", run.NotApplied},
		{Spec{Registry: "r-nacos", Live: true}, "load: {lease: 60s}", "load.lease", run.NotApplied},
		{Spec{Registry: "nacos", Live: true}, "cluster: {settings: {nacos.new: 1}}", "nacos.new", run.NotChecked},
		{Spec{Registry: "nacos", Live: true}, "cluster: {settings: {n2/nacos.new: 1}}", "n2/nacos.new", run.NotChecked},
		{Spec{}, "cluster: {settings: {n2/server.port: 1}}", "n2/server.port", run.NotApplied},
		{target, "load: {}\ncluster: {settings: {a.b: 1}}", "a.b", run.NotChecked},
		{target, "load: {}\ncluster: {zones: [{name: a, nodes: [1]}]}",
			"cluster.zones", run.NotApplied},
	} {
		_, omitted := tuned(t, c.spec, c.text)
		kinds := map[string]run.OmissionKind{}
		for _, o := range omitted {
			kinds[o.What] = o.Kind
		}
		assert.Equal(t, c.kind, kinds[c.what], c.text)
	}
}

func TestARaisedLeaseIsNamed(t *testing.T) {
	_, omitted := tuned(t, Spec{Registry: "etcd"},
		"cluster: {settings: {election-timeout: 15000, heartbeat-interval: 3000}}")
	assert.Contains(t, omitted, run.Omission{
		Kind: run.NotApplied, What: "the clients' lease of 15s", Why: "etcd raises it to 21s with its settings",
	})
}

func TestACapBeyondTheEndLeavesRemovalsUnjudged(t *testing.T) {
	for lasts, want := range map[string]run.Omission{
		"190s": {Kind: run.NotChecked, What: "the removal of silent instances",
			Why: "muster's node keeps them for 3m0s with these settings, which is beyond the run's end"},
		"300s": {Kind: run.NotApplied, What: "the clients' lease",
			Why: "muster's node removes every silent instance after 3m0s with these settings"},
	} {
		_, omitted := tuned(t, Spec{Variant: asNacos}, `cluster: {settings: {nacos.naming.expireInstance: false}}
load: {ephemeral_clients: 2, silences: [{client: 1, from: 20s}]}
lasts: `+lasts)
		assert.Contains(t, omitted, want)
	}
}

func TestNacos1GetsNoAdviceToTryASettingThatItLacks(t *testing.T) {
	const name = "nacos.naming.client.expired.time"
	spec := Spec{Variant: Variant{AsNacos: true, Profile: "nacos1"}}
	fitted, omitted := tuned(t, spec, "cluster: {settings: {"+name+": 20000}}")
	assert.Zero(t, fitted.Bounds.MaxLease)
	assert.Contains(t, omitted, run.Omission{Kind: run.NotApplied, What: name, Why: "Nacos has it only since 2.0.3"})
}

func TestEachTimeOfRetentionFollowsItsOwnSetting(t *testing.T) {
	const s = time.Second
	for name, want := range map[string][2]time.Duration{
		"nacos.naming.client.expired.time":              {60 * s, 20 * s},
		"nacos.naming.clean.empty-service.expired-time": {20 * s, 60 * s},
	} {
		fitted, _ := tuned(t, Spec{}, "cluster: {settings: {"+name+": 20000}}")
		bounds := fitted.Bounds.OrDefaults()
		assert.Equal(t, want, [2]time.Duration{bounds.Retained, bounds.RetainedCopies}, name)
	}
}
