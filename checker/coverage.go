package checker

import (
	"fmt"

	"muster/internal/base/words"
)

// Coverage says how much of a run a verdict has judged.
type Coverage struct {
	// Total counts the checks that concern the property. Judged is the part in which the nodes owed something.
	Judged int `json:"judged"`
	Total  int `json:"total"`
	// Unconstrained is the rest of Total. Older builds wrote none.
	Unconstrained int `json:"unconstrained,omitempty"`
	// Excused and Wrong are parts of Judged, whose other checks are right. Only the properties that compare lists with
	// the allowed states count them: NoLoss, NoGhost, Kept, Spread, Expiry, AsWritten and MonotonicReads.
	Excused int `json:"excused,omitempty"`
	Wrong   int `json:"wrong,omitempty"`
	// AnyHealth is the part of Judged in which an instance had to be listed but could be unhealthy, although its client
	// had just sent a heartbeat. Only NoLoss, Kept, Expiry and AsWritten judge health. Older builds wrote none.
	AnyHealth int `json:"any_health,omitempty"`
	// Unit names what is counted, in the singular: "list".
	Unit string `json:"unit"`
}

// counter is a Coverage that is being counted.
type counter Coverage

// count adds one to the total, and to what is judged if it was owed. It returns owed.
func (c *counter) count(owed bool) bool {
	c.Total++
	if owed {
		c.Judged++
	} else {
		c.Unconstrained++
	}
	return owed
}

// addTo records the coverage in a concluded verdict. The reason mentions it if faults have kept anything from being
// judged.
func (c *counter) addTo(v Verdict) Verdict {
	if c.Total > 0 {
		v.Coverage = Coverage(*c)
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
