package conclude

import (
	"fmt"

	"muster/internal/base/verdict"
	"muster/internal/base/words"
)

// Counter is a Coverage that is being counted.
type Counter verdict.Coverage

// Count adds one to the total, and to what is judged if it was owed. It returns owed.
func (c *Counter) Count(owed bool) bool {
	c.Total++
	if owed {
		c.Judged++
	} else {
		c.Unconstrained++
	}
	return owed
}

// AddTo records the coverage in a concluded verdict. The reason mentions it if faults have kept anything from being
// judged.
func (c *Counter) AddTo(v verdict.Verdict) verdict.Verdict {
	if c.Total > 0 {
		v.Coverage = verdict.Coverage(*c)
	}
	if c.Judged < c.Total {
		v.Reason += fmt.Sprintf("; %d of %s judged, the others fell into a change or a fault",
			c.Judged, words.Counted(c.Total, c.Unit))
	}
	if c.AnyHealth > 0 {
		v.Reason += fmt.Sprintf("; %d of the judged allowed either health", c.AnyHealth)
	}
	return v
}
