package simulated

import (
	"context"

	"muster/model/run"
	"muster/sim"
)

// WithPrints returns a copy with the prints of printer. The name of a file stands for one of an application, or else of
// the node, of the node after an upgrade, or of the clients.
func (p *Programs) WithPrints(ctx context.Context, printer *sim.Printer) (_ *Programs, err error) {
	printing := p.Clone()
	add := func(program *sim.Program) {
		if err == nil {
			*program, err = printer.Add(ctx, *program)
		}
	}
	for i := range printing.applications {
		add(&printing.applications[i].program)
	}
	add(&printing.registry)
	printing.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) {
		program, built, err := p.next.get(ctx)
		if err == nil {
			program, err = printer.Add(ctx, program)
		}
		return program, built, err
	}
	if err == nil && p.next.name != "" { // it may have files of its own
		_, _, err = printing.next.get(ctx)
	}
	if add(&printing.workload); err != nil {
		return nil, err
	}
	return printing, printer.CheckFound()
}
