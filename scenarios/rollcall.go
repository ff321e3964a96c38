package scenarios

import (
	"fmt"
	"math"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// A pass must rest on calls that succeeded. So a roll call follows each bound, if the next step leaves time for one:
//
//	fault        |==========================|
//	             |<- bound ->| roll call    |<- bound ->| roll call
//	load    ##########.......................#####.................
//	                  lull                        lull

// rollCallMargin lets a step take effect, and subscribers subscribe.
const rollCallMargin = time.Second

// maxPeriods limits the roll calls and the lulls of a long plan. They are on the clients' command line.
const maxPeriods = 200

// longestAwaitedLease is the longest lease for whose end a roll call lengthens a run.
const longestAwaitedLease = 5 * time.Minute

// WithRollCall returns the scenario with a further roll call between two times, unless they are too close. It has a
// push, an expiry and a probe if the scenario expects verdicts on those, and there is time. An until of 0 stands for
// the end of the run, which then moves as far as the roll call needs.
func (s Scenario) WithRollCall(from, until time.Duration) Scenario {
	s.addRollCall(from, until, s.expects)
	return s
}

// WithoutRollCalls returns the scenario without its roll calls and lulls, and without the expectations that only its
// roll calls could decide. Use it before you give a scenario of the catalog a short length or another load.
func (s Scenario) WithoutRollCalls() Scenario {
	before := s.decidable()
	s.Load.RollCalls = nil
	s.Load.Lulls = nil
	s.open.rollCalls = false
	s.open.lulls = false
	after := s.decidable()
	for _, property := range before {
		if !slices.Contains(after, property) {
			s.Expect = s.Expect.Without(property)
		}
	}
	return s
}

func (s Scenario) expects(property verdict.Property) bool {
	_, expected := s.Expect[property]
	return expected
}

// addRollCall is WithRollCall for the properties that judged accepts.
func (s *Scenario) addRollCall(from, until time.Duration, judged func(verdict.Property) bool) {
	call := model.RollCall{From: from, Wait: s.rollCallWait()}
	if until == 0 {
		// Deregistrations that hang violate a bound only once several have timed out.
		hung := call.Wait + s.Bounds.OrDefaults().Sync + 2*(s.Load.Timeout+rollCallMargin)
		s.Lasts = max(s.Lasts, from+hung, from+s.rollCallLength(s.awaitsExpiry(judged)))
		until = s.Lasts
	}
	if until < s.Lasts {
		call.For = until - from
	}
	if s.Load.Registers(true) && s.Load.ObserveInterval > 0 {
		call.Push = judged(verdict.Pushed)
		call.Expiry = judged(verdict.Expiry) && from+s.rollCallLength(true) <= until
	}
	if s.Load.ObserveInterval > 0 {
		call.Change = true
		call.Update = true
		call.SeveralServices = s.Load.Registers(true)
		call.Probe = judged(verdict.Probed) && from+s.probeLength() <= until && s.canProbe(from)
	}
	if from+s.rollCallLength(false) <= until {
		s.Load.RollCalls = append(slices.Clip(s.Load.RollCalls), call)
	}
}

// awaitsExpiry reports whether a roll call gets the time for an expiry.
func (s Scenario) awaitsExpiry(judged func(verdict.Property) bool) bool {
	return judged(verdict.Expiry) && s.Load.Registers(true) && s.lease() <= longestAwaitedLease
}

// fillRollCalls gives the scenario a roll call after each step that leaves time for one. It keeps a stop and a length
// that the file has set.
func (s *Scenario) fillRollCalls(judged func(verdict.Property) bool) {
	s.Load.RollCalls = nil
	add := func(from, until time.Duration) {
		stopsBefore := !s.open.stop && s.Load.Stop > 0 && s.Load.Stop < from
		if !stopsBefore {
			s.addRollCall(from, until, judged)
		}
	}
	for i := 1; i < len(s.Plan) && len(s.Load.RollCalls) < maxPeriods; i++ {
		// The first test spares a plan of thousands of steps the second, which reads the whole plan.
		hasGap := s.Plan[i].At-s.Plan[i-1].At > s.recovery()
		if hasGap && s.Plan[:i].HasFaults() {
			add(s.rollCallAfter(s.Plan[i-1].end(), s.recovery()), s.Plan[i].At)
		}
	}
	if s.open.lasts {
		add(max(s.lastRollCall(), s.afterQuiet()), 0)
	} else if s.Lasts > 0 {
		add(s.lastRollCall(), s.Lasts)
	}
}

// briefFault says so if the plan takes nodes away, but never for long enough to show that the others take over.
func (s Scenario) briefFault() (why string) {
	if slices.ContainsFunc(s.Load.RollCalls, func(c model.RollCall) bool { return c.For > 0 }) || s.outlook().lost {
		return ""
	}
	undoneAt := s.undoTimes()
	for i, step := range s.Plan {
		lost, _ := s.Cluster.byNodes(step.Fault).loses(s.Cluster.Nodes, s.Bounds.OrDefaults().Sync)
		if lost == 0 || 2*lost >= s.Cluster.Nodes {
			continue
		}
		needed := s.rollCallAfter(step.end(), s.recovery()) + s.rollCallLength(false) - step.At
		if until, _ := undoneAt(i); until-step.At < needed {
			return fmt.Sprintf("that needs a fault of %.0f s", math.Ceil(needed.Seconds()))
		}
	}
	return ""
}

// lastRollCall returns when the roll call after the last step begins.
func (s Scenario) lastRollCall() time.Duration {
	bounds := s.Bounds.OrDefaults()
	switch {
	case s.Draw != nil:
		return s.rollCallAfter(s.lastFault(), bounds.Converge)
	case !s.Plan.HasFaults():
		return s.rollCallAfter(s.lastFault(), bounds.Sync)
	case s.Plan[len(s.Plan)-1].Fault.Kind.Ends() && !s.mayLoseNode():
		return s.rollCallAfter(s.lastFault(), bounds.Converge)
	}
	return s.rollCallAfter(s.lastFault(), s.recovery())
}

// mayLoseNode reports whether some node may be missing in the end, so that the others have to notice that.
func (s Scenario) mayLoseNode() bool {
	return s.outlook().lost || slices.ContainsFunc(s.Plan.Kinds(), run.Kind.MayCauseExit)
}

// rollCallAfter returns when a bound has passed since a change.
func (s Scenario) rollCallAfter(change, bound time.Duration) time.Duration {
	return max(max(change, s.Load.WarmUp)+s.slowed(bound), s.Bounds.Start) + rollCallMargin
}

// heldUntil returns until when the fault of a step must last, for its bound to pass and a roll call to follow.
func (s Scenario) heldUntil(step Step) time.Duration {
	return s.rollCallAfter(step.end(), s.recovery()) + s.rollCallLength(s.awaitsExpiry(s.expects))
}

// rollCallWait returns the time in which a write must reach all nodes and subscribers, and is then observed.
func (s Scenario) rollCallWait() time.Duration {
	bounds := s.Bounds.OrDefaults()
	return s.slowed(max(bounds.Sync, bounds.Push)) + s.rarestObservations()
}

// rollCallLength returns how long a roll call takes, until its last effect has been observed twice.
func (s Scenario) rollCallLength(expiry bool) time.Duration {
	length := rollCallMargin + 2*s.rollCallWait() + s.rarestObservations()
	if expiry {
		return max(length, s.slowed(s.lease())+2*s.rarestObservations())
	}
	return length
}

// withPartsOf removes the optional parts from the roll calls that none of some others has. A file that was written
// without them keeps its run.
func (s Scenario) withPartsOf(others []model.RollCall) Scenario {
	var used model.RollCall
	for _, call := range others {
		used.Change = used.Change || call.Change
		used.Update = used.Update || call.Update
		used.SeveralServices = used.SeveralServices || call.SeveralServices
		used.Probe = used.Probe || call.Probe
	}
	s.Load.RollCalls = slices.Clone(s.Load.RollCalls)
	for i := range s.Load.RollCalls {
		call := &s.Load.RollCalls[i]
		call.Change = call.Change && used.Change
		call.Update = call.Update && used.Update
		call.SeveralServices = call.SeveralServices && used.SeveralServices
	}
	if !used.Probe {
		return s.WithoutRollCallProbes()
	}
	return s
}

// rarestObservations returns the observers' interval during a lull.
func (s Scenario) rarestObservations() time.Duration {
	return model.Load{ObserveInterval: s.Load.ObserveInterval, Lulls: []model.Lull{{}}}.ObserveIntervalAt(0)
}

// slowed returns a bound with what the checkers add for zones, slow links and drifting clocks.
func (s Scenario) slowed(bound time.Duration) time.Duration {
	var drift float64
	for _, step := range s.Plan {
		if f := step.Fault; facts.LeavesRunning(run.Injection{Kind: f.Kind, Drift: f.Drift}) {
			drift = max(drift, math.Abs(f.Drift)/1e6)
		}
	}
	bound += s.travel() + 2*facts.WriteTrips*s.Plan.longestLinkDelay()
	return time.Duration(float64(bound) / (1 - drift)).Round(time.Millisecond)
}

// hasRollCall reports whether a roll call has a push, and whether one has an expiry.
func (s Scenario) hasRollCall() (push, expiry bool) {
	for _, call := range s.Load.RollCalls {
		if call.From < s.Lasts {
			push = push || call.Push
			expiry = expiry || call.Expiry
		}
	}
	return push, expiry
}
