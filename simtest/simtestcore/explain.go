package simtestcore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner/coverage"
	"muster/internal/search/diagnose"
	"muster/model/explanation"
	"muster/model/host"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
)

// Explainer explains the failure of a test.
type Explainer struct {
	Failed Result
	// Execute runs a case, and calls the experiment's methods as it does.
	Execute func(Case, *Experiment, Recording) (Result, Response)
	// Guess ranks the lines of Packages.
	Guess    bool
	Packages coverage.Packages
	// Test is the test's name. Seeds is the command that runs the test with all its seeds.
	Test, Seeds string
	// Out receives each result as soon as it is known. Reduced is the name of the reduced run's folder.
	Out     io.Writer
	Reduced string

	code diagnose.Code
	// probed holds the programs with probes, by their hash.
	probed map[string]sim.Program
	// err is the first failure to add probes.
	err error
}

// Explain returns the explanation, and the reduced execution that it refers to. budget is in CPU time.
func (e *Explainer) Explain(ctx context.Context, budget time.Duration) (*explanation.Explanation, Result, error) {
	e.probed = map[string]sim.Program{}
	// Adding probes is a build, and so outside the budget.
	_, failed := e.observe(e.Failed.Case(), &Experiment{explainer: e})
	if failed.Outcome != diagnose.Fails {
		return nil, Result{}, cmp.Or(e.err, diagnose.ErrNotRepeated)
	}
	options := diagnose.Options{Out: e.Out}
	if e.Guess {
		options.Code = &e.code
	}
	began := host.CPUTime()
	q, err := diagnose.Begin(ctx, e, string(e.Failed.Signature().Property), e.Failed.Case(), failed, options)
	if err == nil {
		err = q.Shrink(budget - (host.CPUTime() - began))
	}
	if err != nil {
		return nil, Result{}, err
	}
	reduced, response := e.Execute(q.Case, nil, Recording{CaptureUntil: Never})
	if reduced.TraceHash != e.Failed.TraceHash {
		q.Reduced = e.Reduced
	}
	if err := q.Examine(); err != nil {
		return nil, Result{}, err
	}
	q.Lead(diagnose.Writes(response.Capture), run.Run{Machines: reduced.Machines}.Nodes())
	q.TraceHash = trace.FormatHash(e.Failed.TraceHash)
	q.CPU = host.CPUTime() - began
	q.Printer.End(q.Explanation)
	return &q.Explanation, reduced, nil
}

// ExplanationLog returns the file to which a test prints while it explains a run for a command, whose Request has the
// folder out. go test would hold back the test's own output.
func ExplanationLog(out run.Folder) string { return string(out) + ".txt" }

// Shrink implements diagnose.Subject.
func (e *Explainer) Shrink(ctx context.Context, observe func(diagnose.Run) bool) (Case, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	shrunk := Shrink(ctx, e.Failed, func(c Case) Result {
		result, r := e.observe(c, &Experiment{explainer: e})
		if !observe(r) || e.err != nil {
			stop()
		}
		return result
	})
	return shrunk.Case(), e.err
}

// Run implements diagnose.Subject. A test's goroutines cannot be forked, so it repeats the run up to the time.
func (e *Explainer) Run(_ context.Context, c Case, at time.Duration, seed uint64) (diagnose.Run, error) {
	_, r := e.observe(c, &Experiment{explainer: e, reseeds: seed != c.Seed, at: at, seed: seed})
	return r, e.err
}

// Controls implements diagnose.Subject. A test's load has no faults.
func (*Explainer) Controls(Case) []diagnose.Control[Loads] { return nil }

// Checks implements diagnose.Subject.
func (e *Explainer) Checks(Case) []diagnose.Check {
	return []diagnose.Check{{
		Case:    "the test",
		Command: func(seeds int) string { return fmt.Sprintf("%s -muster.seeds=%d", e.Seeds, seeds) },
		Run: func(ctx context.Context, seed uint64) (diagnose.Run, error) {
			return e.Run(ctx, Case{Seed: seed}, 0, seed)
		},
	}}
}

// observe executes a case, and compares the result with the failure.
func (e *Explainer) observe(c Case, x *Experiment) (result Result, r diagnose.Run) {
	result, _ = e.Execute(c, x, Recording{})
	failures := result.Failures()
	same := func(v verdict.Verdict) bool { return signature.Of(v) == e.Failed.Signature() }
	switch i := slices.IndexFunc(failures, same); {
	case !result.Closed || i < 0 && (result.Skipped || result.Failed()):
		return result, r
	case i < 0:
		r = diagnose.NewRun(result.input(e.Test, ""), diagnose.Passes, verdict.Verdict{})
	default:
		r = diagnose.NewRun(result.input(e.Test, ""), diagnose.Fails, failures[i])
	}
	r.Steps = e.code.Steps(x.world, result.Lines)
	return result, r
}

// Experiment is an execution for an Explainer. Begin and Advance do nothing if it is nil.
type Experiment struct {
	explainer *Explainer
	world     *sim.World
	// reseeds is set while the world has yet to get seed, at the time at.
	reseeds bool
	at      time.Duration
	seed    uint64
}

// Begin takes the execution's new world.
func (x *Experiment) Begin(world *sim.World) {
	if x != nil {
		x.world = world
	}
}

// Advance must be called before the world runs the events of a time.
func (x *Experiment) Advance(now time.Duration) {
	if x != nil && x.reseeds && now >= x.at {
		x.reseeds = false
		x.world.Reseed(x.seed)
	}
}

// Probe returns the program to boot in place of p.
func (x *Experiment) Probe(ctx context.Context, p sim.Program) sim.Program {
	e := x.explainer
	if !e.Guess {
		return p
	}
	if _, known := e.probed[p.SHA256]; !known {
		probed, err := e.Packages.Probe(ctx, p)
		if err != nil {
			probed = p
		}
		e.probed[p.SHA256], e.err = probed.WithSteps(), cmp.Or(e.err, err, e.code.Add(ctx, probed))
	}
	return e.probed[p.SHA256]
}
