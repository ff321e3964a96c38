// Package dependency builds, starts and queries the registries that simtest offers as dependencies of a user's service.
//
// It uses no client library, because it is linked into users' tests and must not add to their modules.
package dependency

import (
	"context"
	"os"
	"regexp"

	"muster/internal/harness/programs"
	"muster/internal/host/progress"
	"muster/registries"
	"muster/scenarios/simulated"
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
	// Entries returns the text of each of a service's entries at a node. See Host.In for what an entry lists.
	Entries func(ctx context.Context, dial registries.Dial, ip, service string) ([]string, error)
}

// released returns the default version of a third-party registry, without Entries.
func released(driver registries.Registry) Registry {
	facts := driver.Facts()
	version := facts.Versions[0]
	return Registry{
		Name: facts.Name, Server: simulated.ServerOf(driver, version),
		Build: func(ctx context.Context) (guest.Program, error) {
			cache, err := programs.Cache()
			if err != nil {
				return guest.Program{}, err
			}
			defer progress.IfSlow(os.Stderr, "building "+facts.Name+" for simulated machines; the first time takes "+
				"a few minutes …")()
			server := release.Release{Name: facts.Name, Module: facts.Guest.Module, Version: "v" + version}
			return release.Build(ctx, server, cache, os.Stderr)
		},
		Serves: func(ctx context.Context, dial registries.Dial, ip string) bool {
			state, err := driver.Ask(ctx, dial, registries.Member{Name: ip, Host: ip, Ports: facts.Ports})
			return err == nil && state.Serves
		},
	}
}

// Host is a machine that may provide a service.
type Host struct{ Name, IP string }

// In reports whether a text about a service, in any format, contains the host's IP address or name. A name that is also
// a word of the service's name counts only with a port, because keys and messages contain the service's name anyway.
func (h Host) In(text, service string) bool {
	name := `(^|[^\w-])` + regexp.QuoteMeta(h.Name)
	end := `($|[^\w-])`
	if regexp.MustCompile(name + end).MatchString(service) {
		end = `:\d`
	}
	return regexp.MustCompile(`(^|\D)` + regexp.QuoteMeta(h.IP) + `($|\D)|` + name + end).MatchString(text)
}
