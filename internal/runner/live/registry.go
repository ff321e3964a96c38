package live

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/registries"
)

// Release is a version of a third-party registry that runs instead of muster's node.
type Release struct {
	registries.Registry
	Version string
	// Fetched is the folder that holds the downloaded server.
	Fetched string
}

// String returns NAME@VERSION, such as "etcd@3.6.16".
func (r Release) String() string { return r.Facts().Name + "@" + r.Version }

// tuning returns the tuning of a node.
func (r Release) tuning(d execution.Deployment, node string) registries.Tuning {
	tuning := stage.Tuning(d, node, false)
	tuning.Version = r.Version
	return tuning
}

// memberAt returns the member at address. All its usual ports are shifted by the same offset as the first.
func memberAt(name, address string, usual []int) (registries.Member, error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return registries.Member{}, err
	}
	first, err := strconv.Atoi(text)
	if err != nil {
		return registries.Member{}, err
	}
	m := registries.Member{Name: name, Host: host}
	for _, port := range usual {
		m.Ports = append(m.Ports, port+first-usual[0])
	}
	return m, nil
}

// newNode adds the command line, environment and start-up timeout of a node to p.
func (r Release) newNode(p *process, t registries.Tuning, members []registries.Member, self int, data string) error {
	if err := os.MkdirAll(data, 0o777); err != nil {
		return fmt.Errorf("data folder of %s: %w", p.name, err)
	}
	command, err := registries.TunedCommand(r.Registry, t, r.Fetched, members, self, data)
	if err == nil {
		err = command.WriteFiles()
	}
	if err != nil {
		return fmt.Errorf("command of %s: %w", p.name, err)
	}
	p.arguments = append(p.arguments, command.Arguments...)
	p.environment = append(p.environment, command.Environment...)
	p.starts, p.folder, p.log = r.Facts().Starts, command.Folder, command.Log
	p.variables, p.role = len(command.Environment), r.roles(members[self])
	return nil
}

// roles returns a node's process.role.
func (r Release) roles(node registries.Member) func(string) (string, bool) {
	parse := r.Facts().ParseLog
	if parse == nil {
		return nil
	}
	return func(line string) (string, bool) {
		state, ok := parse(line)
		return stage.Role(node.Address(0), state), ok
	}
}

// upgrade returns a function that makes the next start of p run this release. It leaves the data folder as it is.
func (r Release) upgrade(
	p *process, t registries.Tuning, members []registries.Member, self int, data string,
) func() error {
	prefix, inherited := slices.Clone(p.arguments), len(p.environment) // the prefix enters the node's network
	return func() error {
		command, err := registries.TunedCommand(r.Registry, t, r.Fetched, members, self, data)
		if err != nil {
			return fmt.Errorf("command of %s: %w", p.name, err)
		}
		maps.DeleteFunc(command.Files, func(path, _ string) bool { return strings.HasPrefix(path, data+"/") })
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.arguments = slices.Concat(prefix, command.Arguments)
		p.environment = slices.Replace(p.environment, inherited, inherited+p.variables, command.Environment...)
		p.variables, p.role = len(command.Environment), r.roles(members[self])
		return command.WriteFiles()
	}
}

// flags returns the flags that select the release.
func (r Release) flags() []string {
	if flags := r.Facts().Flags; len(flags) > 0 {
		return flags
	}
	return []string{"--registry", r.String()}
}

// java reports whether nodes are Java programs.
func (r *Release) java() bool { return r != nil && r.Facts().Java }

// prepareNodes creates the processes of another registry's nodes and starts polling their state. Spare nodes cannot be
// started.
func (s *Stage) prepareNodes(d execution.Deployment, names, spares []string) error {
	release := *s.options.Release
	var members []registries.Member
	for _, name := range names {
		member, err := memberAt(name, s.host.address(name), release.Facts().Ports)
		if err != nil {
			return err
		}
		members = append(members, member)
	}
	for _, name := range spares {
		p := s.newProcess(name, nil)
		p.arguments = nil
		s.processes[name] = p
	}
	for i, name := range names {
		p := s.newProcess(name, nil)
		tuning := release.tuning(d, name)
		if next := s.options.NextRelease; next != nil {
			p.upgrade = next.upgrade(p, tuning, members, i, s.dataFolder(name))
		}
		if err := release.newNode(p, tuning, members, i, s.dataFolder(name)); err != nil {
			return err
		}
		s.processes[name] = p
		s.watches.Go(func(ctx context.Context) { watch(ctx, release, p, members, i, s.host.dial(name)) })
	}
	return nil
}

// maxSettling limits the wait for a cluster whose settings make it settle slowly.
const maxSettling = 2 * time.Minute

// settle waits for registries.Effect.Settling. A single node has no peers to settle with.
func (s *Stage) settle(ctx context.Context, d execution.Deployment) error {
	if d.Cluster.Nodes == 1 {
		return nil
	}
	var longest time.Duration
	for _, node := range d.Cluster.DistinctNodes() {
		effect, err := s.system.Server.Settings.Assess(stage.Tuning(d, node, false))
		if err != nil {
			return fmt.Errorf("live stage: cluster.settings: %w", err)
		}
		longest = max(longest, effect.Settling)
	}
	return wait(ctx, min(longest, maxSettling))
}

// allowance returns the time for restarts that a fitted scenario has to spare. If the registry converges
// slowly, that time overlaps with the time to converge, and the run is extended by the time that the restarts really
// take.
func allowance(timers system.Timers) time.Duration {
	if timers.Converge > 0 {
		return 0
	}
	return timers.Restart
}
