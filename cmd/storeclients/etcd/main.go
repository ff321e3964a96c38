// Command etcd runs the clients of a cluster of etcd that serves as a store.
package main

import (
	"muster/cmd/workload/standalone"
	"muster/registries/etcd/etcdclient"
)

func main() { standalone.Main(etcdclient.OpenStore) }
