package eureka

import (
	"muster/model"
	"muster/registries"
)

// library compares package eurekaclient with the client of Spring Cloud Netflix. Assess names the lease, because it is
// also a setting of the servers.
var library = &registries.Library{Name: "Spring's Eureka client", Read: model.ReadLocal, Options: clientOptions}

func clientOptions(load model.Load) []registries.LibraryOption {
	return []registries.LibraryOption{
		{Name: "lists", Value: "requests", Default: "the client's cache", OfLookUps: true},
		{Name: "registry-fetch-interval-seconds", Value: "1", Default: "30", OfWatches: true},
		{Name: "load.timeout", Value: load.Timeout.String(), Default: "3m0s"},
		{Name: "load.heartbeat_interval", Value: load.BeatInterval.String(), Default: "30s"},
	}
}
