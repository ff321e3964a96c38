package simulated

import (
	"context"
	"errors"
	"time"

	"muster/internal/stage/postmortem"
	"muster/scenarios"
	"muster/sim"
)

// A node that listens at its address has accepted its command line. That is checked every listenCheck, for at most
// startsWithin, which is also how long a real process may take to start.
const (
	listenCheck  = 200 * time.Millisecond
	startsWithin = 30 * time.Second
)

// RefusedFlag boots one node with a scenario's flags, and returns the first that the node does not know, or "". It
// detects no other problems.
func (p *Programs) RefusedFlag(scenario scenarios.Scenario) (flag string, err error) {
	return p.RefusedFlagContext(context.Background(), scenario)
}

// RefusedFlagContext is like RefusedFlag, but gives up when ctx ends.
func (p *Programs) RefusedFlagContext(ctx context.Context, scenario scenarios.Scenario) (flag string, err error) {
	flag, _, err = p.Refusal(ctx, scenario)
	return flag, err
}

// Refusal is like RefusedFlagContext, and also returns the line in which the node rejects the flag.
func (p *Programs) Refusal(ctx context.Context, scenario scenarios.Scenario) (flag, line string, err error) {
	s := New(p, Options{})
	defer func() { err = errors.Join(err, s.Close()) }()
	var said []string
	if s.world, err = sim.New(sim.Options{Output: func(line sim.Line) { said = append(said, line.Text) }}); err != nil {
		return "", "", err
	}
	s.world.SetContext(ctx)
	alone := scenario.Cluster
	alone.Nodes, alone.Spares = 1, 0
	deployment := scenarios.Deployment{
		Profile: scenario.Profiles[0], Cluster: alone, Faults: scenario.Drawn(1).Plan.Kinds(),
	}
	if _, err := s.bootNodes(deployment); err != nil {
		return "", "", err
	}
	node := s.machines[0]
	for node.Status() == sim.Running && !node.Listens(p.port()) && s.world.Now() < startsWithin {
		if err := s.world.Run(listenCheck); err != nil {
			return "", "", err
		}
	}
	if node.Status() == sim.Exited && node.Exit().Code != 0 {
		flag, line = postmortem.RefusedFlag(node.Arguments(), said)
	}
	return flag, line, nil
}
