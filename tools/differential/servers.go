package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"muster/nodes/loopback"
	"muster/registries"
	"muster/registries/fetch"
	"muster/registries/nacos"
)

const (
	// startTime is how long a server may take to start; a busy machine needs minutes for a Nacos.
	startTime = 5 * time.Minute
	// stopTime bounds a graceful shutdown.
	stopTime = 10 * time.Second
	// statusPath answers "UP" once a server is ready.
	statusPath = "/nacos/v1/ns/operator/metrics"
)

// nacosVersion is the closest to the recordings that Maven has.
const nacosVersion = "2.5.0"

// startNacos runs a standalone Nacos with a fresh home below folder, until the context ends.
func startNacos(ctx context.Context, folder, address string) error {
	fetched, err := fetch.Registry(ctx, nacos.Registry{}, nacosVersion, func(string) {})
	if err != nil {
		return fmt.Errorf("%w; or use -target to name a running Nacos", err)
	}
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	home, err := filepath.Abs(filepath.Join(folder, "home"))
	if err != nil {
		return err
	}
	if err := os.RemoveAll(home); err != nil {
		return err
	}
	alone := []registries.Member{{Host: at.Addr().String(), Ports: []int{int(at.Port())}}}
	command, err := nacos.Registry{}.Command(fetched, alone, 0, home)
	if err != nil {
		return err
	}
	java := exec.Command(command.Arguments[0], command.Arguments[1:]...)
	java.Dir = folder
	server, err := loopback.Start(java, folder)
	if err != nil {
		return err
	}
	return supervise(ctx, server, address)
}

// startNode runs a single node with fresh data, until the context ends.
func startNode(ctx context.Context, folder, program, profile, address string) error {
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(folder, "data")); err != nil {
		return err
	}
	server, err := loopback.StartNode(program, folder, address, nil,
		"--log-level", "ERROR", "--profile", profile, "--health-checks=false")
	if err != nil {
		return err
	}
	return supervise(ctx, server, address)
}

// running counts the server processes.
var running sync.WaitGroup

// supervise waits until a server is ready, and has it stopped when the context ends.
func supervise(ctx context.Context, server *loopback.Server, address string) error {
	running.Go(func() {
		<-ctx.Done()
		_ = server.Stop(stopTime) // if it had failed before, a request has reported that
	})
	return await(ctx, address, statusPath, `"UP"`, server)
}

// await waits until the answer at a path contains a text. It fails if one of the started servers exits.
func await(ctx context.Context, address, path, want string, started ...*loopback.Server) error {
	return loopback.Await(ctx, startTime, time.Second/4, func(ctx context.Context) error {
		text, err := send(ctx, http.MethodGet, address, path)
		if err == nil && !strings.Contains(text, want) {
			return fmt.Errorf("%s%s does not answer with %s", address, path, want)
		}
		return err
	}, started...)
}

// disableHealthChecks stops a server's probes and expiry: the generated instances do not exist and send no heartbeats.
// Nacos answers "ok" to any entry, so the switch is read back.
func disableHealthChecks(ctx context.Context, address string) error {
	const switches = "/nacos/v1/ns/operator/switches"
	if _, err := send(ctx, http.MethodPut, address, switches+"?entry=check&value=false"); err != nil {
		return err
	}
	return await(ctx, address, switches, `"healthCheckEnabled":false`)
}

// send makes one request and returns the body. Any status but 200 is an error.
func send(ctx context.Context, method, address, path string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, nil)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(method + " " + path + ": " + response.Status)
	}
	return string(text), err
}
