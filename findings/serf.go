package findings

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"golang.org/x/mod/module"

	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// serf is the library hashicorp/serf, and memberlist below it, under a small agent. Settings are members of a JSON
// object.
type serf struct{}

//go:embed _serftags/main.go
var serfAgent string

//go:embed _serftags/sockaddr/sockaddr.go
var sockaddrShim string

func (serf) Release(version string) release.Release {
	return release.Release{Module: "github.com/hashicorp/serf", Version: version, Main: serfAgent}
}

// buildWithSockaddr is release.Build for a library that needs the shim of go-sockaddr.
func buildWithSockaddr(ctx context.Context, r release.Release, cache string, notes io.Writer) (guest.Program, error) {
	if err := module.Check(r.Module, r.Version); err != nil {
		return guest.Program{}, err
	}
	name := fmt.Sprintf("serf@%s-%.4x", r.Version, sha256.Sum256([]byte(r.Main+sockaddrShim)))
	folder := filepath.Join(cache, "_releases", name)
	if _, err := os.Stat(folder); err != nil {
		if err := fetchWithSockaddr(ctx, r, folder); err != nil {
			return guest.Program{}, fmt.Errorf("fetching %s: %w", r, err)
		}
	}
	program, err := guest.Build(ctx, guest.Options{Package: ".", Dir: folder, Cache: cache, Notes: notes})
	program.Name = "serf"
	return program, err
}

// fetchWithSockaddr creates the module of r.Main in a folder, atomically.
func fetchWithSockaddr(ctx context.Context, r release.Release, folder string) error {
	const shimmed = "github.com/hashicorp/go-sockaddr"
	work := fmt.Sprintf("%s.%d", folder, os.Getpid())
	defer os.RemoveAll(work)
	err := os.MkdirAll(filepath.Join(work, "shim"), 0o777)
	for name, text := range map[string]string{
		"main.go": r.Main, "go.mod": "module release\ngo 1.24\nreplace " + shimmed + " => ./shim\n",
		"shim/shim.go": sockaddrShim, "shim/go.mod": "module " + shimmed + "\n",
	} {
		err = errors.Join(err, os.WriteFile(filepath.Join(work, name), []byte(text), 0o666))
	}
	if err != nil {
		return err
	}
	get := exec.CommandContext(ctx, "go", "get", ".", r.Module+"@"+r.Version)
	get.Dir = work
	get.Env = append(get.Environ(), "GOFLAGS=-mod=mod", "GOWORK=off")
	if output, err := get.CombinedOutput(); err != nil {
		return fmt.Errorf("go get: %w\n%s", err, output)
	}
	if err := os.Rename(work, folder); !errors.Is(err, fs.ErrExist) { // another process may have been faster
		return err
	}
	return nil
}

// Clients returns those of the store on hashicorp/raft, whose protocol the agent speaks.
func (serf) Clients() string { return raft{}.Clients() }

func (serf) Server(settings string) simulated.Server { return raft{}.Server(settings) }

// tagging returns a scenario in which clients set the members' tags until stop. Serf promises no time for convergence.
// It gets ten rounds of its full state sync and its reconnects, which come every 30 s.
func tagging(claim string, stop time.Duration) scenarios.Scenario {
	s := writing(claim, stop+6*time.Minute)
	s.Load.OperationsPerSecond, s.Load.Stop, s.Load.ObserveInterval = 2, stop, 20*time.Second
	s.Load.Timeout, s.Bounds.Converge, s.Bounds.MinOperations = 3*time.Second, 5*time.Minute, 20
	return s
}
