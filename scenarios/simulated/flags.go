package simulated

import (
	"context"
	"errors"
	"time"

	"muster/internal/postmortem"
	"muster/scenarios"
	"muster/sim"
)

// reactsWithin is the simulated time that a node gets to reject its command line.
const reactsWithin = 200 * time.Millisecond

// RefusedFlag boots one node with a scenario's flags, and returns the first that the node does not know, or "". It
// detects no other problems.
func (p *Programs) RefusedFlag(scenario scenarios.Scenario) (flag string, err error) {
	return p.RefusedFlagContext(context.Background(), scenario)
}

// RefusedFlagContext is like RefusedFlag, but gives up when ctx ends.
func (p *Programs) RefusedFlagContext(ctx context.Context, scenario scenarios.Scenario) (flag string, err error) {
	s := New(p, Options{})
	defer func() { err = errors.Join(err, s.Close()) }()
	var said []string
	if s.world, err = sim.New(sim.Options{Output: func(line sim.Line) { said = append(said, line.Text) }}); err != nil {
		return "", err
	}
	s.world.SetContext(ctx)
	alone := scenario.Cluster
	alone.Nodes, alone.Spares = 1, 0
	deployment := scenarios.Deployment{
		Profile: scenario.Profiles[0], Cluster: alone, Faults: scenario.Drawn(1).Plan.Kinds(),
	}
	if _, err := s.bootNodes(deployment); err != nil {
		return "", err
	}
	if err := s.world.Run(reactsWithin); err != nil {
		return "", err
	}
	node := s.machines[0]
	if node.Status() != sim.Exited || node.Exit().Code == 0 {
		return "", nil
	}
	return postmortem.RefusedFlag(node.Arguments(), said), nil
}
