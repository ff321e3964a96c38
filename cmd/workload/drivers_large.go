//go:build !wasip1 && !noslow

package main

import (
	"muster/cmd/workload/internal/protocol"
	"muster/registries/consul/consulclient"
	"muster/registries/etcd/etcdclient"
)

// The libraries of these drivers take long to compile, and only slow tests use them.
func init() {
	drivers = append([]protocol.Driver{
		protocol.Adapt(etcdclient.Registry{}.Facts(), etcdclient.Connect),
		protocol.Adapt(consulclient.Registry{}.Facts(), consulclient.Connect),
	}, drivers...)
}
