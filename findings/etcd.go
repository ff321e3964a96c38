package findings

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest/release"
)

// etcd is etcd's own server, in a cluster whose members know each other from the beginning.
type etcd struct{}

func (etcd) Release(version string) release.Release {
	return release.Release{Name: "etcd", Module: "go.etcd.io/etcd/server/v3", Version: version}
}

func (etcd) Clients() string { return "findings/clients/etcd" }

func (etcd) Server(settings string) simulated.Server {
	return simulated.Server{
		Port: 2379, Scheme: "http",
		Env: []string{"ETCD_UNSUPPORTED_ARCH=wasm"}, // it asks for this on processors that it is not tested on
		Start: func(node run.Machine, all []run.Machine) ([]string, map[string]string) {
			peer := func(m run.Machine) string {
				return fmt.Sprintf("http://%s:2380", netip.MustParseAddrPort(m.Address).Addr())
			}
			var members []string
			for _, m := range all {
				members = append(members, m.Name+"="+peer(m))
			}
			arguments := []string{
				"--name", node.Name, "--data-dir", "/data", "--log-level", "warn",
				"--listen-client-urls", "http://" + node.Address, "--advertise-client-urls", "http://" + node.Address,
				"--listen-peer-urls", peer(node), "--initial-advertise-peer-urls", peer(node),
				"--initial-cluster", strings.Join(members, ","),
				// A program's memory holds as much of the database as this allows.
				"--quota-backend-bytes", "4194304",
			}
			return append(arguments, strings.Fields(settings)...), nil
		},
	}
}

// lagging are settings with which a member that was away for some seconds is sent a snapshot, as one is by default
// that missed 5,000 writes.
const lagging = "--snapshot-count 50 --experimental-snapshot-catchup-entries 5"

func ofEtcd() []Finding {
	third := scenarios.Node(3)
	away := scenarios.Scenario{
		Name: "etcd-20221",
		Claim: "A watch tells of nothing older than it was asked for, also at a member that was cut off and catches up by a " +
			"snapshot.",
		Source:   "https://github.com/etcd-io/etcd/issues/20221",
		Command:  "find",
		Profiles: []scenarios.Profile{"etcd"},
		Cluster:  scenarios.Nodes(3),
		Load: model.Load{
			Store: model.Keys, PersistentClients: 15, PersistentServices: 10, OperationsPerSecond: 60, Subscribers: 12,
			Timeout: time.Second, WarmUp: 3 * time.Second, Stop: 60 * time.Second, ObserveInterval: 10 * time.Second,
		},
		Lasts:  75 * time.Second,
		Bounds: checker.Bounds{Converge: 10 * time.Second},
		Expect: scenarios.Expect{checker.Watched: checker.Holds, checker.Exercised: checker.Holds},
	}
	for start := 8 * time.Second; start < 50*time.Second; start += 24 * time.Second {
		away.Plan = append(away.Plan,
			scenarios.At(start, scenarios.Isolate(third)),
			scenarios.At(start+10*time.Second, scenarios.Heal()),
			scenarios.At(start+10*time.Second, scenarios.SlowLink(scenarios.Node(1), third, 400*time.Millisecond)),
			scenarios.At(start+10*time.Second, scenarios.SlowLink(scenarios.Node(2), third, 400*time.Millisecond)),
			scenarios.At(start+20*time.Second, scenarios.Heal()))
	}
	return []Finding{{
		Name:     "etcd#20221",
		Lost:     "the order of changes: a watch tells of some that are older than it was asked for",
		Source:   away.Source,
		Has:      Build{etcd{}, "v3.6.1", lagging},
		Mended:   Build{etcd{}, "v3.6.2", lagging},
		Property: checker.Watched,
		Scenario: away,
	}}
}
