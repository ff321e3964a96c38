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
	scenario.Cluster.Nodes, scenario.Cluster.Spares = 1, 0
	arguments, said, err := p.failedStart(ctx, scenario)
	flag, line = postmortem.RefusedFlag(arguments, said)
	return flag, line, err
}

// Starts boots a scenario's nodes. It returns an error with the first node's own words if that exits before it listens.
func (p *Programs) Starts(ctx context.Context, scenario scenarios.Scenario) error {
	arguments, said, err := p.failedStart(ctx, scenario)
	if arguments == nil {
		return err
	}
	return postmortem.RefusedSettings(scenarios.NodeName(1), scenario.Cluster.NodeArguments(), said)
}

// failedStart boots a scenario's nodes. If the first one fails before it listens, it returns that node's arguments and
// output.
func (p *Programs) failedStart(ctx context.Context, scenario scenarios.Scenario) (arguments, said []string, err error) {
	s := New(p, Options{})
	defer func() { err = errors.Join(err, s.Close()) }()
	s.world, err = sim.New(sim.Options{Output: func(line sim.Line) {
		if line.Machine == scenarios.NodeName(1) {
			said = append(said, line.Text)
		}
	}})
	if err != nil {
		return nil, nil, err
	}
	s.world.SetContext(ctx)
	deployment := scenarios.Deployment{
		Profile: scenario.Profiles[0], Cluster: scenario.Cluster, Faults: scenario.Drawn(1).Plan.Kinds(),
	}
	if _, err := s.bootNodes(deployment); err != nil {
		return nil, nil, err
	}
	node := s.machines[0]
	for node.Status() == sim.Running && !node.Listens(p.port()) && s.world.Now() < startsWithin {
		if err := s.world.Run(listenCheck); err != nil {
			return nil, nil, err
		}
	}
	if node.Status() != sim.Exited || node.Exit().Code == 0 {
		return nil, nil, nil
	}
	return append([]string{}, node.Arguments()...), said, nil
}
