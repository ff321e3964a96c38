package nacos

import (
	"muster/model"
	"muster/registries"
)

// library compares muster's clients of Nacos's protocols with the Java SDK: 1.x over HTTP, and 2.x over gRPC.
var library = &registries.Library{Name: "Nacos's Java SDK", Read: model.ReadLocal, Options: clientOptions}

func clientOptions(load model.Load) []registries.LibraryOption {
	options := []registries.LibraryOption{
		{Name: "look-ups", Value: "requests", Default: "the client's cache", OfLookUps: true},
		{Name: "load.heartbeat_interval", Value: load.BeatInterval.String(), Default: "5s"},
	}
	timeout := registries.LibraryOption{Name: "load.timeout", Value: load.Timeout.String(), Default: "3s"}
	if load.Protocol != model.GRPC {
		timeout.Default = "50s"
		options = append(options, registries.LibraryOption{
			Name: "node", Value: "the last that answered", Default: "a random one",
		})
	}
	return append(options, timeout)
}
