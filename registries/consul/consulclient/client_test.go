package consulclient_test

import (
	"testing"
	"time"

	"muster/registries/consul/consulclient"
	"muster/registries/registrytest"
)

// A real cluster of three does what the workload asks of a registry.
func TestDriver(t *testing.T) {
	registrytest.Holds(t, consulclient.Registry{}, registrytest.Cluster(t, consulclient.Registry{}), 2*time.Second)
}
