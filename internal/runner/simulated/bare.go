package simulated

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"muster/internal/runner/execution"
	"muster/scenarios"
	"muster/sim"
)

// SpeaksNacos reports whether the nodes serve the API of Nacos.
func (p *Programs) SpeaksNacos() bool { return p.nodes().system.Can.SpeakNacos }

// BootNodes returns a world with a cluster's nodes and no workload, after it has run for age. It also returns the
// addresses at which the nodes serve clients. Nothing is recorded. The caller must close the world.
func (p *Programs) BootNodes(
	ctx context.Context, cluster scenarios.Cluster, seed uint64, age time.Duration,
) (_ *sim.World, addresses []netip.AddrPort, err error) {
	s := New(p, Options{})
	if s.world, err = sim.New(sim.Options{Seed: seed}); err != nil {
		return nil, nil, err
	}
	nodes, err := s.bootNodes(execution.Deployment{Seed: seed, Cluster: cluster})
	if err == nil {
		err = s.Advance(ctx, age)
	}
	if err != nil {
		return nil, nil, errors.Join(err, s.Close())
	}
	for _, node := range nodes {
		addresses = append(addresses, netip.MustParseAddrPort(node.Address))
	}
	return s.world, addresses, nil
}
