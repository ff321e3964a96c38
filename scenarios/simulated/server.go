package simulated

import (
	"context"
	"fmt"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
)

// Server is a server that other people wrote, to run in the place of a registry.
type Server struct {
	Program guest.Program
	// Env are environment variables of its machines, as NAME=value.
	Env []string
	// Port that its clients connect to, Scheme what their URLs begin with: "nats".
	Port   int
	Scheme string
	// Start says with which arguments a node's program starts, and which files it finds on its disk, by their paths.
	Start func(node run.Machine, all []run.Machine) (arguments []string, files map[string]string)
	// Options are what the run folder keeps of all this.
	Options map[string]string
	// Flags are what the command that runs a run again needs besides scenario and seed.
	Flags []string
}

// ServerPrograms are the programs of runs whose nodes run somebody's server and whose clients a program that is started
// as UseWorkload says.
func ServerPrograms(ctx context.Context, server Server, clients guest.Program) (*Programs, error) {
	program, built, err := compile(ctx, server.Program, sim.Load)
	if err != nil {
		return nil, err
	}
	program.Env = server.Env
	p := &Programs{registry: program, server: &server, guests: []run.Guest{built, {}}}
	p.next.build = func(context.Context) (sim.Program, run.Guest, error) {
		return sim.Program{}, run.Guest{}, fmt.Errorf("%w: there is no next build of %s to upgrade to",
			scenarios.ErrUnsupported, built.Name)
	}
	return p, p.UseWorkload(ctx, clients)
}

// port returns the one that nodes listen at.
func (p *Programs) port() int {
	if p.server != nil {
		return p.server.Port
	}
	return nodePort
}

// scheme returns what the URLs of nodes begin with.
func (p *Programs) scheme() string {
	if p.server != nil {
		return p.server.Scheme
	}
	return "http"
}
