package registry_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/registry"
)

// A write is the weight of a registration, or 0 for a deregistration.
func TestANodeListsTheLastWriteDespiteReceipts(t *testing.T) {
	service := model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}
	id := registry.ClientID("10.0.0.1", 80, true)
	write := func(t *testing.T, r *registry.Registry, weight float64) {
		time.Sleep(100 * time.Millisecond)
		if weight == 0 {
			r.Deregister(service, id)
			return
		}
		require.NoError(t, r.RegisterEphemeral(service,
			registry.Published{IP: "10.0.0.1", Port: 80, Healthy: true, Enabled: true, Weight: weight}))
	}
	for name, c := range map[string]struct {
		// The node forwards some writes, and then serves others itself.
		forwarded, served []float64
		listed            float64
	}{
		"a new weight":                  {forwarded: []float64{1, 2}, listed: 2},
		"a deregistration":              {forwarded: []float64{1, 0}},
		"a return":                      {forwarded: []float64{1, 0, 1}, listed: 1},
		"its own weight":                {forwarded: []float64{1}, served: []float64{2}, listed: 2},
		"its own deregistration":        {forwarded: []float64{1}, served: []float64{0}},
		"its own return after a leaver": {forwarded: []float64{1, 0}, served: []float64{2}, listed: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ownedBy := func(string) string { return "owner" }
				owner := registry.New(registry.Options{Self: "owner", Owner: ownedBy})
				node := registry.New(registry.Options{Self: "node", Owner: ownedBy})
				for _, weight := range c.forwarded {
					write(t, owner, weight)
					receipt, exists := owner.Receipt(service, id)
					require.True(t, exists)
					node.ApplyReceipt(receipt)
				}
				for _, weight := range c.served {
					write(t, node, weight)
				}
				time.Sleep(3 * time.Second)
				p, _ := node.Published(service, id)
				require.Equal(t, c.listed, p.Weight)
			})
		})
	}
}
