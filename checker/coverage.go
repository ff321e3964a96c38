package checker

import (
	"fmt"

	"muster/internal/engine/words"
)

// Coverage says how much of a run a verdict has judged.
type Coverage struct {
	// Total counts what would have been judged without faults. Judged is the part that the nodes owed despite them.
	Judged int `json:"judged"`
	Total  int `json:"total"`
	// Unit names what is counted, in the singular: "list".
	Unit string `json:"unit"`
}

// count adds one to the total, and to what is judged if it was owed. It returns owed.
func (c *Coverage) count(owed bool) bool {
	if c.Total++; owed {
		c.Judged++
	}
	return owed
}

// addTo records the coverage in a concluded verdict. The reason mentions it if faults have kept anything from being
// judged.
func (c *Coverage) addTo(v Verdict) Verdict {
	if c.Total > 0 {
		v.Coverage = *c
	}
	if c.Judged < c.Total {
		v.Reason += fmt.Sprintf("; %d of %s judged, the others fell into a failover or a fault",
			c.Judged, words.Counted(c.Total, c.Unit))
	}
	return v
}
