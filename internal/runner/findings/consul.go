package findings

import (
	"muster/internal/runner/simulated"
	consulserver "muster/registries/consul"
)

// consul is a cluster of Consul servers, used as a key-value store. Settings are HCL.
var consul = &Kind{
	Release: releasesOf(consulserver.Registry{}),
	Clients: "cmd/storeclients/consul",
	Server: func(settings string) simulated.Server {
		server := simulated.ServerOf(consulserver.Registry{}, "")
		server.Arguments = []string{"-hcl=" + settings}
		return server
	},
}
