package simtest

import (
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim"
	"muster/simtest/simtestcore"
)

// listed provides or consumes "shop" in Nacos.
const listed = "./testdata/listed"

func TestRecovers(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	for name, test := range map[string]struct {
		providers          int
		provider, consumer string // a flag
		log, url           string
		want               string // in the failure
	}{
		"correct, by the log": {providers: 2, log: "providers:"},
		"correct, by a URL":   {providers: 2, url: "/list"},
		"keeps the last list": {providers: 1, consumer: "-keep", log: "providers:"},
		"never registers again": {
			providers: 1, provider: "-fragile", url: "/list",
			want: "after the faults, n1 ran without being listed for more than 40 s; at fault: the provider's library " +
				`(the entries of "shop" are []):` + "\n  n1 was running, but nacos1 listed no provider",
		},
		"list is right by chance": {
			providers: 2, consumer: "-fragile", url: ":80/list",
			want: "after n1 was killed, front had an old list for more than 40 s; at fault: the consumer's library:" +
				"\n  front had n1 and n2, but nacos1 listed n2",
		},
		"wrong log":     {providers: 1, log: "backends:", want: `printed no line with "backends:"`},
		"wrong URL":     {providers: 1, url: "/backends", want: "404 Not Found"},
		"URL with host": {providers: 1, url: "http://front/list", want: "no scheme and no host"},
		"neither":       {providers: 1, want: "either Log or URL"},
	} {
		t.Run(name, func(t *testing.T) {
			r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
				nacos := w.Nacos(1)
				shops := w.Cluster(test.providers, listed,
					"-nacos", nacos.Endpoints(), "-register", "{ip}", test.provider)
				front := w.Boot("front", listed, "-nacos", nacos.Endpoints(), test.consumer)
				w.Run(5 * time.Second)
				require.True(w, nacos.Lists("shop", shops.Machines()[0]))
				w.Isolate("nacos1")
				w.Run(10 * time.Second)
				w.Heal()
				nacos.Recovers(40*time.Second, Service{
					Name: "shop", Providers: shops.Machines(), Consumers: []*Machine{front},
					Log: test.log, URL: test.url,
				})
			})
			if test.want == "" {
				require.Empty(t, r.Failures(), log)
				require.Regexp(t, `\ndiscovery: dead_listed \d\d\.\d s, live_missing \d[\d.]* m?s\n$`, log)
				return
			}
			require.Len(t, r.Failures(), 1, log)
			require.Contains(t, simtestcore.Describe(r.Failures()[0]), test.want)
		})
	}
}

func TestRecoversNeedsARunningConsumer(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	_, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
		nacos := w.Nacos(1)
		shops := w.Cluster(1, listed, "-nacos", nacos.Endpoints(), "-register", "{ip}")
		front := w.Boot("front", listed, "-nacos", nacos.Endpoints())
		front.Kill()
		nacos.Recovers(5*time.Second, Service{
			Name: "shop", Providers: shops.Machines(), Consumers: []*Machine{front}, Log: "providers:",
		})
	})
	require.Contains(t, log, "none of its consumers is running")
}

func TestTheLogLeavesOutTheRegistry(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
		nacos := w.Nacos(1).Endpoints()
		w.Cluster(1, listed, "-nacos", nacos, "-register", "{ip}")
		w.Boot("front", listed, "-nacos", nacos)
		w.Run(5 * time.Second)
	})
	require.Contains(t, log, " front: ")
	require.NotContains(t, log, " nacos1: ")
	require.True(t, slices.ContainsFunc(r.Lines, func(l sim.Line) bool { return l.Machine == "nacos1" }))
}

func TestNacosCluster(t *testing.T) {
	slow.Test(t, "it builds a guest of its own")
	Run(t, func(w *World) {
		w.Boot("nacos2", listed) // the cluster must find other names and addresses
		nacos := w.Nacos(3)
		require.Equal(w, []string{"nacos1", "nacos3", "nacos4"}, nacos.Names())
		require.Equal(w, "10.0.0.3:8848,10.0.0.4:8848,10.0.0.5:8848", nacos.Endpoints())
		require.ErrorContains(w, nacos.Compact(), "only etcd")

		shop := w.Boot("shop", listed)
		const instance = "serviceName=shop&groupName=g&namespaceId=prod&ip=shop&port=80"
		require.Equal(w, "ok", post(w, "http://nacos3:8848/nacos/v1/ns/instance?"+instance, ""))
		w.Run(3 * time.Second)
		require.False(w, nacos.Lists("shop", shop))
		for _, node := range nacos.Machines() {
			require.True(w, nacos.Lists("prod##g@@shop", shop), "the first node that runs answers")
			node.Kill()
		}
		require.False(w, nacos.Lists("prod##g@@shop", shop))
	})
}

// post makes a request and returns the body of the response.
func post(w *World, url, body string) string {
	client := w.HTTP()
	defer client.CloseIdleConnections()
	response, err := client.Post(url, "application/json", strings.NewReader(body))
	require.NoError(w, err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	require.NoError(w, err)
	return string(answer)
}

func TestRegistryEtcd(t *testing.T) {
	slow.Test(t, "it builds etcd")
	f := func(w *World) {
		etcd := w.Etcd(3)
		shop, other := w.Boot("shop", listed), w.Boot("other", listed)
		entry, _ := json.Marshal(map[string][]byte{"key": []byte("/services/shop/1"), "value": []byte("shop:80")})
		require.Contains(w, post(w, "http://etcd2:2379/v3/kv/put", string(entry)), `"revision":"2"`)
		require.True(w, etcd.Lists("shop", shop))
		require.False(w, etcd.Lists("shop", other))
		require.False(w, etcd.Lists("sho", shop))

		w.Chaos(time.Second, etcd, Only("compact"))
		past := post(w, "http://etcd1:2379/v3/kv/range", `{"key":"AA==","revision":3}`)
		require.Contains(w, past, "has been compacted")
		etcd.Recovers(time.Second, Service{Name: "shop", Providers: []*Machine{shop}})

		w.Inject(scenarios.Kill("etcd2", "etcd3"))
		require.Error(w, etcd.Compact())
		etcd.Recovers(time.Second, Service{Name: "shop", Providers: []*Machine{shop}})
	}
	first, log := execute(t, simtestcore.Case{Seed: 1}, f)
	require.Len(t, first.Failures(), 1, log)
	require.Contains(t, simtestcore.Describe(first.Failures()[0]),
		"etcd1 failed to list the service for more than 1 s; at fault: the registry:\n  etcd1 failed: ")
	require.Equal(t, verdict.CauseRefused, first.Failures()[0].Cause)
	require.True(t, slices.ContainsFunc(first.Injections,
		func(s run.Injection) bool { return s.Kind == "compact" && s.HadEffect }))

	saved, err := simtestcore.Decode(simtestcore.Encode(first.Case()), 1)
	require.NoError(t, err)
	again, _ := execute(t, saved, f)
	require.Equal(t, first.TraceHash, again.TraceHash)
}

func TestRegistryNATS(t *testing.T) {
	slow.Test(t, "it builds nats-server")
	for _, size := range []int{1, 3} {
		r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
			nats := w.NATS(size)
			shops := w.Cluster(2, "./testdata/bucket", nats.Endpoints(), "shop.{n}", "{ip}:80").Machines()
			w.Eventually(10*time.Second, func() bool {
				return nats.Lists("shop", shops[0]) && nats.Lists("shop", shops[1])
			})
			require.False(w, nats.Lists("stock", shops[0]))

			w.Chaos(30*time.Second, nats)
			nats.Recovers(30*time.Second, Service{Name: "services.shop", Providers: shops})
			shops[0].Terminate()
			require.Zero(w, shops[0].Exit().Code)
			require.False(w, nats.Lists("shop", shops[0]), "its key was deleted")
			require.True(w, nats.Lists("shop", shops[1]))
		})
		require.Empty(t, r.Failures(), log)
	}
}

func TestRegistryConsul(t *testing.T) {
	slow.Test(t, "it builds Consul")
	const checked = "./testdata/checked"
	for _, size := range []int{1, 3} {
		r, log := execute(t, simtestcore.Case{Seed: 1}, func(w *World) {
			consul := w.Consul(size)
			shops := w.Cluster(2, checked, consul.Endpoints(), "{ip}").Machines()
			front := w.Boot("front", checked, consul.Endpoints())
			w.Eventually(10*time.Second, func() bool {
				return consul.Lists("shop", shops[0]) && consul.Lists("shop", shops[1])
			})
			require.False(w, consul.Lists("stock", shops[0]))
			require.False(w, consul.Lists("shop", consul.Machines()[0]), "the agent is no provider")

			w.Chaos(30*time.Second, consul)
			consul.Recovers(50*time.Second, Service{
				Name: "shop", Providers: shops, Consumers: []*Machine{front}, Log: "providers:",
			})
			shops[0].Kill()
			w.Eventually(10*time.Second, func() bool { return !consul.Lists("shop", shops[0]) })
			require.True(w, consul.Lists("shop", shops[1]))
		})
		require.Empty(t, r.Failures(), log)
	}
}
