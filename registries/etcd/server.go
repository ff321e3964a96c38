// Package etcd runs etcd clusters. Package etcdclient implements their clients.
package etcd

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/semver"

	"muster/model/run"
	"muster/registries"
	"muster/registries/checkout"
	"muster/registries/fetch"
	"muster/registries/store"
)

// Registry is the driver for etcd.
type Registry struct{}

// module is what Fetch builds, and program is the name of the executable.
const module, program = "go.etcd.io/etcd/server/v3", "etcd"

// apiModule always has the version of module.
const apiModule = "go.etcd.io/etcd/api/v3"

// lease is what clients ask for, unless the load has its own.
const lease = 15 * time.Second

// Indexes into Facts.Ports.
const (
	clientPort = iota
	peerPort
)

// Facts describes etcd. An instance is removed up to 0.5 s after its lease expires (lessor.expiredLeaseRetryInterval),
// once a majority has agreed.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:       "etcd",
		Versions:   []string{"3.6.18"},
		Ports:      []int{2379, 2380},
		Scheme:     "http://",
		Use:        "export ETCDCTL_ENDPOINTS={nodes}",
		Fetching:   "a minute of CPU time to build",
		Starts:     time.Minute,
		Remains:    "old revisions until it is compacted",
		AskVersion: askVersion,
		Own:        true,
		Compacts:   true,
		Adapter:    "registries/etcd/etcdclient",
		Guest: &registries.Guest{
			Module: module, Sibling: apiModule, Oldest: "3.5.0", Hear: parseLog, NodeArguments: staggerElections,
			Checksummed: "member/wal/",                          // bbolt has no checksums of its data
			Environment: []string{"ETCD_UNSUPPORTED_ARCH=wasm"}, // required on processors that etcd is not tested on
		},
		Promises: registries.Promises{
			Leads: true, Lease: lease, Slack: 4 * time.Second, Renewal: 5 * time.Second,
			Persistent: true, Linearizable: true, Agrees: true, RenewsOnRequest: true, ReplacesLeases: true,
			TakesLeases: true, RefusesEmptyMembers: true, Election: time.Second,
		},
		Store: &store.Features{
			Linearizable: true, Inspects: true, Watches: true, Leases: true, Compacts: true, Transactions: true,
			PastReads: true, Defragments: true, Transfers: true, RemovesFrom: 3, Checksums: true,
			// With any higher cost, logins would take most of the CPU time.
			LoginArguments: []string{"--bcrypt-cost", "4"}, EnablesLogins: true,
			WarmUp: 3 * time.Second, Converge: 25 * time.Second, ObserveInterval: 2 * time.Second,
		},
		Triggers: triggers,
		Ranges:   ranges, SettingsFile: file, Library: library,
		Weaknesses: &run.Weaknesses{Always: []string{"needs-majority", "paused-leader", "goroutine-leak"}},
	}
}

// Fetch builds the server from its module.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	return fetch.Go(ctx, progress, folder, module, version, program)
}

// Command returns the command that starts etcd with its default timing.
func (Registry) Command(fetched string, members []registries.Member, self int,
	data string) (registries.Command, error) {
	var cluster []string
	for _, m := range members {
		cluster = append(cluster, m.Name+"=http://"+m.Address(peerPort))
	}
	own := members[self]
	clients, peers := "http://"+own.Address(clientPort), "http://"+own.Address(peerPort)
	return registries.Command{Arguments: []string{
		filepath.Join(fetched, program), "--name", own.Name, "--data-dir", data,
		"--listen-client-urls", clients, "--advertise-client-urls", clients,
		"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
		"--initial-cluster", strings.Join(cluster, ","), "--initial-cluster-state", "new",
	}}, nil
}

// staggerElections implements Guest.NodeArguments. Before 3.6, election timeouts are seeded by the clock. Members that
// start in the same nanosecond, as only simulated ones do, would split their votes for ever.
func staggerElections(version string, self int) []string {
	if version != "" && !before36(version) {
		return nil
	}
	return []string{"--election-timeout", strconv.Itoa(1000 + 100*self)}
}

// before36 reports whether a version or a checkout is known to be older than 3.6.
func before36(version string) bool {
	tag := tagOf(version)
	return semver.IsValid(tag) && semver.Compare(semver.MajorMinor(tag), "v3.6") < 0
}

// tagOf returns the release of a version or a checkout. The result is no valid version if that is unknown.
func tagOf(version string) string {
	if checkout.Is(version) {
		return checkout.Required(version, apiModule)
	}
	return checkout.Tag(version)
}

// Ask queries the node's status.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var status struct {
		Header struct {
			Member string `json:"member_id"`
		} `json:"header"`
		Leader string `json:"leader"`
		Term   string `json:"raftTerm"`
	}
	if err := node.AskJSON(ctx, dial, clientPort, http.MethodPost, "/v3/maintenance/status", "{}",
		&status); err != nil {
		if node.Access.TLS != nil || node.Access.HasLogin() {
			return askVariables(ctx, dial, node)
		}
		return registries.State{}, err
	}
	term, err := strconv.ParseUint(status.Term, 10, 64)
	if err != nil {
		return registries.State{}, fmt.Errorf("invalid raftTerm %q from %s: must be a number", status.Term, node.Name)
	}
	led := status.Leader != "" && status.Leader != "0"
	return registries.State{Serves: led, Leads: led && status.Leader == status.Header.Member, Term: term}, nil
}

// askVariables reads Raft's state from the node's exported variables, which need no login. With authentication on, the
// status needs a token, which only a quorum can grant, and the HTTP gateway refuses certificates that name a user.
func askVariables(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var variables struct {
		Raft struct {
			Term  uint64
			Lead  string
			State string `json:"raftState"`
		} `json:"raft.status"`
	}
	if err := node.AskJSON(ctx, dial, clientPort, http.MethodGet, "/debug/vars", "", &variables); err != nil {
		return registries.State{}, err
	}
	raft := variables.Raft
	led := raft.Lead != "" && raft.Lead != "0"
	return registries.State{Serves: led, Leads: raft.State == "StateLeader", Term: raft.Term}, nil
}

// askVersion implements Facts.AskVersion. Its route needs no login.
func askVersion(ctx context.Context, dial registries.Dial, node registries.Member) (string, error) {
	var versions struct {
		Server string `json:"etcdserver"`
	}
	err := node.AskJSON(ctx, dial, clientPort, http.MethodGet, "/version", "", &versions)
	return versions.Server, err
}

// became matches what etcd's Raft logs when a member changes its role.
var became = regexp.MustCompile(` became (leader|follower) at term (\d+)"`)

// parseLog implements Guest.Hear.
func parseLog(line string) (registries.State, bool) {
	if found := became.FindStringSubmatch(line); found != nil {
		term, err := strconv.ParseUint(found[2], 10, 64)
		return registries.State{Leads: found[1] == "leader", Term: term}, err == nil
	}
	serves := strings.Contains(line, `"serving client traffic`)
	return registries.State{Serves: serves}, serves
}
