package checker

import (
	"cmp"
	"context"
	"log/slog"
	"runtime/debug"
	"slices"

	"muster/checker/internal/conclude"
	"muster/checker/internal/effect"
	"muster/checker/internal/exercise"
	"muster/checker/internal/history"
	"muster/checker/internal/incident"
	"muster/checker/internal/measure"
	"muster/checker/internal/servers"
	"muster/internal/base/facts"
	"muster/internal/base/visible"
)

// guarantee is a property with the function that judges it.
type guarantee struct {
	property Property
	check    func(context.Context, history.Input) Verdict
}

func (g guarantee) Property() Property { return g.property }

func (g guarantee) Check(ctx context.Context, in Input) Verdict {
	indexed := in.indexed()
	v := incident.Complete(g.check(ctx, indexed))
	measure.SetLengths(indexed, v)
	return v
}

// Judge runs the checkers of the expected properties, in the order of Properties. Zero bounds mean the defaults, and
// [TolerancesOf] says which tolerances apply. An
// unknown property is Undecided, and so is one that held in an interrupted run, or although all faults were skipped.
// The reason of an undecided verdict ends with the change of the scenario that would decide it (see Advise).
//
// A run with faults always gets a verdict on Exercised, so that it cannot pass if none of them had an effect or
// met a call. If Exercised is not among the expected properties, that is all it requires, besides the injection of
// each step of a scenario file's plan. A fault of a user's commands that is not seen to last as planned leaves it
// undecided too, and so are the met objectives, and the violations that those commands may have caused.
//
// A run of a scenario also gets verdicts on Running, OneLeader, WellFormed and Scoped where they apply, unless the
// scenario ignores them or the system does not promise them. These verdicts follow those on the other properties, and
// are left out if they are undecided.
//
// A run in which a server exited unexpectedly, or after a fault of its disk, always gets a verdict on Running. One in
// which a path stopped for good gets one on Available. A run of programs that use the Antithesis SDK always gets
// one on Asserted. The verdicts on the input's Objectives come last. The known failures of the input's Run set
// Verdict.Known and Incident.Known.
func Judge(ctx context.Context, in Input, expected map[Property]Outcome) []Verdict {
	return judge(ctx, in.indexed(), expected, in.Objectives)
}

func judge(ctx context.Context, in history.Input, expected map[Property]Outcome, objectives Objectives) []Verdict {
	var verdicts, unnamed []Verdict
	known := map[Property]bool{}
	effective, idle := facts.FaultsByEffect(in.Plan)
	strict, skipsSteps := stricter(in), len(exercise.SkippedSteps(in)) > 0
	ofAvailable, needsAvailable := unnamedAvailable(in)
	for _, checker := range guarantees {
		known[checker.property] = true
		outcome, named := expected[checker.property]
		isDefault := false
		anyExit := servers.ExitEndedRun(in) || len(in.DataLoss.All()) > 0
		switch hasFaults := len(effective)+len(idle) > 0 || skipsSteps; {
		case checker.property == Exercised && hasFaults && !named:
			checker, outcome = guarantee{Exercised, exercise.AnyFaultEffective}, Holds
		case checker.property == Exercised && hasFaults && len(effective) == 0:
			outcome = Holds // no scenario may expect that its faults do nothing
		case checker.property == Running && outcome == "" && anyExit:
			outcome = Holds
		case checker.property == Available && outcome == "" && needsAvailable:
			checker = ofAvailable
			outcome = Holds
		case checker.property == Asserted && !named && servers.Asserts(in):
			outcome = servers.AssertedByDefault(in, expected)
		case !named:
			if checker, isDefault = byDefault(in, checker, expected); !isDefault {
				continue
			}
			outcome = Holds
		}
		verdict := checkCounting(ctx, checker, in, strict)
		measure.SetLengths(in, verdict)
		if in.Run.Interrupted != "" && verdict.Outcome == Holds {
			verdict = conclude.Undecided(verdict, CauseInterrupted, "the run was interrupted; until then, %s",
				verdict.Reason)
		}
		if verdict.Property != Exercised && len(in.Run.Details) > 0 { // a Go test has no scenario that promises faults
			verdict = exercise.WithSkipped(in.Plan, verdict)
		}
		verdict = effect.WithoutBlame(in, exercise.WithStoppedWriters(in, verdict))
		verdict.Expected = outcome
		verdict.Reason += adviceOn(in, verdict).String()
		if !isDefault {
			verdicts = append(verdicts, inSingleLines(verdict))
		} else if verdict.Outcome != Undecided {
			unnamed = append(unnamed, inSingleLines(verdict))
		}
	}
	for _, property := range facts.SortedKeys(expected, cmp.Compare[Property]) {
		if !known[property] {
			verdict := Verdict{Property: property, Expected: expected[property]}
			verdicts = append(verdicts,
				conclude.Undecided(verdict, CauseUnsupported, "unknown property; this build supports %v", Properties))
		}
	}
	limits := judgeObjectives(ctx, in, objectives)
	decided := func(v Verdict) bool { return v.Property != Exercised && v.Outcome != Undecided }
	if !slices.ContainsFunc(slices.Concat(verdicts, limits), decided) { // the run must still count as unchecked
		unnamed = slices.DeleteFunc(unnamed, func(v Verdict) bool { return v.Outcome == Holds })
	}
	verdicts = slices.Concat(verdicts, unnamed, limits)
	addPrecedents(in, verdicts)
	incident.MarkKnown(in, verdicts)
	return verdicts
}

// inSingleLines escapes the newlines that servers have put into the addresses, metadata and errors that a verdict
// quotes. Every command prints these sentences within its own lines.
func inSingleLines(v Verdict) Verdict {
	v.Reason, v.Unchecked = visible.OneLine(v.Reason), visible.OneLine(v.Unchecked)
	v.Unjudged = visible.OneLine(v.Unjudged)
	for i := range v.Evidence {
		v.Evidence[i].Text = visible.OneLine(v.Evidence[i].Text)
	}
	for i := range v.Incidents {
		v.Incidents[i].Evidence.Text = visible.OneLine(v.Incidents[i].Evidence.Text)
	}
	return v
}

// checkSafely runs one checker. If it panics, the verdict is Undecided, and the other checkers still run.
func checkSafely(ctx context.Context, checker guarantee, in history.Input) (verdict Verdict) {
	defer func() {
		if reason := recover(); reason != nil {
			slog.ErrorContext(ctx, "a checker failed", "property", checker.property, "reason", reason,
				"stack", string(debug.Stack()))
			verdict = conclude.Undecided(Verdict{Property: checker.property}, CauseCheckerFailed,
				"the checker itself failed: %v", reason)
		}
	}()
	return incident.Complete(checker.check(ctx, in))
}

// judgeObjectives returns a verdict for each objective. A met objective holds, and a missed one is violated.
func judgeObjectives(ctx context.Context, in history.Input, objectives Objectives) (verdicts []Verdict) {
	for _, kind := range measure.ImpactKinds {
		if limit, set := objectives.Limit(kind.Name); set {
			check := func(context.Context, history.Input) Verdict { return kind.Judge(in, limit) }
			v := effect.WithoutBlame(in, effect.WithoutCredit(in, checkSafely(ctx, guarantee{kind.Name, check}, in)))
			v.Expected, v.Objective = Holds, cmp.Or(v.Objective, &Objective{Limit: limit, Unit: kind.Unit})
			verdicts = append(verdicts, inSingleLines(v))
		}
	}
	return verdicts
}
