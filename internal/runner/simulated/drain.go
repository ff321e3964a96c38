package simulated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
	"muster/sim/machine"
)

// drainSamples are the times after the clients' end at which nodes are sampled. The last is beyond TCP's keep-alive and
// retransmissions, and beyond the three minutes for which Nacos remembers a client.
var drainSamples = []time.Duration{2 * time.Second, 40 * time.Second, 100 * time.Second, 5 * time.Minute}

const (
	// idleAfter is when a new cluster is sampled. Its members have connected and elected a leader by then.
	idleAfter = 15 * time.Second
	// answerWithin is how long a node has to answer SIGUSR1.
	answerWithin = 100 * time.Millisecond
)

// drain kills the clients in a continuation of the stage's world, and samples the members until enough returns true or
// all timeouts are over. It returns the last sample.
func (s *Stage) drain(
	ctx context.Context, world *sim.World, deployment execution.Deployment, enough func(*run.Drain) bool,
) (drain *run.Drain, err error) {
	if len(s.members) > 0 {
		deployment.Cluster.Nodes = len(s.members)
	}
	drain = &run.Drain{}
	if drain.Idle, err = s.programs.idleUsage(ctx, deployment); err != nil {
		return nil, err
	}
	end := world.Now()
	var members []*sim.Machine
	for i, m := range world.Machines() {
		switch {
		case !hasProgram(m):
		case i >= s.nodes:
			if err := m.Kill(); err != nil {
				return nil, err
			}
		case len(s.members) == 0 || slices.Contains(s.members, addressOf(m)):
			members = append(members, m)
		}
	}
	for _, drain.After = range drainSamples {
		if drain.Left, err = usageAt(ctx, world, end+drain.After, members, s.nodes); err != nil {
			return nil, err
		}
		for _, m := range members {
			if m.Status() == sim.Exited {
				drain.Exited = map[string]string{m.Name(): ExitReason(m)}
				return drain, nil
			}
		}
		if enough(drain) {
			break
		}
	}
	return drain, nil
}

// idleUsage returns the usage of a deployment's nodes in a new cluster without clients. It does not depend on the run's
// seed, so runs share it.
func (p *Programs) idleUsage(ctx context.Context, d execution.Deployment) (usage []run.Resources, err error) {
	d.Cluster.Spares = 0
	d.Cluster.StartWithin = 0
	key, err := json.Marshal([]any{
		p.registry.SHA256, d.Cluster, d.Needs(run.NeedsMembersFile), d.Needs(run.NeedsFailpointsFile),
	})
	if err != nil {
		return nil, err
	}
	if known, ok := p.idle.Load(string(key)); ok {
		return known.([]run.Resources), nil
	}
	s := New(p, Options{})
	defer func() { err = errors.Join(err, s.Close()) }()
	if s.world, err = sim.New(sim.Options{}); err != nil {
		return nil, err
	}
	if _, err := s.bootNodes(d); err != nil {
		return nil, err
	}
	if usage, err = usageAt(ctx, s.world, idleAfter, s.machines, s.nodes); err != nil {
		return nil, err
	}
	p.idle.Store(string(key), usage)
	return usage, nil
}

// usageAt runs a world until a time and samples some machines. The world's first machines are its nodes.
func usageAt(
	ctx context.Context, world *sim.World, at time.Duration, sampled []*sim.Machine, nodes int,
) ([]run.Resources, error) {
	world.SetContext(ctx)
	if err := world.Run(max(0, at-world.Now())); err != nil {
		return nil, err
	}
	answers := map[string]string{}
	world.SetOutput(func(line sim.Line) {
		if event, ok := run.ParseNodeEvent("", run.LogLine{Text: line.Text}); ok && event.Name == run.EventNodeUsage {
			answers[line.Machine] = line.Text
		}
	})
	defer world.SetOutput(nil)
	for _, m := range sampled {
		if m.Status() == sim.Running {
			if err := m.Signal(machine.User1); err != nil { // Go discards it unless the program asked for it
				return nil, err
			}
		}
	}
	if err := world.Run(answerWithin); err != nil {
		return nil, err
	}
	var all []run.Resources
	for _, m := range sampled {
		usage := usageOf(m, world.Machines()[:nodes])
		if m.Status() == sim.Running && usage.Goroutines == 0 {
			return nil, fmt.Errorf("cannot count the goroutines of %s; its Go release may be unsupported",
				m.Name())
		}
		if text, answered := answers[m.Name()]; answered {
			var answer struct {
				Heap       int64          `json:"heap_bytes"`
				Persistent int            `json:"persistent"`
				Entries    map[string]int `json:"entries"`
			}
			if err := json.Unmarshal([]byte(text), &answer); err != nil {
				return nil, fmt.Errorf("decoding the event %s of %s: %w", run.EventNodeUsage, m.Name(), err)
			}
			usage.Heap, usage.Persistent, usage.Entries = answer.Heap, answer.Persistent, answer.Entries
		}
		all = append(all, usage)
	}
	return all, nil
}

// usageOf returns what the simulator sees of a node.
func usageOf(m *sim.Machine, nodes []*sim.Machine) run.Resources {
	held := m.Usage()
	usage := run.Resources{
		Node: m.Name(), Goroutines: held.Goroutines, Ended: m.EndedGoroutines(), Descriptors: held.Files,
		Stored: m.Disk().Used(),
	}
	for _, socket := range held.Sockets {
		if socket.Connecting {
			continue // a health check, for example; the attempt will finish or time out
		}
		if !slices.Contains(nodes, socket.Peer) {
			usage.Descriptors++
			continue
		}
		usage.PeerSockets++
		if socket.Linked {
			usage.PeerLinks++
		}
	}
	return usage
}
