package shrink

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/search/cases"
	"muster/internal/search/control"
	"muster/internal/search/diagnose"
	"muster/model/explanation"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/scenarios"
	"muster/sim/trace"
)

// proven returns a scenario with its proof. It adds a fault-free ending if the proof needs one, so that the scenario
// passes once the bug is fixed.
func (s *reduction) proven(ctx context.Context, smallest scenarios.Scenario) (scenarios.Scenario, []string, error) {
	best, err := s.prove(ctx, smallest)
	original := smallest
	// A violation can show at once, but a property may need a period without writes to hold.
	for _, calm := range []time.Duration{8 * time.Second, 32 * time.Second} {
		if err != nil || best.unproven == 0 {
			break
		}
		longer := original
		longer.Load.Stop = cmp.Or(original.Load.Stop, original.Lasts)
		longer.Lasts += calm
		var next proof
		if next, err = s.prove(ctx, longer); next.fails && next.unproven < best.unproven {
			smallest, best = longer, next
		}
	}
	if err != nil || best.onLastCommit == nil {
		return smallest, best.lines, err
	}
	blame, err := s.blameEdits(ctx, smallest, *best.onLastCommit)
	return smallest, append(best.lines, blame.Describe(control.UncommittedEdits)), err
}

// proof describes the run of a scenario, and the runs in which the property should hold.
type proof struct {
	lines []string
	// fails is set if the first run has the failure. unproven counts the signs that a fixed build would not pass.
	fails    bool
	unproven int
	// onLastCommit is the run without the uncommitted edits, if it suggests that they are the cause.
	onLastCommit *runner.Result
}

// prove makes the runs of a proof.
func (s *reduction) prove(ctx context.Context, smallest scenarios.Scenario) (proof, error) {
	r := &s.runner
	o, err := r.similar(ctx, smallest)
	if err != nil {
		return proof{}, err
	}
	again := r.simulate("THIS_FILE", "--seed", strconv.FormatUint(r.Run.Seed, 10))
	p := proof{fails: o.Outcome == diagnose.Fails, lines: []string{again}}
	if len(smallest.Plan) > 0 && smallest.Lasts < o.Symptom.T+r.Margin(smallest) { // no control would show that
		p.unproven++
	}
	for _, text := range brief.Of(run.Run{}, []verdict.Verdict{o.verdict}).Texts() {
		p.lines = append(p.lines, words.OneLine(text))
	}
	type variant struct {
		what     string
		on       *open.System
		scenario scenarios.Scenario
	}
	var controls []variant
	reduced := cases.Of(smallest, r.Run.Seed)
	ofPlan, _ := diagnose.WithoutEachFault(reduced, nil)
	if all := append(r.Controls(reduced), ofPlan...); len(all) > 0 {
		last := all[len(all)-1]
		controls = []variant{{"Without its last fault, " + last.Text, r.System, cases.Scenario(last.Case)}}
	}
	healthy := smallest
	healthy.Cluster.Failpoints = nil
	if defects := smallest.Cluster.Defects(); len(defects) > 0 {
		controls = append(controls, variant{"Without the defect " + strings.Join(defects, ", "), r.System, healthy})
	} else if healthy.Cluster.AsNacos {
		healthy.Cluster.AsNacos = false
		healthy.Cluster.NacosRelease = ""
		controls = append(controls, variant{"Without --as-nacos", r.System, healthy})
	}
	if s.control != nil {
		adapted := s.control.Adapt(ctx, smallest, s.Folder)
		controls = append(controls, variant{"With " + s.control.Name, s.control.System, adapted})
	}
	for _, c := range controls {
		o, err := r.fresh(ctx, c.on.NewStage(simulated.Options{Trace: trace.None}), c.scenario, r.Run.Seed)
		if err != nil {
			return proof{}, err
		}
		if flag, err := control.RefusedFlag(ctx, c.on, c.scenario, o.made); err != nil {
			return proof{}, err
		} else if flag != "" {
			p.lines = append(p.lines, c.what+": no result, because the node does not accept the flag "+flag+".")
			continue
		}
		v := o.conclusion()
		if v.Outcome != verdict.Holds && !v.Known {
			p.unproven++
		} else if c.on != r.System && s.control.IsLastCommit {
			p.onLastCommit = &runner.Result{Run: o.made, Verdicts: []verdict.Verdict{v}}
		}
		p.lines = append(p.lines, fmt.Sprintf("%s: %s %s.", c.what, r.Property, describe(v)))
	}
	return p, nil
}

// blameEdits runs further seeds of a scenario with and without the uncommitted edits.
func (s *reduction) blameEdits(
	ctx context.Context, smallest scenarios.Scenario, onLastCommit runner.Result,
) (control.Blame, error) {
	with := control.Trial{On: s.runner.System, Scenario: smallest, Jobs: s.Jobs}
	without := control.Trial{On: s.control.System, Scenario: s.control.Adapt(ctx, smallest, s.Folder), Jobs: s.Jobs}
	failure := control.Failure{Property: s.runner.Property, Known: s.runner.First.verdict.Known}
	return control.Confirm(ctx, failure, s.runner.Run.Seed, onLastCommit, with.Run, without.Run)
}

// describe returns the outcome of a verdict, with the reason if it is undecided.
func describe(v verdict.Verdict) string {
	if v.Outcome == verdict.Undecided {
		return fmt.Sprintf("is undecided: %s", v.Reason)
	}
	if v.Known {
		return "has only known failures"
	}
	if v.Outcome == verdict.Violated {
		return "is still violated"
	}
	return string(v.Outcome)
}

// countSeeds finds out how many seeds would confirm a fix. Any change to a program changes its timing, so one passing
// seed may not show that the bug is fixed. Each check may use a fifth of budget.
func (s *reduction) countSeeds(ctx context.Context, smallest scenarios.Scenario) (_ explanation.Check, err error) {
	runs := func(check diagnose.Check, count int) iter.Seq2[int, diagnose.Run] {
		return func(yield func(int, diagnose.Run) bool) {
			for i, records := 0, uint64(0); i < count && records < budget/5 && err == nil; i++ {
				var r diagnose.Run
				if r, err = check.Run(ctx, s.runner.Run.Seed+1+uint64(i)); err != nil || !yield(i, r) {
					return
				}
				records += r.Records
			}
		}
	}
	check := diagnose.CountSeeds(s.runner.Checks(smallest, s.Out), runs)
	return check, err
}
