package etcdclient_test

import (
	"testing"
	"time"

	"muster/model/testing/slow"
	"muster/registries/etcd/etcdclient"
	"muster/registries/registrytest"
)

// A real cluster of three does what the workload asks of a registry.
func TestEtcdDriver(t *testing.T) {
	slow.Test(t, "it starts a released server")
	registrytest.Holds(t, etcdclient.Registry{}, registrytest.Cluster(t, etcdclient.Registry{}), 2*time.Second)
}
