//go:build !wasip1 && !noslow

package main

import (
	"muster/registries/consul/consulclient"
	"muster/registries/etcd/etcdclient"
)

// The libraries of these drivers take long to compile, and only slow tests use them.
func init() {
	drivers = append([]driver{
		adapt(etcdclient.Registry{}.Facts(), etcdclient.Connect),
		adapt(consulclient.Registry{}.Facts(), consulclient.Connect),
	}, drivers...)
}
