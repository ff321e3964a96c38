package nacos

import (
	"cmp"
	"strconv"
	"time"

	"muster/model"
	"muster/registries"
)

// library compares muster's clients of Nacos's protocols with the Java SDK: 1.x over HTTP, and 2.x over gRPC.
var library = &registries.Library{Name: "Nacos's Java SDK", Read: model.ReadLocal, Options: clientOptions}

// Client is how long the Java SDK waits, and how it chooses nodes. Its fields are those of [model.Load].
type Client struct {
	Timeout, ConnectTimeout time.Duration
	RandomNodes             bool
}

// SDK returns the defaults of the Java SDK over a protocol. They are the same in all releases from 1.4.0 to 3.3.2:
// see NamingHttpClientManager and NamingHttpClientProxy.reqApi for HTTP, and RpcClient for gRPC.
func SDK(protocol model.Protocol) Client {
	if protocol == model.GRPC {
		return Client{Timeout: 3 * time.Second}
	}
	return Client{Timeout: 50 * time.Second, ConnectTimeout: 3 * time.Second, RandomNodes: true}
}

func clientOptions(load model.Load) []registries.LibraryOption {
	sdk := SDK(load.Protocol)
	options := []registries.LibraryOption{
		{Name: "lists", Value: "requests", Default: "the client's cache", OfLookUps: true},
		{Name: "load.heartbeat_interval", Value: load.BeatInterval.String(), Default: "5s"},
		{Name: "load.timeout", Value: load.Timeout.String(), Default: sdk.Timeout.String()},
	}
	if load.Protocol == model.GRPC {
		return options
	}
	connecting := min(cmp.Or(load.ConnectTimeout, load.Timeout), load.Timeout)
	return append(options,
		registries.LibraryOption{
			Name: "load.connect_timeout", Value: connecting.String(), Default: sdk.ConnectTimeout.String(),
		},
		registries.LibraryOption{
			Name: "load.random_nodes", Value: strconv.FormatBool(load.RandomNodes),
			Default: strconv.FormatBool(sdk.RandomNodes),
		})
}
