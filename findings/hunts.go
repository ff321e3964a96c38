package findings

import (
	"time"

	"muster/checker"
	"muster/model/run"
	"muster/scenarios"
)

// Hunts returns a search for unknown bugs of each server, named as the server. A hunt runs a current release (Has),
// set up to avoid its known bugs, under faults that the seed draws. Its Source says what the server promises.
func Hunts() []Finding {
	const (
		claim       = "The server keeps its promises under faults drawn at random."
		stop, lasts = 50 * time.Second, 90 * time.Second
	)
	hunt := func(name, source string, build Build, s scenarios.Scenario, promised ...checker.Property) Finding {
		s.Draw = &scenarios.Draw{From: 8 * time.Second, Until: stop, Kinds: []run.Kind{
			run.KindIsolate, run.KindCut, run.KindSlowLink, run.KindLongTail, run.KindCloggedLink, run.KindReset,
			run.KindCrash, run.KindKill, run.KindPause, run.KindSlowDisk,
		}}
		s.Load.Stop, s.Load.OperationsPerSecond, s.Bounds.Converge = stop, 20, 25*time.Second
		s.Expect = holding(append(promised, checker.Stored, checker.Running)...)
		return Finding{Name: name, Source: source, Has: build}.in(s)
	}
	keys := writing(claim, lasts)
	keys.Load.ReadShare = 0.3
	everything := keys
	everything.Load.Subscribers, everything.Load.WatchFor = 4, 8*time.Second
	everything.Load.EphemeralClients, everything.Load.EphemeralServices = 3, 1
	everything.Load.BeatInterval, everything.Load.CompactInterval = time.Second, 5*time.Second
	const snapshots = `"SnapshotInterval": 2000000000, "SnapshotThreshold": 20, "TrailingLogs": 10`
	return []Finding{
		hunt("nats", "https://docs.nats.io/nats-concepts/jetstream",
			Build{nats{}, "v2.15.2", synced}, streaming(claim, stop, lasts)),
		hunt("etcd", "https://etcd.io/docs/v3.6/learning/api_guarantees/",
			Build{etcd{}, "v3.6.16", "--snapshot-count 50 --snapshot-catchup-entries 5"}, everything,
			checker.KeysLinearizable, checker.Watched, checker.Leased, checker.Alike),
		hunt("raft", "https://pkg.go.dev/github.com/hashicorp/raft",
			Build{raft{}, "v1.8.0", noPipeline + ", " + snapshots}, keys,
			checker.KeysLinearizable, checker.Alike),
	}
}
