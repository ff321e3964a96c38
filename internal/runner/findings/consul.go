package findings

import (
	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	consulserver "muster/registries/consul"
	"muster/sim/guest/release"
)

// consul is a cluster of Consul servers, used as a key-value store. Settings are HCL.
type consul struct{}

func (consul) Release(version string) release.Release {
	return programs.ReleasedServer(consulserver.Registry{}.Facts(), version)
}

func (consul) Clients() string { return "cmd/storeclients/consul" }

func (consul) Server(settings string) simulated.Server {
	server := simulated.ServerOf(consulserver.Registry{}, "")
	server.Arguments = []string{"-hcl=" + settings}
	return server
}
