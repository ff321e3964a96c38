//go:build !wasip1

package main

import (
	"muster/cmd/workload/internal/protocol"
	"muster/registries/consul/consulclient"
	"muster/registries/etcd/etcdclient"
	"muster/registries/eureka"
	"muster/registries/eureka/eurekaclient"
	"muster/registries/nats/natsclient"
	"muster/registries/zookeeper/zookeeperclient"
)

// drivers are the built-in adapters. They are linked in advance, so that live runs need no Go.
var drivers = []protocol.Driver{
	protocol.Adapt(etcdclient.Registry{}.Facts(), etcdclient.Connect),
	protocol.Adapt(consulclient.Registry{}.Facts(), consulclient.Connect),
	protocol.Adapt(natsclient.Registry{}.Facts(), natsclient.Connect),
	zookeeperclient.Registry{},
	eurekaclient.Registry{},
	eurekaclient.Registry{Registry: eureka.Registry{Preserving: true}},
}
