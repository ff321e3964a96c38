// Package etcd runs etcd clusters. Package etcdclient below it plays their clients.
package etcd

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"muster/registries"
	"muster/registries/fetch"
)

// Registry is etcd.
type Registry struct{}

// program is what Fetch builds.
const program = "etcd"

// Ports by their place in Facts.Ports.
const (
	clientPort = iota
	peerPort
)

// Facts of etcd. An instance goes up to 0.5 s after its lease has run out (lessor.expiredLeaseRetryInterval), once a
// majority has agreed.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:     "etcd",
		Versions: []string{"3.6.16"},
		Ports:    []int{2379, 2380},
		Scheme:   "http://",
		Use:      "export ETCDCTL_ENDPOINTS={nodes}",
		Fetching: "a minute of processor time, to build it",
		Starts:   time.Minute,
		Own:      true,
		Promises: registries.Promises{
			Leads: true, Lease: 15 * time.Second, Slack: 4 * time.Second, Renewal: 5 * time.Second,
			Persistent: true, Linearizable: true, Agrees: true,
		},
	}
}

// Fetch builds the server from its module.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	return fetch.Go(ctx, progress, folder, "go.etcd.io/etcd/server/v3", version, program)
}

// Command is etcd with its default timing.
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

// Ask asks for the node's status.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var status struct {
		Header struct {
			Member string `json:"member_id"`
		} `json:"header"`
		Leader string `json:"leader"`
		Term   string `json:"raftTerm"`
	}
	if err := registries.AskJSON(ctx, dial, http.MethodPost, "http://"+node.Address(clientPort)+"/v3/maintenance/status",
		"{}", &status); err != nil {
		return registries.State{}, err
	}
	term, err := strconv.ParseUint(status.Term, 10, 64)
	if err != nil {
		return registries.State{}, fmt.Errorf("raftTerm %q of %s: want a number", status.Term, node.Name)
	}
	led := status.Leader != "" && status.Leader != "0"
	return registries.State{Serves: led, Leads: led && status.Leader == status.Header.Member, Term: term}, nil
}
