// Command nats runs the clients of a cluster of NATS that serves as a store.
package main

import (
	"muster/cmd/workload/standalone"
	"muster/registries/nats/natsclient"
)

func main() { standalone.Main(natsclient.OpenStore) }
