package explore

import (
	"time"

	"muster/checker/verdict"
)

// rollCallMargin is how long after a bound a roll call begins.
const rollCallMargin = time.Second / 10

// callRoll gives a case its roll calls: one during a single long fault, and one after the recovery. Their times do not
// depend on the plan, because the variations of a case must share its load.
func (c *Case) callRoll() {
	if c.Fuzz || c.Allowed != nil || c.Scenario.Applications.Any() {
		return
	}
	s := c.Scenario
	s.Load.RollCalls = nil
	if !c.fallsSilent() { // an expiry would double the length of the run
		s.Expect = s.Expect.Without(verdict.Expiry)
	}
	bounds := s.Bounds.OrDefaults()
	afterLoss := max(bounds.Converge, bounds.Detect, bounds.Elect)
	if c.Single {
		s = s.WithRollCall(c.from()+singleFaultBy+afterLoss+rollCallMargin, c.Until)
	}
	recovered := c.Until + bounds.Converge
	if !c.heals() {
		recovered = c.Until + afterLoss
	}
	if s.Load.Stop <= c.Until { // a write may repair a stale list before it is judged
		recovered += judgedFor
	}
	s = s.WithRollCall(recovered+rollCallMargin, 0)
	c.Scenario.Load = s.Load
	c.Scenario.Lasts = s.Lasts
}
