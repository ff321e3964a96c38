// Package eureka runs Eureka servers, as packaged by Spring Cloud Netflix. Package eurekaclient implements their
// clients.
package eureka

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/fetch"
	"muster/registries/internal/manual"
)

// Registry is the driver for Eureka.
type Registry struct {
	// Preserving leaves self-preservation on, as Eureka does by default. A server then expires no instance unless it
	// received more than 85 % of the expected renewals in its last full minute.
	Preserving bool
}

// port is the same for all servers, because they identify each other by host alone.
const port = 8761

// boots maps each release of Spring Cloud to the matching release of Spring Boot.
var boots = map[string]string{"2025.0.0": "3.5.6"}

// The timing that servers and clients run with.
const (
	lease   = 10 * time.Second
	renewal = 5 * time.Second
	// evictEvery is the interval of the search for expired leases, one minute by default. refreshEvery is that of the
	// cache from which lists are served, 30 s by default.
	evictEvery   = time.Second
	refreshEvery = time.Second
	// syncRetry is Eureka's default for registry-sync-retry-wait-ms.
	syncRetry = 30 * time.Second
	// converges is the time in which the lists become identical after a fault. The next renewal repairs a missing or
	// outdated instance, so a deregistered one takes longest: a server that has started evicts nothing until it has
	// copied a peer's list, which may take one retry. The copies get new leases, which last for up to twice their
	// length. Then an eviction and a refresh must follow.
	converges = syncRetry + 2*lease + evictEvery + refreshEvery
)

// Facts describes Eureka. After a renewal a server keeps an instance for twice the length of its lease (Lease.renew and
// isExpired each add it). There is no leader. With self-preservation, a server that missed a deregistration may keep
// the instance indefinitely, so the lists need not converge.
func (r Registry) Facts() registries.Facts {
	name := "eureka"
	promises := registries.Promises{Lease: lease, Slack: 18 * time.Second, Renewal: renewal}
	if r.Preserving {
		name, promises.Preserves = "eureka-preserving", true
	} else {
		promises.Reconciles, promises.Converges = true, converges
	}
	return registries.Facts{
		Name:     name,
		Versions: []string{"2025.0.0"},
		Ports:    []int{port},
		Scheme:   "http://",
		Path:     "/eureka/",
		Use:      "eureka.client.service-url.defaultZone={nodes}",
		Fetching: "58 MB",
		Starts:   5 * time.Minute,
		Restarts: 30 * time.Second,
		Own:      true,
		Apart:    true,
		Java:     true,
		Promises: promises, SettingsFile: file, Library: library,
		Weaknesses: &run.Weaknesses{
			Always: []string{"unreplicated-write", "memory-only", "late-heartbeat", "wall-clock"},
		},
	}
}

// main is the class that runs the server as a Spring application.
const main = "Server"

// source is the text of that class. Spring requires a named package.
const source = `package fetched;

@org.springframework.boot.autoconfigure.SpringBootApplication
@org.springframework.cloud.netflix.eureka.server.EnableEurekaServer
public class Server {
    public static void main(String[] arguments) {
        org.springframework.boot.SpringApplication.run(Server.class, arguments);
    }
}
`

// Fetch gets Spring Cloud's server through Maven, and compiles its main class.
func (Registry) Fetch(ctx context.Context, version, folder string, progress func(string)) error {
	err := fetch.Maven(ctx, progress, folder, fetch.Java{
		Bills: []fetch.Coordinates{
			fetch.Coordinates("org.springframework.boot:spring-boot-dependencies:" + boots[version]),
			fetch.Coordinates("org.springframework.cloud:spring-cloud-dependencies:" + version),
		},
		Needs: []fetch.Coordinates{"org.springframework.cloud:spring-cloud-starter-netflix-eureka-server"},
	})
	if err != nil {
		return err
	}
	return fetch.Compile(ctx, progress, folder, main, source)
}

// Command returns the command that starts a server with its list of peers.
func (r Registry) Command(
	fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	return r.TunedCommand(registries.Tuning{}, fetched, members, self, data)
}

// java begins a node's command line.
var java = manual.SmallJava("256m")

// placement returns the command line that gives a server its name, address and peers.
func placement(fetched string, members []registries.Member, self int) ([]string, error) {
	archives, err := fetch.ClassPath(fetched)
	var peers []string
	for _, m := range members {
		peers = append(peers, "http://"+m.Address(0)+"/eureka/")
	}
	own := members[self]
	return slices.Concat(java, []string{
		"-cp", archives, "fetched." + main,
		"--server.address=" + own.Host, fmt.Sprintf("--server.port=%d", own.Ports[0]),
		"--eureka.instance.hostname=" + own.Host, "--eureka.instance.instance-id=" + own.Name,
		"--eureka.client.service-url.defaultZone=" + strings.Join(peers, ","),
	}), err
}

// Ask reads the list of all applications.
func (Registry) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	err := node.AskJSON(ctx, dial, 0, http.MethodGet, "/eureka/apps", "", nil)
	return registries.State{Serves: err == nil}, err
}
