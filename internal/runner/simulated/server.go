package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/model/secret"
	"muster/registries"
	"muster/sim"
	"muster/sim/guest"
)

// Server is a third-party server that runs instead of muster's node.
type Server struct {
	Program guest.Program
	// Env are environment variables of its machines, as NAME=value.
	Env []string
	// Port and Scheme, such as "nats", form the URL that clients connect to.
	Port   int
	Scheme string
	// Start returns a node's arguments, and the initial files on its disk by path. A Server from ServerOf needs no
	// Start.
	Start func(node run.Machine, all []run.Machine) (arguments []string, files map[string]string)
	// Arguments are added to every node's command line.
	Arguments []string
	// Checksummed is how the paths begin, within the data folder, of the files in which the server detects damage.
	// Bit rot hits these, unless the fault names its files. Empty means all.
	Checksummed string
	// Options are recorded in run.json.
	Options map[string]string
	// Flags are added to the replay command.
	Flags []string
	// Weaknesses are the tolerances that the server's design needs.
	Weaknesses *run.Weaknesses

	// system describes muster's node, a replacement or a registry. It is zero for any other server.
	system system.Description
	// launcher is a Start that can fail. self is the node's index.
	launcher func(self int, nodes []run.Machine, tuning registries.Tuning) (launch, error)
	// parseLog is a registries.Guest.Hear, or nil if the server logs muster's own events or none.
	parseLog func(line string) (registries.State, bool)
	// clientArguments are added to the workload's command line.
	clientArguments []string
	// secrets are those of registries.Facts.
	secrets []secret.Secret
}

// ownNode is the Server of muster's node.
var ownNode = Server{Port: nodePort, Scheme: "http", system: system.OwnNode()}

// nodes returns the server that the nodes run.
func (p *Programs) nodes() *Server { return cmp.Or(p.server, &ownNode) }

// Secrets returns what the nodes of both versions may repeat, and a run must hide.
func (p *Programs) Secrets() []secret.Secret {
	return slices.Concat(p.nodes().secrets, cmp.Or(p.next.server, &ownNode).secrets)
}

// Command returns the arguments of nodes[self], and the initial files on its disk by path.
func (s Server) Command(self int, nodes []run.Machine) (arguments []string, files map[string]string, err error) {
	l, err := s.launch(self, nodes, execution.Deployment{})
	return l.arguments, l.files, err
}

// launch is what a node starts with.
type launch struct {
	arguments, environment []string
	// files are put on its disk, by path.
	files map[string]string
	// changes are those that the driver has made.
	changes []run.Change
}

// launch returns what nodes[self] starts with, given a cluster's arguments and settings, and its load.
func (s Server) launch(self int, nodes []run.Machine, d execution.Deployment) (l launch, err error) {
	c := d.Cluster
	more := slices.Concat(s.Arguments, c.Arguments)
	switch {
	case s.Start == nil:
		tuning := stage.Tuning(d, nodes[self].Name, true)
		tuning.Arguments = more
		return s.launcher(self, nodes, tuning)
	case len(c.Settings) > 0:
		return l, errors.New("a server with its own Start takes no cluster.settings; use cluster.arguments")
	}
	l.arguments, l.files = s.Start(nodes[self], nodes)
	l.arguments = slices.Concat(l.arguments, more)
	return l, nil
}

// program returns a program with the launch's environment. That comes first, because the first value of a name counts.
func (l launch) program(p sim.Program) sim.Program {
	p.Env = slices.Concat(l.environment, p.Env)
	return p
}

// install writes the files to a machine's disk.
func (l launch) install(m *sim.Machine) error {
	for _, path := range slices.Sorted(maps.Keys(l.files)) {
		if err := writeFile(m, path, l.files[path]); err != nil {
			return err
		}
	}
	return nil
}

// ServerPrograms returns programs whose nodes run server. clients is started as described at UseWorkload.
func ServerPrograms(ctx context.Context, server Server, clients guest.Program) (*Programs, error) {
	program, built, err := compile(ctx, server.Program, sim.Load)
	if err != nil {
		return nil, err
	}
	program.Env = server.Env
	p := &Programs{registry: program, server: &server, clients: clients, guests: []run.Guest{built, {}}}
	p.next.build = func(context.Context) (sim.Program, run.Guest, error) {
		return sim.Program{}, run.Guest{}, fmt.Errorf("%w: there is no next build of %s to upgrade to",
			execution.ErrUnsupported, built.Name)
	}
	return p, p.UseWorkload(ctx, clients)
}

// UseNextServer sets the server that the nodes of ServerPrograms are upgraded to. Run folders record it as name. Nodes
// get its arguments, and its files outside the data folder.
func (p *Programs) UseNextServer(name string, next Server) {
	p.next.name, p.next.server = name, &next
	p.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) {
		program, built, err := compile(ctx, next.Program, sim.Load)
		program.Env = next.Env
		return program, built, err
	}
}

// ServerModules returns the guests that ServerPrograms was given. Both are zero for other programs.
func (p *Programs) ServerModules() (server, clients guest.Program) {
	return p.nodes().Program, p.clients
}

// takes returns an error for a kind of fault that the nodes do not support.
func (p *Programs) takes(kind run.Kind) error {
	hasNext := kind.Has(run.ChangesBuild) && p.next.name != ""
	if p.nodes().system.Server.Is(system.AnyNode) || hasNext {
		return nil
	}
	return fit.Takes(kind)
}
