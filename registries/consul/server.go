// Package consul runs Consul servers. Package consulclient implements their clients.
package consul

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/fetch"
	"muster/registries/store"
)

// Registry is the driver for Consul.
type Registry struct{}

// module is what Fetch builds, and program is the name of the executable.
const module, program = "github.com/hashicorp/consul", "consul"

// Indexes into Facts.Ports.
const (
	httpPort = iota
	raftPort
	gossipPort
)

// Facts describes Consul. An agent tries to forward a registration or renewal to the leader before it answers, so
// clients time out during a failover. It acknowledges even if forwarding fails, and synchronizes later; hence MayOmit
// and MayLag.
//
// A partitioned server is evicted. It tries to rejoin every 30 s (Serf's ReconnectInterval), and serves stale lists
// until then. The newer versions checked have no free licence and cannot be built from their module.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:       "consul",
		Versions:   []string{"1.12.9"},
		Ports:      []int{8500, 8300, 8301},
		Scheme:     "http://",
		Use:        "export CONSUL_HTTP_ADDR={node}",
		Fetching:   "four minutes of CPU time to build",
		Starts:     time.Minute,
		Restarts:   5 * time.Second,
		AskVersion: askVersion,
		Own:        true,
		Adapter:    "registries/consul/consulclient",
		Guest:      &registries.Guest{Module: module, Hear: parseLog, NodeArguments: fixNodeID, StandIns: standIns},
		Promises: registries.Promises{
			Leads: true, Lease: 15 * time.Second, Slack: 4 * time.Second, Renewal: 5 * time.Second, Bound: true,
			Persistent: true, Linearizable: true, Agrees: true, Converges: 50 * time.Second,
			MayOmit: true, MayLag: true, RenewsOnRequest: true, LongPolls: true,
			TakesLeases: true, Election: time.Second, Retention: time.Minute, // of a critical service
		},
		Store: &store.Features{
			Linearizable: true, Inspects: true, Transactions: true, RemovesFrom: 3,
			WarmUp: 5 * time.Second, Converge: 50 * time.Second, ObserveInterval: 4 * time.Second,
		},
		Triggers: triggers,
		Ranges:   ranges, SettingsFile: file, Library: library,
		Traits:     run.Traits{Shows: &run.Shows{Unhealthy: true, Duplicates: run.DuplicatesByNode}},
		Weaknesses: &run.Weaknesses{Always: []string{"needs-majority", "slow-failover", "goroutine-leak"}},
	}
}

// Fetch builds the server from its module.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	return fetch.Go(ctx, progress, folder, module, version, program)
}

// Command returns the command that starts an agent in server mode.
func (r Registry) Command(fetched string, members []registries.Member, self int,
	data string) (registries.Command, error) {
	return r.TunedCommand(registries.Tuning{}, fetched, members, self, data)
}

// placement returns the command line that gives an agent its name, addresses, peers and folder.
func placement(fetched string, members []registries.Member, self int, data string) []string {
	own := members[self]
	arguments := []string{
		filepath.Join(fetched, program), "agent", "-server", fmt.Sprintf("-bootstrap-expect=%d", len(members)),
		"-node=" + own.Name, "-data-dir=" + data, "-bind=" + own.Host, "-client=" + own.Host,
		fmt.Sprintf("-http-port=%d", own.Ports[httpPort]), fmt.Sprintf("-server-port=%d", own.Ports[raftPort]),
		fmt.Sprintf("-serf-lan-port=%d", own.Ports[gossipPort]), "-serf-wan-port=-1", "-dns-port=-1", "-grpc-port=-1",
	}
	for i, m := range members {
		if i != self {
			arguments = append(arguments, "-retry-join="+m.Address(gossipPort))
		}
	}
	return arguments
}

// fixNodeID implements Guest.NodeArguments. An agent does not sync the file with the ID that it generates, so a power
// cut soon after its first start gives it a new one. If that happens to a majority, no leader is ever elected again. A
// simulated cluster is that young when its faults begin, but a real one hardly ever is.
func fixNodeID(_ string, self int) []string {
	return []string{fmt.Sprintf("-node-id=00000000-0000-4000-8000-%012d", self+1)}
}

// Ask queries the agent's own status.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var self struct {
		Stats struct {
			Consul struct {
				Leads  string `json:"leader"`
				Leader string `json:"leader_addr"`
			} `json:"consul"`
			Raft struct {
				Term          string `json:"term"`
				Configuration string `json:"latest_configuration"`
			} `json:"raft"`
		}
	}
	if err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, "/v1/agent/self", "", &self); err != nil {
		return registries.State{}, err
	}
	term, err := strconv.ParseUint(self.Stats.Raft.Term, 10, 64)
	if err != nil {
		return registries.State{}, fmt.Errorf("invalid Raft term %q from %s: must be a number",
			self.Stats.Raft.Term, node.Name)
	}
	state := registries.State{
		Serves: self.Stats.Consul.Leader != "", Leads: self.Stats.Consul.Leads == "true", Term: term,
	}
	if state.Leads {
		state.Voters = votersIn(self.Stats.Raft.Configuration)
	}
	return state, nil
}

// askVersion implements Facts.AskVersion.
func askVersion(ctx context.Context, dial registries.Dial, node registries.Member) (string, error) {
	var self struct{ Config struct{ Version string } }
	err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, "/v1/agent/self", "", &self)
	return self.Config.Version, err
}
