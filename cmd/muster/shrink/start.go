package shrink

import (
	"context"
	"time"

	"muster/internal/search/cases"
	"muster/scenarios"
)

// Start returns where shrinking begins: the first eighth, quarter or half of the failure's scenario if that has the
// cause, or else all of it. It spares the long control runs with which the shrinker would approach that length.
func (c Cause) Start(ctx context.Context) (scenarios.Scenario, error) {
	whole := c.failure.Scenario
	if c.first == nil {
		return whole, nil
	}
	for share := time.Duration(8); share > 1; share /= 2 {
		end := (whole.Lasts / share).Truncate(time.Second)
		// An objective's evidence is its worst case, which a milder miss may precede.
		if end <= firstShown(c.first.verdict) && !c.failure.isOfObjective() {
			continue
		}
		beginning := cases.Scenario(cases.Of(whole, c.failure.Run.Seed).Until(end, time.Second))
		if hasCause, err := c.KeptBy(ctx, beginning); hasCause || err != nil {
			return beginning, err
		}
	}
	return whole, nil
}
