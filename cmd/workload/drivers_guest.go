//go:build wasip1 && drivers

package main

import (
	"muster/registries"
	"muster/registries/consul/consulclient"
	"muster/registries/etcd/etcdclient"
	"muster/registries/nats/natsclient"
)

// drivers are the clients of the registries that run on simulated machines.
var drivers = []registries.Connector{etcdclient.Registry{}, consulclient.Registry{}, natsclient.Registry{}}
