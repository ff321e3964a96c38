// Package shrink reduces a failing scenario while it fails in the same way: fewer, shorter and milder faults, fewer
// clients, operations and nodes, and a shorter run. It offers the shrinker of muster shrink to other programs.
//
// Like delta debugging, it tries one simplification after another, the largest first, and continues from each that
// still fails. The caller runs and judges them; Forks avoids repeating the beginnings that they share.
package shrink

import (
	"context"
	"time"

	"muster/internal/base/words"
	"muster/internal/harness/cases"
	"muster/internal/harness/reduce"
	"muster/model/run"
	"muster/scenarios"
)

// Suffix ends the name of a reduced scenario.
const Suffix = words.ShrunkSuffix

// Outcome is the result of running a scenario.
type Outcome struct {
	// Fails is true if it failed in the same way as the original.
	Fails bool
	// At is when the failure first showed.
	At time.Duration
}

// Run runs a scenario, always with the same seed, and judges it. An error ends the search.
type Run func(scenarios.Scenario) (Outcome, error)

// Forks runs Settled scenarios that resemble each other, and forks each from a paused run with the same beginning. Set
// its fields NewStage and Seed, call Drive for each scenario, and then Close.
type Forks = reduce.Forks

// Smallest reduces a failing scenario, which must be Settled, given its outcome. It calls found with each smaller one
// that fails. If run returns an error, Smallest returns it with the best scenario so far.
func Smallest(
	failing scenarios.Scenario, outcome Outcome, run Run, found func(scenarios.Scenario),
) (scenarios.Scenario, error) {
	type trial = reduce.Trial[cases.Setup, struct{}]
	s := reduce.Shrinker[cases.Setup, struct{}]{
		Run: func(_ context.Context, c cases.Case[cases.Setup]) (trial, error) {
			outcome, err := run(cases.Scenario(c))
			return trial{Case: c, Fails: outcome.Fails, At: outcome.At}, err
		},
		Key: reduce.ScenarioKey, Adopted: func(t trial) { found(cases.Scenario(t.Case)) },
		Best: trial{Case: cases.Of(failing, 0), At: outcome.At},
	}
	err := reduce.Scenario(context.Background(), &s)
	return cases.Scenario(s.Best.Case), err
}

// Settled returns a run's scenario with the times and victims that its faults really had. They then stay the same when
// other faults are removed. Steps that were skipped or never reached stay too, because they may change the whole run.
func Settled(s scenarios.Scenario, seed uint64, actual run.Plan) scenarios.Scenario {
	return reduce.Settled(s, seed, actual)
}

// WithoutLastFault returns the scenario without its last fault, silence or outage, and a description of that.
// The description is empty if there is none.
func WithoutLastFault(s scenarios.Scenario) (scenarios.Scenario, string) {
	return reduce.WithoutLastFault(s)
}

// CalmEndings returns variants of the scenario with increasingly long final periods in which clients do not write. A
// violation can show at once, but a property may need such a period to hold.
func CalmEndings(s scenarios.Scenario) []scenarios.Scenario { return reduce.CalmEndings(s) }
