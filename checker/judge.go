package checker

import (
	"cmp"
	"context"
	"log/slog"
	"runtime/debug"
	"slices"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/exercise"
	"muster/checker/internal/incident"
	"muster/checker/internal/servers"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/words"
)

// guarantee is a property with the function that judges it.
type guarantee struct {
	property verdict.Property
	check    func(context.Context, history.Input) verdict.Verdict
}

func (g guarantee) Property() verdict.Property { return g.property }

func (g guarantee) Check(ctx context.Context, in Input) verdict.Verdict {
	indexed := in.indexed()
	verdicts := []verdict.Verdict{incident.Complete(g.check(ctx, indexed))}
	settle(indexed, verdicts)
	return verdicts[0]
}

// Judge runs the checkers of the expected properties, in the order of Properties. Zero bounds mean the defaults, and
// [TolerancesOf] says which tolerances apply. An
// unknown property is Undecided, and so is one that held in an interrupted run, or although all faults were skipped.
// The reason of an undecided verdict ends with the change of the scenario that would decide it (see Advise).
//
// A run with faults always gets a verdict on Exercised, so that it cannot pass if none of them had an effect or
// met a call. If Exercised is not among the expected properties, that is all it requires, besides the injection of
// each step of a scenario file's plan. A fault of a user's commands that is not seen to last as planned leaves it
// undecided too, and so are the met objectives, and the violations that those commands may have caused. So is a
// watch that ends while a node does not serve, and a time limit that was missed while the host was overloaded.
//
// A run of a scenario also gets verdicts on all that its system promises, and on Running, OneLeader, WellFormed and
// Scoped where they apply, unless the scenario ignores them. These verdicts follow those on the expected properties,
// and are left out if they are undecided.
//
// A run in which a server exited unexpectedly, or after a fault of its disk, always gets a verdict on Running. One in
// which a path stopped for good gets one on Available. A run of programs that use the Antithesis SDK always gets
// one on Asserted. The verdicts on the input's Objectives come last. The known failures of the input's Run set
// Verdict.Known and Incident.Known.
func Judge(ctx context.Context, in Input, expected map[verdict.Property]verdict.Outcome) []verdict.Verdict {
	return judge(ctx, in.indexed(), expected, in.allObjectives())
}

func judge(
	ctx context.Context, in history.Input, expected map[verdict.Property]verdict.Outcome,
	objectives []measure.ZoneObjectives,
) []verdict.Verdict {
	var verdicts, unnamed []verdict.Verdict
	known := map[verdict.Property]bool{}
	effective, idle := facts.FaultsByEffect(in.Plan)
	strict, skipsSteps := stricter(in), len(exercise.SkippedSteps(in)) > 0
	ofAvailable, needsAvailable := unnamedAvailable(in)
	for _, checker := range guarantees {
		known[checker.property] = true
		outcome, named := expected[checker.property]
		isDefault := false
		anyExit := servers.ExitEndedRun(in) || len(in.DataLoss.All()) > 0
		switch hasFaults := len(effective)+len(idle) > 0 || skipsSteps; {
		case checker.property == verdict.Exercised && hasFaults && !named:
			checker, outcome = guarantee{verdict.Exercised, exercise.AnyFaultEffective}, verdict.Holds
		case checker.property == verdict.Exercised && hasFaults && len(effective) == 0:
			outcome = verdict.Holds // no scenario may expect that its faults do nothing
		case checker.property == verdict.Running && outcome == "" && anyExit:
			outcome = verdict.Holds
		case checker.property == verdict.Available && outcome == "" && needsAvailable:
			checker = ofAvailable
			outcome = verdict.Holds
		case checker.property == verdict.Asserted && !named && servers.Asserts(in):
			outcome = servers.AssertedByDefault(in, expected)
		case !named:
			if checker, isDefault = byDefault(in, checker, expected); !isDefault {
				continue
			}
			outcome = verdict.Holds
		}
		v := checkCounting(ctx, checker, in, strict)
		if in.Run.Interrupted != "" && v.Outcome == verdict.Holds {
			v = conclude.Undecided(v, verdict.CauseInterrupted, "the run was interrupted; until then, %s",
				v.Reason)
		}
		// A Go test has no scenario that promises faults.
		if v.Property != verdict.Exercised && len(in.Run.Details) > 0 {
			v = exercise.WithSkipped(in.Plan, v)
		}
		v = exercise.WithoutBlame(in, exercise.WithStoppedWriters(in, exercise.WithOpenOutages(in, v)))
		v.Expected = outcome
		v.Reason += adviceOn(in, v).String()
		if !isDefault {
			verdicts = append(verdicts, inSingleLines(v))
		} else if v.Outcome != verdict.Undecided {
			v.Unchecked = "" // the scenario has not asked for a whole check
			unnamed = append(unnamed, inSingleLines(v))
		}
	}
	for _, property := range facts.SortedKeys(expected, cmp.Compare[verdict.Property]) {
		if !known[property] {
			v := verdict.Verdict{Property: property, Expected: expected[property]}
			verdicts = append(verdicts,
				conclude.Undecided(v, verdict.CauseUnsupported, "unknown property; this build supports %v",
					Properties))
		}
	}
	limits := judgeObjectives(ctx, in, objectives)
	decided := func(v verdict.Verdict) bool { return v.Property != verdict.Exercised && v.Outcome != verdict.Undecided }
	if !slices.ContainsFunc(slices.Concat(verdicts, limits), decided) { // the run must still count as unchecked
		unnamed = slices.DeleteFunc(unnamed, func(v verdict.Verdict) bool { return v.Outcome == verdict.Holds })
	}
	verdicts = slices.Concat(verdicts, unnamed, limits)
	addPrecedents(in, verdicts)
	incident.MarkKnown(in, verdicts)
	settle(in, verdicts)
	for i, v := range verdicts {
		verdicts[i] = exercise.WithoutOverload(in, v)
	}
	exercise.MarkInapplicable(in, verdicts)
	return verdicts
}

// inSingleLines escapes the newlines that servers have put into the addresses, metadata and errors that a verdict
// quotes. Every command prints these sentences within its own lines.
func inSingleLines(v verdict.Verdict) verdict.Verdict {
	v.Reason, v.Unchecked = words.OneLine(v.Reason), words.OneLine(v.Unchecked)
	for i := range v.Evidence {
		v.Evidence[i].Text = words.OneLine(v.Evidence[i].Text)
	}
	for i := range v.Incidents {
		v.Incidents[i].Evidence.Text = words.OneLine(v.Incidents[i].Evidence.Text)
	}
	return v
}

// checkSafely runs one checker. If it panics, the verdict is Undecided, and the other checkers still run.
func checkSafely(ctx context.Context, checker guarantee, in history.Input) (v verdict.Verdict) {
	defer func() {
		if reason := recover(); reason != nil {
			slog.ErrorContext(ctx, "a checker failed", "property", checker.property, "reason", reason,
				"stack", string(debug.Stack()))
			v = conclude.Undecided(verdict.Verdict{Property: checker.property}, verdict.CauseCheckerFailed,
				"the checker itself failed: %v", reason)
		}
	}()
	return incident.Complete(checker.check(ctx, in))
}

// judgeObjectives returns a verdict for each objective. A met objective holds, and a missed one is violated.
func judgeObjectives(
	ctx context.Context, in history.Input, objectives []measure.ZoneObjectives,
) (verdicts []verdict.Verdict) {
	for _, kind := range measure.ImpactKinds {
		for _, o := range objectives {
			limit, isSet := o.Limits.Limit(kind.Name)
			if !isSet {
				continue
			}
			name := kind.Name
			if o.Zone != "" {
				name = name.In(o.Zone)
			}
			check := func(context.Context, history.Input) verdict.Verdict { return kind.Judge(in, name, limit) }
			v := checkSafely(ctx, guarantee{name, check}, in)
			v = exercise.WithoutBlame(in, exercise.WithoutCredit(in, v))
			v.Expected = verdict.Holds
			v.Objective = cmp.Or(v.Objective, &verdict.Objective{Limit: limit, Unit: kind.Unit})
			verdicts = append(verdicts, inSingleLines(v))
		}
	}
	return verdicts
}
