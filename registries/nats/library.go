package nats

import (
	"muster/model"
	"muster/registries"
)

// library describes the options of package natsclient, whose tests compare the two. nats.go gets a key from any
// replica. It lists keys through a new consumer, which needs a leader.
var library = &registries.Library{Name: "nats.go", Read: model.ReadLocal, Options: clientOptions}

func clientOptions(load model.Load) []registries.LibraryOption {
	return []registries.LibraryOption{
		{Name: "lists", Value: "direct gets, which need no leader,", Default: "consumers", OfLookUps: true},
		{Name: "AllowReconnect", Value: "false", Default: "true"},
		{Name: "PingInterval", Value: "10s", Default: "2m0s"},
		{Name: "MaxPingsOut", Value: "1", Default: "2"},
		{Name: "Timeout", Value: load.Timeout.String(), Default: "2s"},
		{Name: "load.timeout", Value: load.Timeout.String(), Default: "5s"},
	}
}
