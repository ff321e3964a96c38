// Package rnacos runs servers of r-nacos, a Rust implementation of Nacos. They are used with muster's own clients.
package rnacos

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/fetch"
)

// Registry is the driver for r-nacos.
type Registry struct{}

// crate is the name of the crate that Fetch builds, and of its executable.
const crate = "rnacos"

// Indexes into Facts.Ports. Raft shares the gRPC port.
const (
	httpPort = iota
	grpcPort
)

// Facts describes r-nacos. It has Nacos's timing guarantees.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:     "r-nacos",
		Versions: []string{"0.8.8"},
		Ports:    []int{8848, 9848},
		Scheme:   "http://",
		Path:     "/nacos",
		Use:      "muster conformance --target {hosts} --disposable",
		Fetching: "many minutes of CPU time to build",
		Starts:   2 * time.Minute,
		Restarts: 5 * time.Second,
		Promises: registries.Promises{
			Leads: true, Renewal: 5 * time.Second, Persistent: true, Agrees: true,
		},
		SettingsFile: file,
		Traits:       run.Traits{Shows: &run.Shows{Unhealthy: true}}, // it has one entry for each address
		Weaknesses: &run.Weaknesses{
			Always: []string{
				"unreplicated-write", "memory-only", "protect-threshold", "late-heartbeat", "wall-clock",
				"needs-majority",
			},
			HTTP:   []string{"lost-update"},
			GRPC:   []string{"stale-connection"},
			Nacos1: []string{"late-update", "renewing-update"},
		},
	}
}

// Fetch builds the server from its crate.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	return fetch.Cargo(ctx, progress, folder, crate, version)
}

// A new node sends only one join request to the first node, and Raft accepts one membership change at a time. So on
// their first start, nodes begin staggerSeconds apart.
const (
	staggered      = `[ -d "$RNACOS_DATA_DIR" ] || sleep "$1"; shift; exec "$0" "$@"`
	staggerSeconds = 5
)

// Command returns the command that starts a server without its console or probes of persistent instances.
func (r Registry) Command(
	fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	return r.TunedCommand(registries.Tuning{}, fetched, members, self, data)
}

// placement returns the command that gives a server its number, addresses, peer and folder.
func placement(fetched string, members []registries.Member, self int, data string) registries.Command {
	own := members[self]
	environment := []string{
		"RNACOS_DATA_DIR=" + filepath.Join(data, "db"), "RNACOS_SDK_HOST=" + own.Host,
		fmt.Sprint("RNACOS_HTTP_PORT=", own.Ports[httpPort]), fmt.Sprint("RNACOS_GRPC_PORT=", own.Ports[grpcPort]),
		fmt.Sprint("RNACOS_RAFT_NODE_ID=", self+1), "RNACOS_RAFT_NODE_ADDR=" + own.Address(grpcPort),
		"RNACOS_HTTP_CONSOLE_PORT=0",
	}
	if self > 0 {
		environment = append(environment, "RNACOS_RAFT_JOIN_ADDR="+members[0].Address(grpcPort))
	}
	program := filepath.Join(fetched, "bin", crate)
	return registries.Command{
		Arguments:   []string{"sh", "-c", staggered, program, strconv.Itoa(self * staggerSeconds)},
		Environment: environment,
	}
}

// Ask reads the server's Raft metrics.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var raft struct {
		ID         uint64
		Term       uint64                     `json:"current_term"`
		Leader     uint64                     `json:"current_leader"`
		Membership struct{ Members []uint64 } `json:"membership_config"`
	}
	if err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, "/nacos/v1/raft/metrics", "", &raft); err != nil {
		return registries.State{}, err
	}
	members := raft.Membership.Members
	return registries.State{
		Serves: slices.Contains(members, raft.Leader) && slices.Contains(members, raft.ID),
		Leads:  raft.Leader == raft.ID, Term: raft.Term,
	}, nil
}
