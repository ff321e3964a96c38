package simulated

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/scenarios"
)

func TestServersGetTheirCommandLines(t *testing.T) {
	nodes := []run.Machine{{Name: "n1", Address: "10.0.0.1:1"}, {Name: "n2", Address: "10.0.0.2:1"}}
	flagged := ServerOf(etcd.Registry{}, "")
	flagged.Arguments = []string{"--snapshot-count", "50"}
	const quota, routes = "--quota-backend-bytes 4194304", "--routes nats://10.0.0.1:6222,nats://10.0.0.2:6222"
	for _, test := range []struct {
		server     Server
		ends, file string
	}{
		{RegistryServer(etcd.Registry{}, "3.6.16"), quota, ""},
		{RegistryServer(etcd.Registry{}, "3.5.7"), quota + " --election-timeout 1100", ""},
		{flagged, quota + " --election-timeout 1100 --snapshot-count 50", ""},
		{RegistryServer(nats.Registry{}, "2.15.2"), routes, "jetstream { sync_interval: always }\n"},
		{ServerOf(nats.With(""), ""), routes, "jetstream {  }\n"},
	} {
		stage := New(&Programs{server: &test.server}, Options{})
		l, err := stage.start(execution.Deployment{Cluster: scenarios.Nodes(2)}, nodes[1], nodes, nil)
		require.NoError(t, err)
		require.Regexp(t, "^--name n2 .* "+test.ends+"$", strings.Join(l.arguments, " "))
		require.Equal(t, test.file, l.files["/data.conf"])
	}
}

func TestTheLeaderOfAnyNATSStreamIsRecognised(t *testing.T) {
	parse := ServerOf(nats.Registry{}, "").parseLog
	for line, want := range map[string]*registries.State{
		"[INF] JetStream cluster new stream leader for '$G > KV_muster'":            {Leads: true},
		"[INF] JetStream cluster new stream leader for '$G > orders'":               {Leads: true},
		"[WRN] JetStream cluster stream '$G > orders' has NO quorum, stalled":       {},
		"[INF] JetStream cluster new consumer leader for '$G > orders > c'":         nil,
		"[WRN] JetStream cluster consumer '$G > orders > c' has NO quorum, stalled": nil,
	} {
		state, ok := parse(line)
		require.Equal(t, want != nil, ok, line)
		if ok {
			require.Equal(t, *want, state, line)
		}
	}
}

func TestRolesInConsulsLog(t *testing.T) {
	parse := ServerOf(consul.Registry{}, "").parseLog
	for line, want := range map[string]*registries.State{
		`agent: Consul agent running!`: {Serves: true},
		`agent.server.raft: entering leader state: leader="Node at 10.0.0.1:8300 [Leader]"`:       {Leads: true},
		`agent.server.raft: entering follower state: follower="Node at 10.0.0.1:8300 [Follower]"`: {},
		`agent.server.raft: entering candidate state: node="Node at 10.0.0.1:8300 [Candidate]"`:   nil,
		`agent.server.raft: updating configuration: command=AddNonvoter server-id=c server-addr=10.0.0.3:8300 ` +
			`servers="[{Suffrage:Voter ID:b Address:10.0.0.2:8300} {Suffrage:Voter ID:a Address:10.0.0.1:8300} ` +
			`{Suffrage:Nonvoter ID:c Address:10.0.0.3:8300}]"`: {Voters: "10.0.0.2:8300 10.0.0.1:8300"},
		`agent.server.raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:a Address:a:8300}]"`: nil,
		`agent.server: New leader elected: payload=n2`:                                                       nil,
	} {
		state, ok := parse("2030-01-01T00:00:01.000Z [INFO]  " + line)
		require.Equal(t, want != nil, ok, line)
		if ok {
			require.Equal(t, *want, state, line)
		}
	}
}
