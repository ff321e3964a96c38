// Package nats runs clusters of nats-server with JetStream, whose key-value store serves as a registry. Package
// natsclient implements their clients.
package nats

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/fetch"
	"muster/registries/store"
)

// Registry is the driver for nats-server. The zero value has the setting SyncAlways.
type Registry struct {
	custom   bool
	settings string
}

// SyncAlways makes the server sync each write before it acknowledges it. By default it syncs every two minutes, and its
// documentation then promises no durability across power failures.
const SyncAlways = "sync_interval: always"

// With returns the driver with other settings for the jetstream block of the server's configuration. Empty settings
// mean the server's defaults.
func With(settings string) Registry { return Registry{custom: true, settings: settings} }

// module is what Fetch builds, and program is the name of the executable.
const module, program = "github.com/nats-io/nats-server/v2", "nats-server"

// Bucket is the key-value store that holds all instances, and Stream the stream behind it. The stream's leader is what
// scenarios call the leader.
const (
	Bucket = "muster"
	Stream = "KV_" + Bucket
)

// MarkerTTL is how long the bucket keeps the marker of an expired key, unless the clients choose. A watcher that is
// away for longer misses the expiry.
const MarkerTTL = 5 * time.Minute

// Indexes into Facts.Ports.
const (
	clientPort = iota
	routePort
	monitorPort
)

// Facts describes nats-server. Any replica may answer a read, so reads are not linearizable. An election takes 4 to 9
// s, longer than clients wait.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:       "nats",
		Versions:   []string{"2.15.2"},
		Ports:      []int{4222, 6222, 8222},
		Scheme:     "nats://",
		Use:        "export NATS_URL={nodes}",
		Fetching:   "a minute or two of CPU time to build",
		Starts:     time.Minute,
		Remains:    "the bucket " + Bucket + ", which all runs share, with markers that expire",
		AskVersion: askVersion,
		Own:        true,
		Adapter:    "registries/nats/natsclient",
		// Leases need per-message TTLs, which are new in 2.11.
		Guest: &registries.Guest{
			Module: module, Oldest: "2.11.0", Hear: parseLog,
			// Each route with compression allocates megabytes, and a simulated machine has 512 MiB.
			Environment: []string{"GOMEMLIMIT=384MiB"},
		},
		Promises: registries.Promises{
			Leads: true, Lease: 15 * time.Second, Slack: 4 * time.Second, Renewal: 5 * time.Second,
			Persistent: true, Agrees: true, RenewsOnRequest: true, HaltsOnDiskErrors: true,
			TakesLeases: true, Election: 4 * time.Second, Retention: MarkerTTL, KeepsMarkers: true,
		},
		Store: &store.Features{
			Kinds: []model.Store{model.Streams, model.Keys}, Transactions: true, Transfers: true, Checksums: true,
			RemovesFrom:    4, // a stream has three replicas, and needs another server in place of a removed one
			LoginArguments: []string{"--user", model.StoreUser, "--pass", model.StorePassword},
			WarmUp:         7 * time.Second, Converge: time.Minute, ObserveInterval: 6 * time.Second,
		},
		Triggers: triggers,
		Ranges:   ranges, SettingsFile: file, Library: library,
		Traits: run.Traits{ReadsAnyReplica: true},
		Weaknesses: &run.Weaknesses{Always: []string{
			"needs-majority", "slow-failover", "failed-disk-call", "goroutine-leak",
			"stale-route", // any replica may answer a read
			"wall-clock",  // a message's age is measured from its timestamp
		}},
	}
}

// Fetch builds the server from its module.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	return fetch.Go(ctx, progress, folder, module, version, program)
}

// Command returns the command that starts a server with JetStream.
func (r Registry) Command(
	fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	return r.TunedCommand(registries.Tuning{}, fetched, members, self, data)
}

// TunedCommand implements registries.Tunable. The settings go into the configuration file.
func (r Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	own := members[self]
	file := data + ".conf" // outside of the data folder, which disk faults damage
	arguments := []string{
		filepath.Join(fetched, program), "--name", own.Name, "--jetstream", "--store_dir", data, "--addr", own.Host,
		"--port", strconv.Itoa(own.Ports[clientPort]), "--http_port", strconv.Itoa(own.Ports[monitorPort]),
		"--config", file,
	}
	var routes []string
	for _, m := range members {
		routes = append(routes, "nats://"+m.Address(routePort))
	}
	if len(members) > 1 {
		arguments = append(arguments,
			"--cluster_name", "muster", "--cluster", routes[self], "--routes", strings.Join(routes, ","))
	}
	return registries.Command{
		Arguments: append(arguments, tuning.Arguments...), Files: map[string]string{file: r.configuration(tuning)},
	}, nil
}

// Ask reads JetStream's state from the server's monitoring endpoint, which reports no Raft term.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var status struct {
		Accounts []struct {
			Streams []struct {
				Name    string
				Cluster struct{ Leader string }
			} `json:"stream_detail"`
		} `json:"account_details"`
	}
	ask := func(path string, into any) error {
		return node.AskJSON(ctx, dial, monitorPort, http.MethodGet, path, "", into)
	}
	err := ask("/jsz?streams=true", &status)
	if _, plain := errors.AsType[tls.RecordHeaderError](err); plain {
		node.Access.TLS = nil // monitoring has its own TLS setting, and takes no login
		err = ask("/jsz?streams=true", &status)
	}
	if err != nil {
		return registries.State{}, err
	}
	state := registries.State{Serves: ask("/healthz", nil) == nil}
	for _, account := range status.Accounts {
		for _, stream := range account.Streams {
			state.Leads = state.Leads || stream.Name == Stream && stream.Cluster.Leader == node.Name
		}
	}
	return state, nil
}

// parseLog implements Guest.Hear. muster's clients use one stream, so its name does not matter. A partitioned server
// logs its loss of quorum some seconds after it steps down.
func parseLog(line string) (registries.State, bool) {
	state := registries.State{
		Serves: strings.HasSuffix(line, "Server is ready"),
		Leads:  strings.Contains(line, "new stream leader for '$G > "),
	}
	stalled := strings.Contains(line, "stream '$G > ") && strings.Contains(line, "' has NO quorum")
	return state, state.Serves || state.Leads || stalled
}

// askVersion implements Facts.AskVersion. A server names its version in its greeting, before any login.
func askVersion(ctx context.Context, dial registries.Dial, node registries.Member) (string, error) {
	if node.Access.HandshakeFirst {
		dial = registries.Dial(access.Over(node.Access.TLS, dial))
	}
	conn, err := dial(ctx, "tcp", node.Address(0))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	const maxGreeting = 1 << 16
	greeting, err := bufio.NewReaderSize(conn, maxGreeting).ReadSlice('\n')
	var info struct{ Version string }
	if err == nil {
		err = json.Unmarshal(bytes.TrimPrefix(greeting, []byte("INFO")), &info)
	}
	return info.Version, err
}
