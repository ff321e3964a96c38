package conclude

import (
	"cmp"
	"fmt"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/words"
)

// Counter is a Coverage that is being counted.
type Counter struct {
	verdict.Coverage
	exempt map[Exemption]int
}

// Counting returns a counter of a unit, such as "list".
func Counting(unit string) Counter {
	return Counter{verdict.Coverage{Unit: unit}, map[Exemption]int{}}
}

// Exemption is a reason not to judge something. Text follows a count, as in "3 calls with invalid metadata".
type Exemption struct{ Name, Text string }

// AddTo records in a concluded verdict how many of a unit were not judged, unless that is none.
func (e Exemption) AddTo(v verdict.Verdict, count int, unit string) verdict.Verdict {
	if count > 0 {
		v.Exempt = append(v.Exempt, verdict.Exemption{Name: e.Name, Count: count})
		v.Reason += fmt.Sprintf("; not checked: %s %s", words.Counted(count, unit), e.Text)
	}
	return v
}

// Exempt counts one that is not judged, under its own name.
func (c *Counter) Exempt(why Exemption) {
	c.Count(false)
	c.exempt[why]++
}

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
		v.Coverage = c.Coverage
	}
	rest := c.Total
	for _, why := range facts.SortedKeys(c.exempt, func(a, b Exemption) int { return cmp.Compare(a.Name, b.Name) }) {
		v = why.AddTo(v, c.exempt[why], c.Unit)
		rest -= c.exempt[why]
	}
	if c.Judged < rest {
		v.Reason += fmt.Sprintf("; %d of %s checked, the others fell into a change or a fault",
			c.Judged, words.Counted(rest, c.Unit))
	}
	if c.AnyHealth > 0 {
		v.Reason += fmt.Sprintf("; %d of those could be healthy or unhealthy", c.AnyHealth)
	}
	return v
}
