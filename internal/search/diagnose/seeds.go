package diagnose

import (
	"context"

	"muster/model/explanation"
)

// Check is a way to check a fix.
type Check struct {
	// Case names what is run.
	Case string
	Run  func(ctx context.Context, seed uint64) (Run, error)
	// Command, if not nil, returns the command line for a number of seeds.
	Command func(seeds int) string
}

// countSeeds measures how often new seeds fail. It takes the first check that fails often enough, or else the best.
func (q *inquiry[L]) countSeeds() {
	const maxSeeds, enoughFailures = 16, 4
	for _, check := range q.subject.Checks(q.Case) {
		var failed explanation.Share
		seeded := func(_ int, seed uint64) experiment {
			return func(ctx context.Context) (Run, error) { return check.Run(ctx, seed) }
		}
		for _, r := range q.eachSeed(maxSeeds, seeded) {
			failed.Add(r.Outcome == Fails)
			if failed.Count >= enoughFailures {
				break
			}
		}
		seeds := cleanSeeds(failed)
		better := failed.Count > 0 && (q.Check.Failed.Count == 0 || seeds < q.Check.Seeds)
		if better || q.Check.Seeds == 0 && failed.Of > 0 {
			q.Check = explanation.Check{Case: check.Case, Failed: failed, Seeds: seeds}
			if check.Command != nil {
				q.Check.Command = check.Command(seeds)
			}
		}
		if failed.Count >= enoughFailures/2 {
			return
		}
	}
}

// cleanSeeds returns the number of seeds that a build with the bug passes in a row with a chance of at most 1 %. The
// rate of failures is only estimated, so each seed passes with the chance that Laplace's rule of succession gives it.
func cleanSeeds(failed explanation.Share) (seeds int) {
	for chance := 1.0; chance > 0.01; seeds++ {
		chance *= float64(failed.Of-failed.Count+seeds+1) / float64(failed.Of+seeds+2)
	}
	return seeds
}
