package findings

import (
	"muster/internal/stage/released"
	consulserver "muster/registries/consul"
	"muster/scenarios/simulated"
	"muster/sim/guest/release"
)

// consul is a cluster of Consul servers, used as a key-value store. Settings are HCL.
type consul struct{}

func (consul) Release(version string) release.Release {
	return released.Server(consulserver.Registry{}.Facts(), version)
}

func (consul) Clients() string { return "findings/clients/consul" }

func (consul) Server(settings string) simulated.Server {
	server := simulated.ServerOf(consulserver.Registry{}, "")
	server.Arguments = []string{"-hcl=" + settings}
	return server
}
