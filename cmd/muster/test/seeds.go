package test

import (
	"context"
	"maps"
	"slices"

	"muster/model/pool"
	"muster/sim/machine"
)

// Plan says which tests run, and how often.
type Plan struct {
	Selection
	// Seeds consecutive seeds are used, from Seed on. Jobs runs may overlap.
	Seed        uint64
	Seeds, Jobs int
	// Delays apply to every run.
	Delays Delays
	// FailFast starts no test after a failure.
	FailFast bool
	// Running is called when a top-level test starts or resumes. Failing is called as soon as one fails, unless it has
	// asked for what machines lack. Both may be nil, and must be safe for concurrent use.
	Running func(name string, seed uint64)
	Failing func(t *Test, seed uint64)
}

// Outcome is the result of a top-level test under all seeds.
type Outcome struct {
	// Test is its first failing execution, or else its first. Seed and Selection repeat that.
	*Test
	Seed      uint64
	Selection Selection
	// Failed of the Ran seeds failed the test.
	Failed, Ran int
	// Needs, if not empty, is what machines lack for the test. Its status is then Skip.
	Needs string

	// same counts the seeds that failed like Test.
	same int
}

// NeedsAllSeeds reports whether the failure would count as a skip if its seed ran alone. It came after a request for
// what machines lack, and only the other seeds show that this is not its cause.
func (o *Outcome) NeedsAllSeeds() bool { return o.Status == Fail && o.needs() != "" }

// Results are the outcomes of a package.
type Results struct {
	Tests []*Outcome
	// Main is the outcome of what ran outside the tests, such as TestMain. It has a status only if that failed,
	// or ran no tests on purpose.
	Main Outcome
	// Unreached holds the plan's delays that occurred in no run.
	Unreached Delays
}

// Failed reports whether the package fails.
func (r *Results) Failed() bool {
	return r.Main.Failed > 0 && r.Main.Needs == "" ||
		slices.ContainsFunc(r.Tests, func(o *Outcome) bool { return o.Status == Fail })
}

// Only returns the part of a selection that has one of the tests.
func (r *Results) Only(s Selection, test *Outcome) Selection {
	var names []string
	for _, o := range r.Tests {
		names = append(names, o.Name)
	}
	return s.only(test.Name, names)
}

// process is an execution with the tests that it was asked for.
type process struct {
	*execution
	selection Selection
}

// Run runs the selected tests once for each seed, together in one process, as go test does. After an interrupt,
// it returns the results so far, with the error.
func (b *Binary) Run(ctx context.Context, plan Plan) (*Results, error) {
	type pass struct {
		seed      uint64
		processes []process
		err       error
	}
	seeds := func(yield func(uint64) bool) {
		for i := 0; i < plan.Seeds && ctx.Err() == nil && yield(plan.Seed+uint64(i)); i++ {
		}
	}
	r := &Results{Unreached: slices.Clone(plan.Delays)}
	for p := range pool.Ordered(ctx, plan.Jobs, 1, seeds, func(ctx context.Context, seed uint64) pass {
		processes, err := b.runAll(ctx, plan, seed)
		return pass{seed, processes, err}
	}) {
		if p.err != nil && ctx.Err() == nil {
			return nil, p.err
		}
		if len(p.processes) == 0 {
			continue
		}
		r.add(p.seed, p.processes)
		if plan.FailFast && r.Failed() {
			break
		}
	}
	if len(r.Tests) == 0 && r.Main.Ran > 0 {
		r.Main.excuse(r.Main.Test)
	}
	for _, o := range r.Tests {
		err := b.isolate(ctx, o, r.Only(plan.Selection, o), plan.Delays)
		if ctx.Err() != nil {
			o.excuse(o.Test)
		} else if err != nil {
			return nil, err
		}
	}
	if err := ctx.Err(); err != nil {
		return r, err
	}
	if plan.FailFast && !r.Failed() && slices.ContainsFunc(r.Tests, func(o *Outcome) bool { return o.Needs != "" }) {
		plan.FailFast = false // a test that is only skipped has stopped the others
		return b.with("-test.failfast=false").Run(ctx, plan)
	}
	return r, nil
}

// with returns the binary with another flag.
func (b Binary) with(flag string) *Binary {
	b.Flags = append(slices.Clip(b.Flags), flag)
	return &b
}

// runAll runs the selected tests with one seed. If a test ends its process, the remaining tests get a new one.
func (b *Binary) runAll(ctx context.Context, plan Plan, seed uint64) (all []process, _ error) {
	observed := *b
	observed.observe = func(t *Test) { plan.observe(t, seed) }
	for ended := []string(nil); ; {
		rest, before := plan.without(ended), len(ended)
		c := Case{Seed: seed, Load: plan.Delays}
		e, err := observed.execute(ctx, rest, c, 0)
		if err == nil && len(e.blamed) > 1 {
			err = b.dropBystanders(ctx, e, rest, c)
		}
		if e != nil {
			all = append(all, process{e, rest})
		}
		if err != nil {
			return all, err
		}
		for _, t := range e.tests {
			if !slices.Contains(ended, t.Name) {
				ended = append(ended, t.Name)
			}
		}
		if len(ended) == before || plan.FailFast || e.complete {
			return all, nil
		}
	}
}

func (p Plan) observe(t *Test, seed uint64) {
	switch {
	case t.Status == "" && p.Running != nil:
		p.Running(t.Name, seed)
	case t.Status == Fail && t.needs() == "" && p.Failing != nil:
		p.Failing(t, seed)
	}
}

// dropBystanders runs each blamed test alone. If some end their process in the same way, it drops the others that had
// no error of their own, so that they run again.
func (b *Binary) dropBystanders(ctx context.Context, e *execution, s Selection, c Case) error {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(e.byName)) {
		if e.byName[name].parent == nil {
			names = append(names, name)
		}
	}
	var culprits []*Test
	for _, t := range e.blamed {
		alone, err := b.execute(ctx, s.only(t.Name, names), c, 0)
		if err != nil {
			return err
		}
		if alone.ending == e.ending && slices.Contains(alone.blamed, alone.result(t.Name)) {
			culprits = append(culprits, t)
		}
	}
	e.tests = slices.DeleteFunc(e.tests, func(t *Test) bool {
		return len(culprits) > 0 && slices.Contains(e.blameless, t) && !slices.Contains(culprits, t)
	})
	return nil
}

// add counts the processes of one seed.
func (r *Results) add(seed uint64, processes []process) {
	main := processes[max(0, slices.IndexFunc(processes, func(p process) bool { return p.main.Status == Fail }))]
	r.Main.add(&main.main, seed, main)
	for _, p := range processes {
		for _, t := range p.tests {
			if t != p.result(t.Name) {
				continue // a repetition of -count
			}
			at := slices.IndexFunc(r.Tests, func(o *Outcome) bool { return o.Name == t.Name })
			if at < 0 {
				at, r.Tests = len(r.Tests), append(r.Tests, &Outcome{})
			}
			r.Tests[at].add(t, seed, p)
		}
		r.Unreached = slices.DeleteFunc(r.Unreached, p.reached)
	}
}

// reached reports whether the run made the visit of a delay.
func (e *execution) reached(d machine.VisitDelay) bool {
	return slices.ContainsFunc(e.sites, func(s machine.SiteVisits) bool {
		return s.Visits >= d.Visit && s.Matches(d.Site)
	})
}

func (o *Outcome) add(t *Test, seed uint64, p process) {
	if o.Test == nil || t.Status == Fail && o.Failed == 0 {
		o.Test, o.Seed, o.Selection = t, seed, p.selection
	}
	o.Ran++
	if t.Status == Fail {
		o.Failed++
		if t.kind() == o.kind() {
			o.same++
		}
	}
}

// isolate runs a failed test alone. That gives a shorter command if it fails in the same way. It also shows what the
// test itself asks of the machine, which parallel tests and cached results hide.
func (b *Binary) isolate(ctx context.Context, o *Outcome, alone Selection, delays Delays) error {
	if o.Status != Fail || ctx.Err() != nil {
		return nil
	}
	e, err := b.execute(ctx, alone, Case{Seed: o.Seed, Load: delays}, 0)
	if err != nil || e.result(o.Name) == nil {
		return err
	}
	t := e.result(o.Name)
	if t.kind() == o.kind() {
		o.Test, o.Selection = t, alone
	}
	if e.missed && t.Status == Fail && t.needs() == "" { // parallel subtests may have taken each other's requests
		serial := b.with("-test.parallel=1")
		if e, err = serial.execute(ctx, alone, Case{Seed: o.Seed, Load: delays}, 0); err != nil {
			return err
		}
		t = e.result(o.Name)
	}
	o.excuse(t)
	return nil
}

// excuse skips a test that fails in one way with every seed, if an execution shows that machines lack something.
func (o *Outcome) excuse(t *Test) {
	if t != nil && o.same == o.Ran && t.kind() == o.kind() && t.needs() != "" {
		o.Test, o.Needs = t, t.needs()
		o.replaceStatus(Fail, Skip)
	}
}
