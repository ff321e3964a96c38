package diagnose

import (
	"context"
	"iter"

	"muster/model/explanation"
)

// Check is a way to check a fix.
type Check struct {
	// Case names what is run.
	Case string
	Run  func(ctx context.Context, seed uint64) (Run, error)
	// Command returns the command line for a number of seeds, or "".
	Command func(seeds int) string
}

func (q *Inquiry[L]) countSeeds() {
	q.Check = CountSeeds(q.subject.Checks(q.Case), func(check Check, count int) iter.Seq2[int, Run] {
		return q.eachSeed(count, func(_ int, seed uint64) experiment {
			return func(ctx context.Context) (Run, error) { return check.Run(ctx, seed) }
		})
	})
}

// CountSeeds measures how often new seeds fail, and returns how many must pass to confirm a fix. It takes the first
// check that fails often enough, or else the best. runs makes up to count runs of a check, each with a new seed.
func CountSeeds(checks []Check, runs func(check Check, count int) iter.Seq2[int, Run]) (best explanation.Check) {
	const maxSeeds, enoughFailures = 16, 4
	for _, check := range checks {
		var failed explanation.Share
		for _, r := range runs(check, maxSeeds) {
			failed.Add(r.Outcome == Fails)
			if failed.Count >= enoughFailures {
				break
			}
		}
		seeds := cleanSeeds(failed)
		needsFewer := best.Failed.Count == 0 || seeds < best.Seeds
		isBetter := failed.Count > 0 && needsFewer
		isFirst := best.Seeds == 0 && failed.Of > 0
		if isBetter || isFirst {
			best = explanation.Check{Case: check.Case, Failed: failed, Seeds: seeds, Command: check.Command(seeds)}
		}
		if failed.Count >= enoughFailures/2 {
			break
		}
	}
	return best
}

// cleanSeeds returns the number of seeds that a build with the bug passes in a row with a chance of at most 1 %. The
// rate of failures is only estimated, so each seed passes with the chance that Laplace's rule of succession gives it.
func cleanSeeds(failed explanation.Share) (seeds int) {
	for chance := 1.0; chance > 0.01; seeds++ {
		chance *= float64(failed.Of-failed.Count+seeds+1) / float64(failed.Of+seeds+2)
	}
	return seeds
}
