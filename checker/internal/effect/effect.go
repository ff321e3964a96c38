// Package effect decides whether the faults that a user's commands were to inject took effect. A command that succeeds
// may have done nothing, or have hit other machines.
//
// A fault is refuted only by what it makes impossible, whatever the servers do: a write that crosses a cut, or an
// answer of a paused node. So no bug can refute one. An isolated node that acknowledges writes may be half of a split
// brain, and proves nothing until the other side lists them. Faults that muster injects itself are in doubt only
// if it was killed before they ended.
package effect

import (
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/model/run"
)

// Verified returns the run's plan with what the history shows of each fault, in Bit, Evidence, Assumed and Refuted. The
// plan may already be verified.
func Verified(in history.Input) run.Plan {
	plan := in.Plan
	if facts.RecordsEffects(in.Run) {
		return plan
	}
	plan.Strikes = slices.Clone(plan.Strikes)
	if in.Run.Ending().Kind == run.Unfinished {
		assumeUnrecorded(plan.Strikes)
		return plan
	}
	steps := in.Scenario().Plan
	for i := range plan.Strikes {
		s := &plan.Strikes[i]
		commandFailed := !s.Bit && s.Began == 0
		if s.Skipped != "" || !s.Harms() || commandFailed {
			continue
		}
		during := certainlyInForce(in, *s)
		var found finding
		switch {
		case s.Kind.Cuts():
			found = examineCut(in, *s, during)
		case s.Kind.Fault().Stops:
			found = examineStop(in, *s, during)
		}
		isOptional := i < len(steps) && steps[i].Fault.Optional // it may be too short for the polls
		switch {
		case found.refutation != "":
			if s.Bit || s.Kind.Cuts() { // otherwise the polls have already said that the node never stopped
				s.Evidence = found.refutation
			}
			s.Bit = false
			s.Refuted = true
		case found.confirmation != "":
			s.Bit = true
			s.Evidence = found.confirmation
		case !s.Bit: // the polls saw no change; after a cut, that may be a bug of the node
			s.Refuted = s.Kind.Fault().Stops && !isOptional
		default:
			s.Assumed = !s.Kind.Fault().Stops // polls see a stop, and cannot attribute anything else to a fault
		}
	}
	return plan
}

// assumeUnrecorded marks the faults of an unfinished run whose effect it has not recorded as assumed.
func assumeUnrecorded(steps []run.Injection) {
	for i, s := range steps {
		if s.Harms() && s.Skipped == "" && s.Evidence == "" {
			steps[i].Bit = true
			steps[i].Assumed = true
			steps[i].Evidence = "the run has not recorded its effect"
		}
	}
}

// finding says what shows that a fault did not take effect, or that it did. Both may be empty.
type finding struct{ refutation, confirmation string }

// A fault may take effect a little after its commands, as a network policy does. It gets a third of its length, within
// these limits. The lower one covers a busy host, which records a call later than it happened.
const (
	minGrace = time.Second
	maxGrace = 5 * time.Second
)

// certainlyInForce returns the period from shortly after a fault's commands until the first command that undoes it
// begins. It is empty if the run has not recorded that.
func certainlyInForce(in history.Input, s run.Injection) facts.Span {
	until := in.End()
	if s.Until == 0 && in.Run.Interrupted != "" { // muster has undone the fault at an unknown time
		return facts.Span{}
	}
	for _, remedy := range in.Plan.Strikes {
		hits := func(machine string) bool { return slices.Contains(s.Machines, machine) }
		undoes := slices.Contains(remedy.Kind.Undoes(), s.Kind) && remedy.Skipped == "" && remedy.At >= s.At
		isForAnother := remedy.IsSelective && remedy.At != s.Until
		if undoes && !isForAnother && (remedy.Kind == run.KindHeal || slices.ContainsFunc(remedy.Machines, hits)) {
			until = min(until, remedy.Began)
		}
	}
	from := s.Completed
	if from == 0 { // an older build has not recorded how long the commands took
		from = (s.At + until) / 2
	}
	from += min(max((until-from)/3, minGrace), maxGrace)
	if until <= from {
		return facts.Span{}
	}
	return facts.Span{From: from, To: until}
}
