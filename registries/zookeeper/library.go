package zookeeper

import (
	"cmp"

	"muster/model"
	"muster/registries"
)

// library describes the options of package zookeeperclient. go-zookeeper has no default for the session's timeout, so
// that is Curator's.
var library = &registries.Library{Name: "go-zookeeper and Curator", Read: model.ReadLocal, Options: clientOptions}

func clientOptions(load model.Load) []registries.LibraryOption {
	return []registries.LibraryOption{
		{Name: "HostProvider", Value: "the next server", Default: "a random one"},
		{Name: "load.timeout", Value: load.Timeout.String(), Default: "none"},
		{Name: "load.lease", Value: cmp.Or(load.Lease, session).String(), Default: "1m0s"},
	}
}
