package model

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func validLoad() Load {
	return Load{
		EphemeralClients: 2, EphemeralServices: 1, PersistentClients: 2, PersistentServices: 1,
		OperationsPerSecond: 10, ReadShare: 0.5, Timeout: 3 * time.Second, BeatInterval: 5 * time.Second,
	}
}

func script(actions ...Action) Scripted {
	return Scripted{Name: "poll", Node: 1, Service: "web", Ephemeral: true, Protocol: HTTP, Actions: actions}
}

func TestLoadValidate(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Load)
		want   string // empty: the load is valid
	}{
		{"as it is", func(*Load) {}, ""},
		{"only heartbeats", func(l *Load) { l.OperationsPerSecond = 0 }, ""},
		{"silences one after the other", func(l *Load) {
			l.Silences = []Silence{
				{Client: 1, From: 20 * time.Second}, {Client: 1, From: 10 * time.Second, For: 10 * time.Second},
			}
		}, ""},
		{"nobody", func(l *Load) { l.EphemeralClients, l.PersistentClients = 0, 0 }, "at least one client"},
		{"too many", func(l *Load) {
			l.EphemeralClients = MaxClients + 1
		}, "ephemeral_clients is 10001; it must be 0 to 10000"},
		{"negative services", func(l *Load) { l.PersistentServices = -1 }, "persistent_services is -1"},
		{"no service", func(l *Load) { l.PersistentServices = 0 }, "persistent_services is 0, but the 2"},
		{"more leave than there are", func(l *Load) { l.Leaving = 3 }, "leaving is 3; it must be 0 to 2"},
		{"over gRPC, with subscribers", func(l *Load) { l.Protocol, l.Subscribers = GRPC, 3 }, ""},
		{"unknown protocol", func(l *Load) { l.Protocol = "dubbo" }, `protocol "dubbo": must be "http" or "grpc"`},
		{"responders", func(l *Load) { l.Store = Responders }, ""},
		{"unknown store", func(l *Load) { l.Store = "rows" }, `must be "keys", "streams", "responders" or`},
		{"direct reads of a stream", func(l *Load) { l.Store, l.DirectReads = Streams, true }, `it must be "keys"`},
		{"negative padding", func(l *Load) { l.Padding = -1 }, "padding is -1; it must be 0 to 1048576"},
		{"subscribers of nothing", func(l *Load) {
			l.EphemeralClients, l.EphemeralServices, l.Subscribers = 0, 0, 1
		}, "the 1 subscribers need at least 1 service"},
		{"negative subscribers", func(l *Load) { l.Subscribers = -1 }, "subscribers is -1; it must be 0 to 10000"},
		{"infinite rate", func(l *Load) { l.OperationsPerSecond = math.Inf(1) }, "operations_per_second is +Inf"},
		{"share over one", func(l *Load) { l.ReadShare = 1.5 }, "read_share is 1.5; it must be 0 to 1"},
		{"share that is NaN", func(l *Load) { l.ReadShare = math.NaN() }, "read_share is NaN"},
		{"unknown read mode", func(l *Load) {
			l.ReadModes = []ReadMode{"fresh"}
		}, `read mode "fresh": must be "local", "leader" or "linearizable"`},
		{"no time-out", func(l *Load) { l.Timeout = 0 }, "timeout_ns is 0s"},
		{"no heartbeats", func(l *Load) { l.BeatInterval = 0 }, "heartbeat_interval is 0s"},
		{"no heartbeats needed", func(l *Load) { l.BeatInterval, l.EphemeralClients = 0, 0 }, ""},
		{"stops before it begins", func(l *Load) { l.Stop = -1 }, "stop_ns is -1ns"},
		{"silence of nobody", func(l *Load) {
			l.Silences = []Silence{{Client: 3}}
		}, "silence of client 3: must be one of the ephemeral clients, 1 to 2"},
		{"outage of nobody", func(l *Load) {
			l.Outages = []Outage{{Server: 1}}
		}, "outage of server 1: must be one of the servers, 1 to 0"},
		{"negative outage", func(l *Load) {
			l.Servers, l.Outages = 1, []Outage{{Server: 1, For: -time.Second}}
		}, "times must not be negative"},
		{"outage within an outage", func(l *Load) {
			l.Servers, l.Outages = 1, []Outage{
				{Server: 1, From: 3 * time.Second}, {Server: 1, From: time.Second, For: 5 * time.Second},
			}
		}, "outage of server 1 from 3s overlaps the one from 1s"},
		{"fewer than no servers", func(l *Load) { l.Servers = -1 }, "servers is -1"},
		{"negative silence", func(l *Load) {
			l.Silences = []Silence{{Client: 1, From: -time.Second}}
		}, "times must not be negative"},
		{"a script alone", func(l *Load) {
			*l = Load{Timeout: time.Second, BeatInterval: time.Second}
			l.Scripted = []Scripted{script(Action{Do: Observe})}
		}, ""},
		{"a script that does what cannot be", func(l *Load) {
			l.Scripted = []Scripted{script(Action{Do: Update})}
		}, `action 1 is "update"; it must be one of [register`},
		{"a script out of order", func(l *Load) {
			l.Scripted = []Scripted{script(Action{At: 2, Do: Observe}, Action{At: 1, Do: Observe})}
		}, "action 2 is at 1ns"},
		{"a script without end", func(l *Load) {
			l.Scripted = []Scripted{script(Action{Do: Observe, Every: 1})}
		}, "the end must be after the start"},
		{"a script without an instance", func(l *Load) {
			l.Scripted = []Scripted{script(Action{Do: Register})}
		}, "needs a number"},
		{"a script for no node", func(l *Load) {
			l.Scripted = []Scripted{{Name: "a", Service: "b"}}
		}, "node 0, owner 0"},
		{"a script without a name", func(l *Load) {
			l.Scripted = []Scripted{{Node: 1, Service: "b"}}
		}, "name and service are required"},
		{"silence within silence", func(l *Load) {
			l.Silences = []Silence{{Client: 1, From: time.Second}, {Client: 1, From: 2 * time.Second}}
		}, "overlaps the one from 1s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			load := validLoad()
			c.change(&load)
			err := load.Validate()
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.want)
		})
	}
}
