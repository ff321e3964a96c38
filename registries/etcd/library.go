package etcd

import (
	"cmp"
	"strconv"
	"time"

	"muster/model"
	"muster/registries"
)

// library describes the options of package etcdclient, whose tests compare the two.
var library = &registries.Library{Name: "clientv3", Read: model.ReadLinearizable, Options: clientOptions}

func clientOptions(load model.Load) []registries.LibraryOption {
	unlessOff := func(option *bool) string { return strconv.FormatBool(option == nil || *option) }
	renewal := (cmp.Or(load.Lease, lease) / 3).Truncate(time.Millisecond)
	return []registries.LibraryOption{
		{Name: "Endpoints", Value: "one at a time", Default: "all"},
		{Name: "MaxUnaryRetries", Value: "1", Default: "100"},
		{Name: "WaitForReady", Value: "false", Default: "true"},
		{Name: "Backoff", Value: "100ms to 1s", Default: "1s to 2m0s"},
		{Name: "load.timeout", Value: load.Timeout.String(), Default: "none"},
		{Name: "load.heartbeat_interval", Value: load.BeatInterval.String(), Default: renewal.String()},
		{Name: "load.etcd.keepalives", Value: unlessOff(load.Etcd.Keepalives), Default: "false"},
		{Name: "load.etcd.require_leader", Value: unlessOff(load.Etcd.RequireLeader), Default: "false",
			OfWatches: true},
	}
}
