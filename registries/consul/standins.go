package consul

import "muster/model/run"

// standIns implements Guest.StandIns. They replace code that needs a cloud, Kubernetes or Envoy, none of which runs on
// a simulated machine. Its imports are most of what Consul compiles.
var standIns = map[string]string{
	// Cloud auto-join: a retry_join that begins with provider=.
	"github.com/hashicorp/go-discover/provider/*": `
import (
	"errors"
	"log"
)

const leftOut = "muster builds Consul for simulated machines without cloud auto-join"

type Provider struct{}

func (*Provider) Help() string { return leftOut }

func (*Provider) Addrs(map[string]string, *log.Logger) ([]string, error) { return nil, errors.New(leftOut) }
`,
	// It only registers the auth method kubernetes, which Consul then refuses as unsupported.
	module + "/agent/consul/authmethod/kubeauth": "",
	// It only imports all of Envoy's API, so that a proxy's configuration can hold any extension as JSON.
	module + "/agent/xds/z_xds_packages.go": "",
}

// reducedBuild tells a run of the stand-ins.
var reducedBuild = run.Change{
	Name: "build", Value: "reduced", Notable: true,
	Why: "it has no cloud auto-join, Kubernetes logins or extensions of Envoy, which simulated machines cannot use",
}
