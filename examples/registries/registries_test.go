// Package registries tests two services beside the registries that they use. It is a module of its own, so the services
// keep their own versions of all dependencies.
package registries

import (
	"testing"
	"time"

	"muster/simtest"
)

// After any faults, the shops are registered in etcd again, and the front's list follows.
func TestShopWithEtcd(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		etcd := w.Etcd(3)
		shops := w.Cluster(2, "../etcd", "-etcd", etcd.Endpoints(), "-register", "{ip}:8080", "-listen", ":8080")
		front := w.Boot("front", "../etcd", "-etcd", etcd.Endpoints(), "-listen", ":8080")
		w.Isolate("n1") // for longer than its lease, which random faults rarely do
		w.Run(time.Minute)
		w.Heal()
		w.Chaos(2*time.Minute, simtest.LongOutages())
		etcd.Recovers(time.Minute, simtest.Service{
			Name: "shop", Providers: shops.Machines(), Consumers: []*simtest.Machine{front}, URL: ":8080/providers",
		})
	})
}

// The same holds with nacos-sdk-go.
func TestShopWithNacos(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		nacos := w.Nacos(3)
		shops := w.Cluster(2, "../nacos/shop", "-nacos", nacos.Endpoints(), "-register", "{ip}")
		front := w.Boot("front", "../nacos/shop", "-nacos", nacos.Endpoints())
		w.Isolate("n1") // for longer than its lease, which random faults rarely do
		w.Run(time.Minute)
		w.Heal()
		w.Chaos(2*time.Minute, simtest.LongOutages())
		nacos.Recovers(2*time.Minute, simtest.Service{
			Name: "shop", Providers: shops.Machines(), Consumers: []*simtest.Machine{front}, Log: "providers:",
		})
	})
}
