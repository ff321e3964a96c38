package fit_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/registries/nacos"
	"muster/scenarios"
)

func clientOf(s scenarios.Scenario) nacos.Client {
	return nacos.Client{Timeout: s.Load.Timeout, ConnectTimeout: s.Load.ConnectTimeout, RandomNodes: s.Load.RandomNodes}
}

func TestAsNacosTakesTheClientOfTheSDKUnlessTheScenarioHasItsOwn(t *testing.T) {
	const read, connect = 50 * time.Second, 3 * time.Second
	for load, c := range map[string]struct {
		client  nacos.Client
		changed []string
	}{
		"ephemeral_clients: 2": {nacos.Client{Timeout: read, ConnectTimeout: connect, RandomNodes: true}, nil},
		"protocol: grpc":       {nacos.Client{Timeout: 3 * time.Second}, nil},
		"timeout: 3s": {
			nacos.Client{Timeout: 3 * time.Second, RandomNodes: true}, []string{"load.timeout=3s instead of 50s"},
		},
		"random_nodes: false": {
			nacos.Client{Timeout: read, ConnectTimeout: connect}, []string{"load.random_nodes=false instead of true"},
		},
		"variety: {roaming: false}": {
			nacos.Client{Timeout: read, ConnectTimeout: connect}, []string{"load.random_nodes=false instead of true"},
		},
	} {
		fitted, omitted, err := fit.Adapt(describe(t, Spec{Variant: asNacos}), readFile(t, "load: {"+load+"}"))
		require.NoError(t, err)
		require.Equal(t, c.client, clientOf(fitted), load)
		var changed []string
		for _, o := range omitted {
			if o.Kind == run.Changed && !o.OfDefault { // which the screen shows
				changed = append(changed, o.What)
			}
		}
		require.Equal(t, c.changed, changed, load)
	}
}

func TestARunAsNacosOutlastsTheTimeoutsOfTheSDK(t *testing.T) {
	builtIn, err := scenarios.Find("node-paused")
	require.NoError(t, err)
	for _, s := range []scenarios.Scenario{builtIn, readFile(t, "plan: [{at: 20s, for: 5s, kind: pause, on: n1}]")} {
		fitted, _, err := fit.Adapt(describe(t, Spec{Variant: asNacos}), s)
		require.NoError(t, err)
		require.Equal(t, nacos.SDK(fitted.Load.Protocol), clientOf(fitted))
		require.Greater(t, fitted.Lasts, fitted.Load.Stop+fitted.Load.Timeout, s.Name)
	}
}
