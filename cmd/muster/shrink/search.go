package shrink

import (
	"context"
	"slices"
	"time"

	"muster/internal/runner/system"
	"muster/internal/search/cases"
	"muster/internal/search/diagnose"
	"muster/internal/search/reduce"
	"muster/model/run"
	"muster/scenarios"
)

// budget is the default limit of a search in trace records, and half of the limit with preemption. Unlike a time limit,
// it gives the same result on every computer.
const budget = 1_500_000

// minRuns is how many runs the budget allows, however long they are. A long case would otherwise get few.
const minRuns = 40

type (
	// Case is a scenario as a case.
	Case = cases.Case[cases.Setup]
	// Trial is a case with its run.
	Trial = reduce.Trial[cases.Setup, diagnose.Run]
	// Shrinker reduces a scenario.
	Shrinker = reduce.Shrinker[cases.Setup, diagnose.Run]
)

// Shrinker returns a shrinker without a budget, whose best case is the failure's own.
func (r *Runner) Shrinker() *Shrinker {
	return &Shrinker{Run: r.Try, Key: r.Key, Jobs: r.Jobs, Best: r.trialOf(r.Scenario, r.First)}
}

// Key is the shrinker's Key.
func (r *Runner) Key(c Case) string {
	if c.Load.Bounds != r.Scenario.Bounds && !r.System.Server.Is(system.AnyNode) {
		return "" // the default bounds are what Nacos promises, not this server
	}
	if r.hasManyCauses() && c.Load.Cluster.Nodes != r.Scenario.Cluster.Nodes {
		return ""
	}
	return reduce.ScenarioKey(c)
}

// Try runs a case. The trial fails if the run has the failure's signature and its cause.
func (r *Runner) Try(ctx context.Context, c Case) (Trial, error) {
	s := cases.Scenario(c)
	o, err := r.similar(ctx, s)
	t := r.trialOf(s, o)
	var ofControls uint64
	if t.Fails && err == nil {
		if t.Fails, ofControls, err = r.HasCause(ctx, s, c.Seed, o); !t.Fails {
			t.Result = diagnose.Run{} // it neither passes nor has this failure
		}
	}
	t.Cost = min(o.Records+ofControls, budget/minRuns)
	return t, err
}

func (r *Runner) trialOf(s scenarios.Scenario, o Observation) Trial {
	t := Trial{Case: cases.Of(s, r.Run.Seed), At: firstShown(o.verdict), Result: o.Run}
	t.Fails = o.Outcome == diagnose.Fails
	if !t.Fails || !reduce.Preempts(t.Case) {
		return t
	}
	for _, d := range o.delays {
		if d.Fault > 0 && s.Plan[d.Fault-1].Fault.Kind.Has(run.Preempts) {
			role := scenarios.Clients
			if index := slices.Index(r.Run.Nodes(), d.Machine); index >= 0 {
				role = scenarios.Node(index + 1)
			}
			d.Machine = string(role)
			t.Delays = append(t.Delays, d)
		}
	}
	return t
}

// Start returns where shrinking begins: the first eighth, quarter or half of the failure's scenario if that has the
// cause, or else all of it. It spares the long control runs with which the shrinker would approach that length.
func (r *Runner) Start(ctx context.Context) (Trial, error) {
	whole := r.trialOf(r.Scenario, r.First)
	for share := time.Duration(8); share > 1 && r.hasManyCauses(); share /= 2 {
		end := (r.Scenario.Lasts / share).Truncate(time.Second)
		// An objective's evidence is its worst case, which a milder miss may precede.
		if end <= whole.At && !r.Scenario.HasObjectives() {
			continue
		}
		if beginning, err := r.Try(ctx, whole.Until(end, time.Second)); beginning.Fails || err != nil {
			return beginning, err
		}
	}
	return whole, nil
}
