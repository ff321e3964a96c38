// Package nacos runs Nacos servers. They are used with muster's own clients, like muster's node.
package nacos

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"muster/registries"
	"muster/registries/fetch"
)

// Registry is the driver for Nacos.
type Registry struct{}

// Indexes into Facts.Ports. Nacos derives all ports from the first by fixed offsets.
const (
	httpPort = iota
	_        // clients' gRPC
	_        // members' gRPC
	raftPort
)

// Facts describes Nacos. Its expiry times are the checkers' defaults.
func (Registry) Facts() registries.Facts {
	return registries.Facts{
		Name:     "nacos",
		Versions: []string{"2.5.0", "2.3.2", "3.1.0"},
		Ports:    []int{8848, 9848, 9849, 7848},
		Scheme:   "http://",
		Path:     "/nacos",
		Use:      "muster conformance --target {hosts}",
		Fetching: "125 to 200 MB",
		Starts:   6 * time.Minute,
		Restarts: 45 * time.Second,
		Probes:   true,
		Java:     true,
		Promises: registries.Promises{
			Leads: true, Renewal: 5 * time.Second, Persistent: true, Agrees: true,
		},
	}
}

// Command returns the command that starts a server with embedded storage.
func (Registry) Command(fetched string, members []registries.Member, self int,
	data string) (registries.Command, error) {
	archives, err := fetch.ClassPath(fetched)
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
	java := []string{"java", "-Xms192m", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"}
	arguments := append(java, mode...)
	return registries.Command{Arguments: append(arguments,
		"-Dnacos.home="+data, "-Dderby.stream.error.file="+filepath.Join(data, "derby.log"),
		"-Dnacos.server.ip="+own.Host, "-Dserver.address="+own.Host,
		fmt.Sprintf("-Dserver.port=%d", own.Ports[httpPort]),
		fmt.Sprintf("-Dnacos.server.main.port=%d", own.Ports[httpPort]), // its name since 3.0
		"-Dnacos.functionMode=naming", "-cp", archives, mainOf(fetched),
		"--spring.config.additional-location=file:"+fetched+"/",
		"--logging.config="+filepath.Join(fetched, "logback.xml"),
	)}, nil
}

// group is the Raft group in which Nacos keeps persistent instances.
const group = "naming_persistent_service_v2"

// Ask reads the server's status and Raft role. A standalone server counts as the leader.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	const base = "/nacos/v1/"
	var metrics struct {
		Status string `json:"status"`
	}
	if err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, base+"ns/operator/metrics", "", &metrics); err != nil {
		return registries.State{}, err
	}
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
	if err := node.AskJSON(ctx, dial, httpPort, http.MethodGet, base+"core/cluster/self", "", &answer); err != nil {
		return registries.State{}, err
	}
	persistent, clustered := answer.Data.Info.Raft.Groups[group]
	if !clustered {
		return registries.State{Serves: metrics.Status == "UP", Leads: true}, nil
	}
	// A node behind a forwarded port or a DNS name knows itself by another address.
	self := net.JoinHostPort(answer.Data.IP, answer.Data.Info.Port)
	return registries.State{
		Serves: metrics.Status == "UP" && persistent.Leader != "",
		Leads:  persistent.Leader == node.Address(raftPort) || persistent.Leader == self, Term: persistent.Term,
	}, nil
}
