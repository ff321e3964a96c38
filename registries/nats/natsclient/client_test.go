package natsclient_test

import (
	"testing"
	"time"

	"muster/registries/nats/natsclient"
	"muster/registries/registrytest"
)

// A real cluster of three does what the workload asks of a registry.
func TestDriver(t *testing.T) {
	registrytest.Holds(t, natsclient.Registry{}, registrytest.Cluster(t, natsclient.Registry{}), 2*time.Second)
}
