// Package zookeeper runs ZooKeeper ensembles. Package zookeeperclient implements their clients.
package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/fetch"
	"muster/registries/internal/manual"
)

// Registry is the driver for ZooKeeper.
type Registry struct{}

// Indexes into Facts.Ports.
const (
	clientPort = iota
	peerPort
	electionPort
)

// tick is ZooKeeper's unit of time, at its usual length. Sessions last 2 to 20 ticks, and expire on a tick.
const tick = 2 * time.Second

// session is the timeout that clients ask for, unless the load has its own lease.
const session = 15 * time.Second

// Facts describes ZooKeeper. The client library pings by itself, so a session may outlive muster's last renewal by a
// third of its timeout and a tick.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:       "zookeeper",
		Versions:   []string{"3.9.5"},
		Ports:      []int{2181, 2888, 3888},
		Use:        "zkCli.sh -server {nodes}",
		Fetching:   "14 MB",
		Starts:     2 * time.Minute,
		Restarts:   10 * time.Second,
		Remains:    "the znode /services, which all services share",
		AskVersion: askVersion,
		Own:        true,
		Java:       true,
		Promises: registries.Promises{
			Leads: true, Lease: session, Slack: 10 * time.Second, Renewal: 5 * time.Second,
			Persistent: true, Agrees: true, Sessions: true,
		},
		SettingsFile: file, Library: library,
		Weaknesses: &run.Weaknesses{Always: []string{"needs-majority"}},
	}
}

// Fetch gets the server through Maven, with the libraries that it needs but does not declare.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	return fetch.Maven(ctx, progress, folder, fetch.Java{Needs: []fetch.Coordinates{
		fetch.Coordinates("org.apache.zookeeper:zookeeper:" + version),
		"io.dropwizard.metrics:metrics-core:4.1.12.1",
		"org.xerial.snappy:snappy-java:1.1.10.5", "org.slf4j:slf4j-simple:2.0.13",
	}})
}

// Command writes the node's configuration, with the timing of ZooKeeper's sample file, and returns the command that
// starts the node.
func (r Registry) Command(fetched string, members []registries.Member, self int,
	data string) (registries.Command, error) {
	return r.TunedCommand(registries.Tuning{}, fetched, members, self, data)
}

// TunedCommand implements registries.Tunable. Each setting becomes a line of the configuration, where the last one
// wins. Only jute.maxbuffer must be a system property.
func (Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	archives, err := fetch.ClassPath(fetched)
	if err != nil {
		return registries.Command{}, err
	}
	own := members[self]
	var text strings.Builder
	fmt.Fprintf(&text, "dataDir=%s\nclientPort=%d\nclientPortAddress=%s\n", data, own.Ports[clientPort], own.Host)
	if len(members) > 1 {
		for i, m := range members {
			fmt.Fprintf(&text, "server.%d=%s:%d:%d\n", i+1, m.Host, m.Ports[peerPort], m.Ports[electionPort])
		}
	}
	more := slices.Clone(tuning.Arguments)
	form := func(name, value string) string { return name + "=" + value }
	for _, line := range append(manual.EachChange(read(tuning).Changes, form), known.Each(tuning, form)...) {
		if strings.HasPrefix(line, "jute.") {
			more = append(more, "-D"+line)
		} else {
			text.WriteString(strings.ReplaceAll(line, `\`, `\\`) + "\n") // Java's format for properties
		}
	}
	configuration := filepath.Join(data, "zoo.cfg")
	err = errors.Join(os.WriteFile(configuration, []byte(text.String()), 0o666),
		os.WriteFile(filepath.Join(data, "myid"), []byte(strconv.Itoa(self+1)), 0o666))
	program := []string{"-cp", archives, "org.apache.zookeeper.server.quorum.QuorumPeerMain", configuration}
	return registries.Command{Arguments: manual.WithJava(slices.Concat(java, program), more)}, err
}

// Ask sends the four-letter word "srvr". The upper half of the zxid is the epoch.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	text, err := askServer(ctx, dial, node)
	if err != nil {
		return registries.State{}, err
	}
	return parseState(text)
}

// versionLine captures the release in the answer to "srvr", without the commit that follows it.
var versionLine = regexp.MustCompile(`(?m)^Zookeeper version: ([\d.]+)`)

// askVersion implements Facts.AskVersion.
func askVersion(ctx context.Context, dial registries.Dial, node registries.Member) (string, error) {
	text, err := askServer(ctx, dial, node)
	if found := versionLine.FindStringSubmatch(text); found != nil {
		return found[1], nil
	}
	return "", err
}

// askServer returns a node's answer to "srvr".
func askServer(ctx context.Context, dial registries.Dial, node registries.Member) (string, error) {
	conn, err := access.Over(node.Access.TLS, dial)(ctx, "tcp", node.Address(clientPort))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if deadline, limited := ctx.Deadline(); limited {
		_ = conn.SetDeadline(deadline)
	}
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return "", err
	}
	text, err := io.ReadAll(io.LimitReader(conn, answerLimit))
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) { // a TLS port may close without notice
		return "", err
	}
	return string(text), nil
}

// answerLimit is an upper bound on the size of an answer to "srvr", in bytes.
const answerLimit = 1 << 16

// parseState parses the answer to "srvr". A node outside the ensemble answers with a sentence instead of fields.
func parseState(text string) (registries.State, error) {
	said := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, ":")
		said[name] = strings.TrimSpace(value)
	}
	mode := said["Mode"]
	if mode == "" {
		return registries.State{}, nil
	}
	transaction, err := strconv.ParseUint(said["Zxid"], 0, 64)
	if err != nil {
		return registries.State{}, fmt.Errorf("invalid Zxid %q: must be a number", said["Zxid"])
	}
	return registries.State{Serves: true, Leads: mode == "leader" || mode == "standalone", Term: transaction >> 32}, nil
}
