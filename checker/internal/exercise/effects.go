package exercise

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// noEffect describes a step of the plan that was skipped, changed nothing or fell short.
func noEffect(s run.Injection) shortfall {
	if s.Skipped != "" {
		return shortfallf(verdict.CauseFaultSkipped, string(s.Kind), s.At, "%s at %s was not injected: %s",
			s.Text, words.Seconds(s.At), s.Skipped)
	}
	if s.Shortfall != "" {
		return shortfallf(verdict.CauseFaultIdle, string(s.Kind), s.At, "%s at %s %s", s.Text, words.Seconds(s.At),
			s.Shortfall)
	}
	return shortfallf(verdict.CauseFaultIdle, string(s.Kind), s.At, "%s at %s had no effect: %s",
		s.Text, words.Seconds(s.At), s.Evidence)
}

// idleSteps returns the steps that had to have an effect and had none. An optional fault need not, and in a plan that
// has one, an undo may find nothing to undo.
func idleSteps(in history.Input) (idle []run.Injection) {
	anyOptional := false
	for i := range in.Plan.Injections {
		anyOptional = anyOptional || optional(in, i)
	}
	for i, s := range in.Plan.Injections {
		switch {
		case wronglySkipped(in, i), s.FallsShort():
			idle = append(idle, s)
		case optional(in, i), s.Ends() && anyOptional:
		case s.Skipped == "" && !s.HadEffect, s.Skipped != "" && !excused(in.Run, s):
			idle = append(idle, s)
		}
	}
	return idle
}

// IdleSteps returns the steps that keep a verdict undecided because they were skipped or had no effect. It leaves out
// those that only undo another of them.
func IdleSteps(in history.Input, v verdict.Verdict) (blamed []run.Injection) {
	isCause := v.Cause == verdict.CauseFaultSkipped || v.Cause == verdict.CauseFaultIdle
	if !isCause && v.Property != verdict.Exercised {
		return nil
	}
	steps := SkippedSteps(in)
	if isListed(in) {
		steps = idleSteps(in)
	}
	if len(steps) == 0 && isCause {
		_, steps = facts.FaultsByEffect(in.Plan)
	}
	for _, s := range steps {
		isUndone := func(fault run.Injection) bool { return slices.Contains(s.Kind.Undoes(), fault.Kind) }
		if !slices.ContainsFunc(blamed, isUndone) {
			blamed = append(blamed, s)
		}
	}
	return blamed
}

// optional reports whether the scenario marks the step with an index as optional.
func optional(in history.Input, step int) bool {
	if in.Plan.IsVerified {
		return in.Plan.Injections[step].IsOptional
	}
	plan := in.Scenario().Plan
	return step < len(plan) && plan[step].Fault.Optional
}

// SkippedSteps returns the steps of a user's own plan that had to be injected, and were not, the operations that
// failed, and the faults that fall short. The run is then not the one that the user asked about.
func SkippedSteps(in history.Input) (skipped []run.Injection) {
	for i, s := range in.Plan.Injections {
		failed := s.Kind.IsOperation() && s.Skipped == "" && !s.HadEffect && !optional(in, i)
		if failed || s.FallsShort() || wronglySkipped(in, i) {
			skipped = append(skipped, s)
		}
	}
	return skipped
}

// wronglySkipped reports whether the step with an index is one of SkippedSteps. A plan cannot know whether an optional
// fault happens, or whether a node exits on a faulty disk. So their undo may be skipped, unless it leaves a fault in
// force that the plan never undoes.
func wronglySkipped(in history.Input, step int) bool {
	s := in.Plan.Injections[step]
	written := in.Scenario().IsWritten() && in.Run.Scenario != facts.SearchedScenario
	if s.Skipped == "" || !written || optional(in, step) {
		return false
	}
	precaution := false
	for i, earlier := range in.Plan.Injections[:step] {
		undoes := slices.Contains(s.Kind.Undoes(), earlier.Kind)
		switch {
		case undoes && earlier.Skipped == "" && earlier.Until == 0:
			return true
		case undoes && optional(in, i), s.Kind.HasOnly(run.Boots) && earlier.Kind.MayCauseExit():
			precaution = true
		}
	}
	return !precaution
}

// excused reports whether a plan of the catalog or of a search may skip a step. The live stage may skip what it cannot
// do: its processes share one clock and cannot lose power. Skipping an undo hides nothing either: a missing fault is
// judged on its own, and one that continues counts as lasting to the end.
func excused(r run.Run, s run.Injection) bool {
	impossible := r.Stage == "live" && facts.Unsupported(s)
	return s.Ends() || impossible
}

// exposure returns the period in which a call meets a fault: while the fault is active. A fault that is instantaneous
// or ends a program shows in the recovery after it, too, and a permanent one until the end.
func exposure(in history.Input, s run.Injection) facts.Span {
	during := facts.Span{From: s.At, To: cmp.Or(s.Until, facts.Never)}
	switch {
	case s.Until == 0 || s.Kind.Stays():
		during.To = facts.Never
	case !s.Kind.Lasts() || s.Kind.NeedsBoot():
		during.To += in.Bounds.Converge
	}
	return during
}

// unmet returns the faults that no client's call overlapped. Heartbeats count, and so does every step of a script.
// Observers do not: they continue after the clients have stopped. Applications run to the end, and so meet every fault.
func unmet(in history.Input, faults []run.Injection) []run.Injection {
	if in.HasApplications() {
		return nil
	}
	scripted := map[string]bool{}
	load, _ := in.Load()
	for _, s := range load.Scripted {
		scripted[s.Name] = true
	}
	var calls []facts.Span
	for _, o := range in.Operations() {
		if scripted[o.Invoked.Client] || !history.Observes(o) {
			calls = append(calls, facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)})
		}
	}
	calls = facts.Joined(calls)
	return slices.DeleteFunc(slices.Clone(faults), func(s run.Injection) bool {
		return len(exposure(in, s).Among(calls)) > 0
	})
}

// noneMet returns a shortfall if there are faults, and no client's call met any.
func noneMet(faults, unmet []run.Injection) []shortfall {
	if len(faults) == 0 || len(unmet) < len(faults) {
		return nil
	}
	return []shortfall{shortfallf(verdict.CauseFaultUnmet, "", faults[0].At,
		"no client call met a fault (the first was %s at %s); the observers' polls do not count",
		faults[0].Text, words.Seconds(faults[0].At))}
}

// unmetText names the faults that no call met, as the end of a reason.
func unmetText(unmet []run.Injection) string {
	if len(unmet) == 0 {
		return ""
	}
	text := fmt.Sprintf("; no client call met %s at %s", unmet[0].Text, words.Seconds(unmet[0].At))
	if len(unmet) > 1 {
		text += ", or " + words.Counted(len(unmet)-1, "later fault")
	}
	return text
}

// WithSkipped keeps a verdict that holds from looking like a pass under faults that were not injected. It is undecided
// if none was, and otherwise names the skipped ones.
func WithSkipped(plan run.Plan, v verdict.Verdict) verdict.Verdict {
	effective, idle := facts.FaultsByEffect(plan)
	var skipped []string
	var first run.Injection
	for _, s := range idle {
		if s.Skipped == "" {
			continue
		}
		if len(skipped) == 0 {
			first = s
		}
		skipped = append(skipped, fmt.Sprintf("%s at %s", s.Text, words.Seconds(s.At)))
	}
	const maxNamed = 3
	switch {
	case v.Outcome != verdict.Holds || len(skipped) == 0:
	case len(skipped) == len(effective)+len(idle):
		v = conclude.Undecided(v, verdict.CauseFaultSkipped, "%s", noEffect(first).Text)
	case len(skipped) > maxNamed:
		skipped = append(skipped[:maxNamed], words.Counted(len(skipped)-maxNamed, "other fault"))
		fallthrough
	default:
		v.Reason += "; not injected, and so not checked: " + words.ListOf(skipped)
	}
	return v
}
