// Command consul runs the clients of a cluster of Consul that serves as a store.
package main

import (
	"muster/cmd/workload/standalone"
	"muster/registries/consul/consulclient"
)

func main() { standalone.Main(consulclient.OpenStore) }
