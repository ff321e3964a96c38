package consul

import (
	"cmp"
	"strconv"

	"muster/model"
	"muster/registries"
)

// library describes the options of package consulclient, whose tests compare the two.
var library = &registries.Library{Name: "Consul's api", Read: model.ReadLeader, Options: clientOptions}

func clientOptions(load model.Load) []registries.LibraryOption {
	wait := cmp.Or(load.WatchWait, model.DefaultWatchWait)
	return []registries.LibraryOption{
		{Name: "Address", Value: "any agent", Default: "one"},
		{Name: "DisableCompression", Value: "true", Default: "false"},
		{Name: "load.timeout", Value: load.Timeout.String(), Default: "none"},
		{Name: "WaitTime", Value: wait.String(), Default: "5m", OfWatches: true},
		{Name: "AllowStale", Value: strconv.FormatBool(!load.WatchesLeader()), Default: "false", OfWatches: true},
	}
}
