// Package nacos runs Nacos servers. They are used with muster's own clients, like muster's node.
package nacos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/access"
	"muster/registries/fetch"
	"muster/registries/internal/manual"
)

// Registry is the driver for Nacos.
type Registry struct{}

// Indexes into Facts.Ports. Nacos derives all ports from the first by fixed offsets.
const (
	httpPort    = iota
	clientsPort // gRPC
	membersPort // gRPC
	raftPort
)

// Facts describes Nacos. Its expiry times are the checkers' defaults.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:       "nacos",
		Versions:   []string{"2.5.0", "2.3.2", "3.1.0"},
		Ports:      []int{8848, 9848, 9849, 7848},
		Exposed:    []int{clientsPort, membersPort, raftPort},
		Scheme:     "http://",
		Path:       "/nacos",
		Use:        "muster conformance --target {hosts} --disposable",
		Fetching:   "125 to 200 MB",
		Starts:     6 * time.Minute,
		Restarts:   45 * time.Second,
		Probes:     true,
		Remains:    "the run's empty services and subscriptions until they expire",
		AskVersion: askVersion,
		Java:       true,
		Promises: registries.Promises{
			Leads: true, Renewal: 5 * time.Second, Persistent: true, Agrees: true,
		},
		SettingsFile: file, Library: library,
		Traits: run.Traits{
			RaftPort: run.RaftPort, MembersPort: run.MembersPort, RoutesOnlyVersionOne: true, RefusesHealth: true,
		},
		Weaknesses: &run.Weaknesses{
			Always: []string{
				"unreplicated-write", "memory-only", "protect-threshold", "late-heartbeat", "wall-clock",
				"client-timeout", "probe-timeout",
			},
			HTTP:   []string{"lost-update"},
			GRPC:   []string{"stale-connection"},
			Nacos1: []string{"late-update", "renewing-update", "forced-delete"},
		},
	}
}

// java begins a node's command line.
var java = []string{"java", "-Xms192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"}

// changes returns what Command sets for a version or a release's folder, besides addresses, members and folders.
func changes(version string) []run.Change {
	heap, written := fetchedHeap, "nacos.functionMode=naming\n"+properties
	switch {
	case filepath.IsAbs(version):
		heap, written = releaseHeap, "nacos.deployment.type=server\n"+overridden
	case strings.HasPrefix(version, "3."):
		written += properties3
	}
	var all []run.Change
	for line := range strings.FieldsSeq(written) {
		name, value, _ := strings.Cut(line, "=")
		if strings.HasPrefix(value, "%") {
			value = "random"
		}
		all = append(all, run.Change{Name: name, Value: value, Why: "the nodes run without logins and other services"})
	}
	return append(all, manual.JavaChange(append(slices.Clip(java), heap)),
		run.Change{Name: "embeddedStorage", Value: "true", Default: "false", Why: "the nodes need no database"})
}

// The limits of the heap, for a fetched server and for an official release.
const fetchedHeap, releaseHeap = "-Xmx384m", "-Xmx512m"

// Command returns the command that starts a server with embedded storage. The folder fetched may also be one from
// FindRelease.
func (Registry) Command(fetched string, members []registries.Member, self int,
	data string) (registries.Command, error) {
	start, log := startFetched, filepath.Join(data, "nacos.log")
	if isRelease(fetched) {
		start, log = startRelease, filepath.Join(data, "logs", "nacos.log")
	}
	program, err := start(fetched, data)
	if err != nil {
		return registries.Command{}, err
	}
	var list []string
	for _, m := range members {
		list = append(list, m.Address(httpPort))
	}
	mode := []string{"-DembeddedStorage=true", "-Dnacos.member.list=" + strings.Join(list, ",")}
	if len(members) == 1 {
		mode = []string{"-Dnacos.standalone=true"}
	}
	own := members[self]
	return registries.Command{Arguments: slices.Concat(java, mode, []string{
		"-Dnacos.home=" + data, "-Dderby.stream.error.file=" + filepath.Join(data, "derby.log"),
		"-Dnacos.server.ip=" + own.Host, "-Dserver.address=" + own.Host,
		fmt.Sprintf("-Dserver.port=%d", own.Ports[httpPort]),
		fmt.Sprintf("-Dnacos.server.main.port=%d", own.Ports[httpPort]), // its name since 3.0
		// Older versions ignore this, and Raft has no such setting.
		"-Dnacos.remote.grpc.listen.ip=" + own.Host,
	}, program), Log: log}, nil
}

// startFetched returns Java's last arguments for a folder that Fetch has filled.
func startFetched(fetched, _ string) ([]string, error) {
	archives, err := fetch.ClassPath(fetched)
	return []string{
		fetchedHeap, "-Dnacos.functionMode=naming", "-cp", archives, mainOf(fetched),
		"--spring.config.additional-location=file:" + fetched + "/",
		"--logging.config=" + filepath.Join(fetched, "logback.xml"),
	}, err
}

// group is the Raft group in which Nacos keeps persistent instances.
const group = "naming_persistent_service_v2"

// statusRoutes are the paths at which one version of the API reports a node's status and its Raft groups.
type statusRoutes struct{ metrics, self string }

var (
	statusV1 = statusRoutes{"/nacos/v1/ns/operator/metrics", "/nacos/v1/core/cluster/self"}
	statusV3 = statusRoutes{"/nacos/v3/admin/ns/ops/metrics", "/nacos/v3/admin/core/cluster/node/self"}
)

// Ask reads the server's status and Raft role, through version 1 or 3 of the API. A standalone server counts as the
// leader.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	first, second := statusV1, statusV3
	if api := node.Access.API; api != "" && api != access.V1 {
		first, second = second, first
	}
	state, err := first.ask(ctx, dial, node)
	if _, unreachable := errors.AsType[net.Error](err); err == nil || unreachable {
		return state, err
	}
	if state, err := second.ask(ctx, dial, node); err == nil { // the API may be unknown, or change with an upgrade
		return state, nil
	}
	return state, err
}

func (r statusRoutes) ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	var metrics struct {
		Status string
		Data   struct{ Status string } // version 3 has an envelope
	}
	if err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, r.metrics, "", &metrics); err != nil {
		return registries.State{}, err
	}
	up := cmp.Or(metrics.Status, metrics.Data.Status) == "UP"
	var answer struct {
		Data struct {
			IP   string `json:"ip"`
			Info struct {
				Port string `json:"raftPort"`
				Raft struct {
					Groups map[string]struct {
						Leader string `json:"leader"`
						Term   uint64 `json:"term"`
					} `json:"metaDataMap"`
				} `json:"raftMetaData"`
			} `json:"extendInfo"`
		} `json:"data"`
	}
	if err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, r.self, "", &answer); err != nil {
		return registries.State{}, err
	}
	persistent, clustered := answer.Data.Info.Raft.Groups[group]
	if !clustered {
		return registries.State{Serves: up, Leads: true}, nil
	}
	// A node behind a forwarded port or a DNS name knows itself by another address.
	self := net.JoinHostPort(answer.Data.IP, answer.Data.Info.Port)
	return registries.State{
		Serves: up && persistent.Leader != "",
		Leads:  persistent.Leader == node.Address(raftPort) || persistent.Leader == self, Term: persistent.Term,
	}, nil
}

// askVersion implements Facts.AskVersion, through the first route that the release has and the login may use.
func askVersion(ctx context.Context, dial registries.Dial, node registries.Member) (_ string, failed error) {
	for _, path := range []string{
		"/nacos/v1/console/server/state", "/nacos/v3/admin/core/state", statusV1.self, statusV3.self,
	} {
		var state struct {
			Version string
			Data    struct {
				Version    string
				ExtendInfo struct{ Version string }
			}
		}
		err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, path, "", &state)
		if version := cmp.Or(state.Version, state.Data.Version, state.Data.ExtendInfo.Version); version != "" {
			return version, nil
		}
		failed = cmp.Or(failed, err)
	}
	return "", failed
}
