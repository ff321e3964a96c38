//go:build !wasip1

package main

import (
	"muster/registries"
	"muster/registries/consul/consulclient"
	"muster/registries/etcd/etcdclient"
	"muster/registries/eureka"
	"muster/registries/eureka/eurekaclient"
	"muster/registries/nats/natsclient"
	"muster/registries/zookeeper/zookeeperclient"
)

// drivers are the clients of the registries that have their own protocol.
var drivers = []registries.Connector{
	etcdclient.Registry{}, zookeeperclient.Registry{}, consulclient.Registry{}, eurekaclient.Registry{},
	eurekaclient.Registry{Registry: eureka.Registry{Preserving: true}}, natsclient.Registry{},
}
