package scenarios

import (
	"cmp"
	"fmt"
	"time"

	"muster/checker"
	"muster/internal/base/words"
	"muster/model/run"
)

// longestAwaitedTimer is the longest timer for whose end a run is made longer.
const longestAwaitedTimer = 10 * time.Minute

// Outlasting returns the scenario with a length that outlasts the timers which its faults start, if it has objectives.
// The timers are the clients' lease, and one of the system that takes a time and then has an effect, such as "a node
// removes the clients of a lost peer". If the length must stay, the omission says what may still come.
func (s Scenario) Outlasting(timer time.Duration, effect string) (_ Scenario, omitted []run.Omission) {
	hasFaults := s.Plan.HasFaults() || s.Draw != nil
	if s.Objectives == (checker.Objectives{}) || !hasFaults {
		return s, nil
	}
	if s.Load.Registers(true) && s.lease() > timer {
		timer = s.lease()
		effect = "a lease that was not renewed ends"
	}
	if timer == 0 {
		return s, nil
	}
	observed := s.lastFault() + timer + s.rollCallWait()
	longer := s.until(observed + s.recovery()) // the clients may have to repair what the timer has done
	if s.open.lasts && timer <= longestAwaitedTimer && longer.CheckSize() == nil {
		s = longer
	}
	const why = "%s %s after the last step; to see that, set %s to %v"
	sinceLastStep := func(t time.Duration) string { return words.Bound(max(t-s.lastFault(), 0).Round(time.Second)) }
	o := run.Omission{Kind: run.MayCome, What: fmt.Sprintf("%s, up to %s after a fault", effect, words.Bound(timer))}
	stopsEarly := 0 < s.Load.Stop && s.Load.Stop < observed
	switch {
	case s.Lasts < observed:
		o.Why = fmt.Sprintf(why, "the run ends", sinceLastStep(s.Lasts), "lasts", longer.Lasts.Round(time.Second))
	case stopsEarly && s.objectivesNeedCalls():
		o.Why = fmt.Sprintf(why, "the clients stop", sinceLastStep(s.Load.Stop), "load.stop",
			observed.Round(time.Second))
	default:
		return s, nil
	}
	return s, []run.Omission{o}
}

// objectivesNeedCalls reports whether an objective can be missed only while muster's clients call.
func (s Scenario) objectivesNeedCalls() bool {
	o := s.Objectives
	ofCalls := o.FailedCalls != nil || cmp.Or(o.WriteOutage, o.ReadOutage, o.ChangeDelay) != nil
	return ofCalls && !s.Applications.Any()
}

// until returns the scenario with a length of at least end. Its clients keep calling until then if an objective
// depends on that, unless the file says when they stop.
func (s Scenario) until(end time.Duration) Scenario {
	if s.objectivesNeedCalls() && s.open.stop && s.Load.Stop > 0 {
		s.Load.Stop = max(s.Load.Stop, end)
		end += s.quiet()
	}
	s.Lasts = max(s.Lasts, end)
	return s
}
