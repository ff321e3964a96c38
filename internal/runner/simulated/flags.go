package simulated

import (
	"context"
	"errors"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/system"
	"muster/model/serverlog"
	"muster/scenarios"
	"muster/sim"
)

// A node that listens at its address has accepted its command line. That is checked every listenCheck, for at most
// startsWithin, which is also how long a real process may take to start.
const (
	listenCheck  = 200 * time.Millisecond
	startsWithin = 30 * time.Second
)

// Refusal boots one node with a scenario's flags. It returns the first that the node does not know, or "", and the line
// in which the node rejects it. It detects no other problems.
func (p *Programs) Refusal(ctx context.Context, scenario scenarios.Scenario) (flag, line string, err error) {
	scenario.Cluster.Nodes, scenario.Cluster.Spares = 1, 0
	failed, err := p.failedStart(ctx, scenario)
	flag, line = serverlog.RefusedFlag(failed.arguments, failed.said)
	return flag, line, err
}

// Starts boots a scenario's nodes. It returns an error with a node's own words if that exits before it listens.
func (p *Programs) Starts(ctx context.Context, scenario scenarios.Scenario) error {
	c := &scenario.Cluster
	if p.nodes().system.Server.Is(system.AnyNode) { // the spares of other servers never start
		c.Nodes, c.Spares = c.Nodes+c.Spares, 0
	}
	failed, err := p.failedStart(ctx, scenario)
	if failed.node == "" {
		return err
	}
	return serverlog.RefusedSettings(failed.node, scenario.Cluster.NodeArguments(failed.node), failed.said)
}

// failedNode is a node that exited before it listened, with its arguments and output.
type failedNode struct {
	node            string
	arguments, said []string
}

// failedStart boots a scenario's nodes, and returns the first that fails, if any. Of nodes with the same settings, it
// watches only one.
func (p *Programs) failedStart(ctx context.Context, scenario scenarios.Scenario) (_ failedNode, err error) {
	s := New(p, Options{})
	defer func() { err = errors.Join(err, s.Close()) }()
	said := map[string][]string{}
	s.world, err = sim.New(sim.Options{Output: func(line sim.Line) {
		said[line.Machine] = append(said[line.Machine], line.Text)
	}})
	if err != nil {
		return failedNode{}, err
	}
	s.world.SetContext(ctx)
	deployment := execution.Deployment{Cluster: scenario.Cluster, Faults: scenario.Plan.Kinds()}
	if _, err := s.bootNodes(deployment); err != nil {
		return failedNode{}, err
	}
	for _, name := range scenario.Cluster.DistinctNodes() {
		node := s.world.Machine(name)
		for node.Status() == sim.Running && !node.Listens(p.nodes().Port) && s.world.Now() < startsWithin {
			if err := s.world.Run(listenCheck); err != nil {
				return failedNode{}, err
			}
		}
		if node.Status() == sim.Exited && node.Exit().Code != 0 {
			return failedNode{name, node.Arguments(), said[name]}, nil
		}
	}
	return failedNode{}, nil
}
