package zookeeperclient_test

import (
	"testing"
	"time"

	"muster/registries/registrytest"
	"muster/registries/zookeeper/zookeeperclient"
)

// A real ensemble of three does what the workload asks of a registry. Its sessions last 4 s at least.
func TestDriver(t *testing.T) {
	registry := zookeeperclient.Registry{}
	registrytest.Holds(t, registry, registrytest.Cluster(t, registry), 4*time.Second)
}
