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
	"syscall"
	"time"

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
	if err := start(ctx, folder, command.Arguments[0], command.Arguments[1:]...); err != nil {
		return err
	}
	return await(ctx, address, statusPath, `"UP"`)
}

// startNode runs a single node with fresh data, until the context ends.
func startNode(ctx context.Context, folder, program, profile, address string) error {
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	data := filepath.Join(folder, "data") // created by the node
	if err := os.RemoveAll(data); err != nil {
		return err
	}
	if err := start(ctx, folder, program, "--addr", address, "--data", "data", "--log-level", "ERROR",
		"--profile", profile, "--health-checks=false"); err != nil {
		return err
	}
	return await(ctx, address, statusPath, `"UP"`)
}

// running counts the server processes.
var running sync.WaitGroup

// start runs a program until the context ends. Its output goes to a file in folder.
func start(ctx context.Context, folder, program string, arguments ...string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(folder, filepath.Base(program)+".log"))
	if err != nil {
		return err
	}
	command := exec.CommandContext(ctx, program, arguments...)
	command.Dir, command.Stdout, command.Stderr = folder, log, log
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = stopTime
	if err := command.Start(); err != nil {
		return fmt.Errorf("start %s: %w", program, err)
	}
	running.Go(func() {
		_ = command.Wait() // either it was stopped on purpose, or the next request to it reports the failure
		log.Close()
	})
	return nil
}

// await waits until a server's answer at a path contains a text.
func await(ctx context.Context, address, path, want string) error {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	for {
		if text, err := send(ctx, http.MethodGet, address, path); err == nil && strings.Contains(text, want) {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s%s never answered with %s; see the server's log: %w", address, path, want, ctx.Err())
		case <-time.After(time.Second / 4):
		}
	}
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
