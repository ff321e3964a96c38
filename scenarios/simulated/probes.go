package simulated

import (
	"context"

	"muster/internal/inspect/coverage"
	"muster/sim"
)

// Probed returns a copy whose node has coverage probes in the packages with these import paths, or in its own module if
// none is given. It makes the same runs. A node that has probes already keeps them.
func (p *Programs) Probed(ctx context.Context, packages ...string) (*Programs, error) {
	node, err := coverage.Packages(packages).Probe(ctx, p.registry)
	if err != nil {
		return nil, err
	}
	probed := p.Clone()
	probed.registry = node
	return probed, nil
}

// Node returns the program that the nodes run.
func (p *Programs) Node() sim.Program { return p.registry }

// Probes returns the probes of the nodes' program, or nil if it has none.
func (s *Stage) Probes() *sim.Probes { return s.programs.registry.Probes() }

// Hits returns the probes of the nodes' program that the run has reached. It also works after Finish.
func (s *Stage) Hits() []sim.Hit {
	if s.world == nil {
		return nil
	}
	return s.world.Hits(s.programs.registry)
}

// WithSteps returns a copy whose node, which must have probes, records its steps; see [sim.World.Steps].
func (p *Programs) WithSteps() *Programs {
	stepped := p.Clone()
	stepped.registry = p.registry.WithSteps()
	return stepped
}
