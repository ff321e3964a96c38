// Package dependency builds, starts and queries the registries that simtest offers as dependencies of a user's service.
//
// It uses no client library, because it is linked into users' tests and must not add to their modules.
package dependency

import (
	"context"
	"os"

	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	"muster/model/progress"
	"muster/registries"
	"muster/registries/consul"
	"muster/registries/entries"
	"muster/registries/etcd"
	"muster/registries/nats"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// Registry is a kind of registry.
type Registry struct {
	// Name is the registry's name on the command line: "etcd".
	Name string
	// Build builds the guest that muster's commands use for this registry, in the same cache.
	Build func(context.Context) (guest.Program, error)
	// Server says how nodes start. It has no Program.
	Server simulated.Server
	// Serves reports whether the node at an IP address is ready for clients.
	Serves func(ctx context.Context, dial registries.Dial, ip string) bool
	// Entries reads a service's entries at a node.
	Entries entries.Reader
}

// Etcd, Consul and NATS return these registries. NATS has JetStream.
func Etcd() Registry   { return defaultVersion(etcd.Registry{}) }
func Consul() Registry { return defaultVersion(consul.Registry{}) }
func NATS() Registry   { return defaultVersion(nats.Registry{}) }

// defaultVersion returns the default version of a third-party registry.
func defaultVersion(driver registries.Registry) Registry {
	facts := driver.Facts()
	version := facts.Versions[0]
	return Registry{
		Name: facts.Name, Server: simulated.ServerOf(driver, version), Entries: entries.Of(facts.Name),
		Build: func(ctx context.Context) (guest.Program, error) {
			cache, err := programs.Cache()
			if err != nil {
				return guest.Program{}, err
			}
			defer progress.IfSlow(progress.Stderr(), "building "+facts.Name+" for simulated machines; the first time "+
				"takes a few minutes …")()
			return release.Build(ctx, programs.ReleasedServer(facts, version), cache, os.Stderr)
		},
		Serves: func(ctx context.Context, dial registries.Dial, ip string) bool {
			state, err := driver.Ask(ctx, dial, registries.Member{Name: ip, Host: ip, Ports: facts.Ports})
			return err == nil && state.Serves
		},
	}
}
