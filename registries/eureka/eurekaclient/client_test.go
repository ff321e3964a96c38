package eurekaclient_test

import (
	"testing"
	"time"

	"muster/registries/eureka/eurekaclient"
	"muster/registries/registrytest"
)

// Three real servers do what the workload asks of a registry.
func TestDriver(t *testing.T) {
	registrytest.Holds(t, eurekaclient.Registry{}, registrytest.Cluster(t, eurekaclient.Registry{}), 4*time.Second)
}
