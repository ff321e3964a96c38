package exercise

import (
	"slices"
	"strings"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// avoidable are the effects on something that a correct system need not use: lasting connections, names, datagrams,
// and each kind of call to its disk. Any system has processes and clocks, and sends packets.
const avoidable = run.ResetsConnections | run.IgnoresQueries | run.FailsQueries | run.FreezesRecords |
	run.AffectsDatagrams | run.AtCall | run.DuringWrite | run.IgnoresSyncs | run.SlowsSyncs | run.FailsWrites |
	run.FillsDisk | run.FlipsBits | run.CopiesData | run.ReplacesData

// MarkInapplicable gives Exercised the cause CauseNotApplicable if faults of a built-in scenario found nothing to
// disturb in another system than muster's node, and no other verdict is unexpected. The catalog is written for muster's
// node, and a file for its author's system, so there a fault without an effect is a mistake.
func MarkInapplicable(in history.Input, verdicts []verdict.Verdict) {
	isOtherSystem := in.Run.Registry() != "" || in.Run.Options[run.OptionNode] != ""
	if !in.Run.IsBuiltIn() || !isOtherSystem || in.Run.Stage != "simulated" || namesSite(in.Scenario()) {
		return
	}
	at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Exercised })
	isOtherProblem := func(v verdict.Verdict) bool { return v.Property != verdict.Exercised && !v.AsExpected() }
	if at < 0 || verdicts[at].Cause != verdict.CauseFaultIdle || slices.ContainsFunc(verdicts, isOtherProblem) {
		return
	}
	var reasons []string
	for _, s := range idleSteps(in) {
		if s.Skipped != "" || !s.Kind.Has(avoidable) {
			return
		}
		reasons = append(reasons, noEffect(s).Text)
	}
	if hasNoOtherShortfall := len(reasons) == len(verdicts[at].Evidence); hasNoOtherShortfall {
		verdicts[at].Cause = verdict.CauseNotApplicable
		verdicts[at].Reason = words.OneLine(strings.Join(reasons, "; "))
	}
}

// namesSite reports whether a fault aims at more than a kind of call, as those of a family do. A survey has seen the
// system make that call.
func namesSite(s history.Scenario) bool {
	for _, step := range s.Plan {
		if strings.Contains(step.Fault.Call, " ") {
			return true
		}
	}
	return false
}
