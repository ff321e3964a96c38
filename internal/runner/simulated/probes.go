package simulated

import (
	"context"
	"slices"

	"muster/internal/runner/coverage"
	"muster/sim"
)

// Examining returns a copy whose [Programs.Examined] is the application with a package. If there is none, it is the
// node.
func (p *Programs) Examining(pack string) *Programs {
	other := p.Clone()
	other.examining = pack
	return other
}

// Examined returns the program whose code is examined: the node, unless [Programs.Examining] has chosen another.
func (p *Programs) Examined() sim.Program { return *p.examined() }

func (p *Programs) examined() *sim.Program {
	if at := slices.IndexFunc(p.applications, func(a application) bool { return a.pack == p.examining }); at >= 0 {
		return &p.applications[at].program
	}
	return &p.registry
}

// ChangedApplication returns the package of the first application that differs from that of a base, or "".
func (p *Programs) ChangedApplication(base *Programs) string {
	for _, a := range p.applications {
		if base.Examining(a.pack).Examined().SHA256 != a.program.SHA256 {
			return a.pack
		}
	}
	return ""
}

// Probed returns a copy whose examined program has coverage probes in the packages with these import paths, or in its
// own module if none is given. It makes the same runs. A program that has probes already keeps them.
func (p *Programs) Probed(ctx context.Context, packages ...string) (*Programs, error) {
	program, err := coverage.Packages(packages).Probe(ctx, p.Examined())
	if err != nil {
		return nil, err
	}
	probed := p.Clone()
	*probed.examined() = program
	return probed, nil
}

// Node returns the program that the nodes run.
func (p *Programs) Node() sim.Program { return p.registry }

// Probes returns the probes of the examined program, or nil if it has none.
func (s *Stage) Probes() *sim.Probes { return s.programs.Examined().Probes() }

// Hits returns the probes of the examined program that the run has reached. It also works after Finish.
func (s *Stage) Hits() []sim.Hit {
	if s.world == nil {
		return nil
	}
	return s.world.Hits(s.programs.Examined())
}

// WithSteps returns a copy whose examined program, which must have probes, records its steps; see [sim.World.Steps].
func (p *Programs) WithSteps() *Programs {
	stepped := p.Clone()
	*stepped.examined() = p.Examined().WithSteps()
	return stepped
}
