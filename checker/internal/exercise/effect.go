package exercise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
	"muster/model/words"
)

// This file decides whether the faults that a user's commands were to inject took effect, and for how long. A
// command that succeeds may have done nothing or have hit other machines, and a supervisor may undo it.
//
// A fault is refuted or ended only by what it makes impossible, whatever the servers do: a write that crosses a cut, or
// an answer of a paused node. So no bug can refute one. An isolated node that acknowledges writes may be half of a
// split brain, and proves nothing until the other side lists them. Faults that muster injects itself are in doubt only
// if it was killed before they ended.

// Verified returns the run's plan as the history shows it: each fault has its [run.Effect], and ends when that did. The
// plan may already be verified.
func Verified(in history.Input) run.Plan {
	plan := in.Plan
	if facts.RecordsEffects(in.Run) || plan.IsVerified {
		return plan
	}
	plan.IsVerified = true
	plan.Injections = slices.Clone(plan.Injections)
	for i, step := range in.Scenario().Plan {
		if i < len(plan.Injections) {
			plan.Injections[i].IsOptional = step.Fault.Optional
		}
	}
	if in.Run.Ending().Kind == run.Unfinished {
		assumeUnrecorded(plan.Injections)
		return plan
	}
	var remedies []run.Injection
	for i := range plan.Injections {
		s := &plan.Injections[i]
		commandFailed := !s.HadEffect && s.Began == 0
		if s.Skipped != "" || !s.Harms() || commandFailed {
			continue
		}
		found := examine(in, *s)
		switch {
		case found.refutation != "":
			if s.HadEffect || s.Kind.Cuts() { // otherwise the polls have already said that the node never stopped
				s.Evidence = found.refutation
			}
			s.HadEffect = false
			s.Refuted = true
		case found.confirmation != "":
			s.HadEffect = true
			s.Evidence = found.confirmation
		case s.Kind.Stops(): // polls see a stop, unless it is too short for them
			s.Refuted = !s.HadEffect && !s.IsOptional
		default: // polls cannot attribute anything else to a fault, and a bug of the node may hide a cut from them
			s.Assumed = s.HadEffect
			if !s.IsOptional {
				found.shortfall = "may have had no effect: its commands succeeded, but nothing else shows it"
			}
		}
		if s.Refuted || found.isErratic {
			s.DoubtedUntil = facts.InForce(*s).To
		}
		if !s.Refuted {
			s.Shortfall = found.shortfall
			s.Until = cmp.Or(found.endedAt, s.Until)
			remedies = append(remedies, endEarly(plan.Injections, i, found.returns)...)
		}
	}
	plan.Injections = withRemedies(plan.Injections, remedies)
	return plan
}

// assumeUnrecorded marks the faults of an unfinished run whose effect it has not recorded as assumed.
func assumeUnrecorded(steps []run.Injection) {
	for i, s := range steps {
		if s.Harms() && s.Skipped == "" && s.Evidence == "" {
			steps[i].HadEffect = true
			steps[i].Assumed = true
			steps[i].Evidence = "the run has not recorded its effect"
		}
	}
}

// finding is what the history shows of a fault. All of it may be empty.
type finding struct {
	// refutation says what shows that it did not take effect, and confirmation what shows that it did.
	refutation, confirmation string
	// shortfall is as in run.Effect.
	shortfall string
	// endedAt is when its effect ended before its undo. A stop has returns instead, one for each node.
	endedAt time.Duration
	returns []contact
	// isErratic is set if its start and its end do not describe all that happened until its undo.
	isErratic bool
}

func examine(in history.Input, s run.Injection) finding {
	switch {
	case s.Kind.Stops():
		return examineStop(in, s)
	case s.Kind.Cuts():
		return examineCut(in, s, certainlyInForce(in, s))
	case s.Kind.Family() == run.ClockFamily:
		return examineClocks(in, s, certainlyInForce(in, s))
	case s.Delay > 0:
		return examineDelay(in, s, certainlyInForce(in, s))
	}
	return finding{}
}

// A fault may take effect a little after its commands, as a network policy does, and may end as much before its undo.
// It gets a third of its length, within these limits. The lower one covers a busy host, which records a call later than
// it happened.
const (
	minGrace = time.Second
	maxGrace = 5 * time.Second
)

// period lasts from a grace after a fault's commands until the first command that undoes it begins.
type period struct {
	facts.Span
	grace time.Duration
}

// shortfall returns run.Effect.Shortfall for a fault whose end something shows at a time, or "" if that is on time.
func (p period) shortfall(sign string, at time.Duration) string {
	if at >= p.To-p.grace {
		return ""
	}
	return fmt.Sprintf("ended %s too early: %s at %s", words.Tenths(p.To-at), sign, words.Tenths(at))
}

// certainlyInForce returns the period of a fault. It is empty if the run has not recorded that.
func certainlyInForce(in history.Input, s run.Injection) period {
	if s.Until == 0 && in.Run.Interrupted != "" { // muster has undone the fault at an unknown time
		return period{}
	}
	until := in.End()
	if at := remedyOf(in.Plan.Injections, s); at >= 0 {
		until = min(until, in.Plan.Injections[at].Began)
	}
	from := s.Completed
	if from == 0 { // the plan does not say how long the commands took
		from = (s.At + until) / 2
	}
	grace := min(max((until-from)/3, minGrace), maxGrace)
	if until <= from+grace {
		return period{}
	}
	return period{facts.Span{From: from + grace, To: until}, grace}
}

// remedyOf returns the index of the first step that undoes a fault on any of its machines, or -1.
func remedyOf(steps []run.Injection, s run.Injection) int {
	hits := func(machine string) bool { return slices.Contains(s.Machines, machine) }
	isRemedy := func(remedy run.Injection) bool {
		undoes := slices.Contains(remedy.Kind.Undoes(), s.Kind) && remedy.Skipped == "" && remedy.At >= s.At
		// A selective step lists only the machines that it starts again.
		isForAnother := remedy.IsSelective && remedy.At != s.Until && !s.Kind.Stops()
		reaches := remedy.Kind.Has(run.HealsNetwork) || slices.ContainsFunc(remedy.Machines, hits)
		return undoes && reaches && !isForAnother
	}
	return slices.IndexFunc(steps, func(step run.Injection) bool {
		return slices.ContainsFunc(step.WithDeferred(), isRemedy)
	})
}

// onlyAt returns the part of a step that affects one machine.
func onlyAt(s run.Injection, machine string) run.Injection {
	s.Machines = []string{machine}
	return s
}
