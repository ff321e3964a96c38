package shrink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/search/control"
	"muster/internal/search/reduce"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/scenarios"
)

// proven returns a scenario with its proof. It adds a fault-free ending if the proof needs one, so that the scenario
// passes once the bug is fixed.
func (s *reduction) proven(
	ctx context.Context, smallest scenarios.Scenario, first verdict.Verdict,
) (scenarios.Scenario, []string, error) {
	best, err := s.prove(ctx, smallest)
	for _, longer := range reduce.CalmEndings(smallest) {
		if err != nil || best.unproven == 0 {
			break
		}
		var next proof
		if next, err = s.prove(ctx, longer); sameFailure(next.verdict, first) && next.unproven < best.unproven {
			smallest, best = longer, next
		}
	}
	if err != nil {
		return smallest, nil, err
	}
	if best.onLastCommit != nil {
		blame, err := s.blameEdits(ctx, smallest, first, *best.onLastCommit)
		if err != nil {
			return smallest, nil, err
		}
		best.lines = append(best.lines, blame.Describe(control.UncommittedEdits))
	}
	seeds, err := s.withOtherSeeds(ctx, smallest)
	return smallest, append(best.lines, seeds), err
}

// proof describes the run of a scenario, and the runs in which the property should hold.
type proof struct {
	lines []string
	// verdict is that of the first run. unproven counts the others in which the property does not hold.
	verdict  verdict.Verdict
	unproven int
	// onLastCommit is the run without the uncommitted edits, if it suggests that they are the cause.
	onLastCommit *runner.Result
}

// prove makes the runs of a proof.
func (s *reduction) prove(ctx context.Context, smallest scenarios.Scenario) (proof, error) {
	r, err := s.try(ctx, s.main, smallest)
	if err != nil {
		return proof{}, err
	}
	p := proof{verdict: r.verdict, lines: []string{s.again()}}
	for _, text := range brief.Of(run.Run{}, []verdict.Verdict{r.verdict}).Texts() {
		p.lines = append(p.lines, words.OneLine(text))
	}
	type variant struct {
		what     string
		worker   *worker
		scenario scenarios.Scenario
	}
	var controls []variant
	if fewer, what := reduce.WithoutLastFault(smallest); what != "" {
		controls = append(controls, variant{"Without its last fault, " + what, s.main, fewer})
	}
	healthy := smallest
	healthy.Cluster.Failpoints = nil
	if defects := smallest.Cluster.Defects(); len(defects) > 0 {
		controls = append(controls, variant{"Without the defect " + strings.Join(defects, ", "), s.main, healthy})
	} else if healthy.Cluster.AsNacos {
		healthy.Cluster.AsNacos = false
		healthy.Cluster.NacosRelease = ""
		controls = append(controls, variant{"Without --as-nacos", s.main, healthy})
	}
	if s.control != nil {
		other, err := newWorker(s.control.System, s.failure.Run.Seed)
		if err != nil {
			return proof{}, err
		}
		defer other.close()
		controls = append(controls, variant{"With " + s.control.Name, other, s.control.Adapt(ctx, smallest, s.Folder)})
	}
	for _, c := range controls {
		r, err := s.try(ctx, c.worker, c.scenario)
		if err != nil {
			return proof{}, err
		}
		if flag, err := control.RefusedFlag(ctx, c.worker.on, c.scenario, r.made); err != nil {
			return proof{}, err
		} else if flag != "" {
			p.lines = append(p.lines, c.what+": no result, because the node does not accept the flag "+flag+".")
			continue
		}
		if r.verdict.Outcome != verdict.Holds && !r.verdict.Known {
			p.unproven++
		} else if c.worker != s.main && s.control.IsLastCommit {
			p.onLastCommit = &runner.Result{Run: r.made, Verdicts: []verdict.Verdict{r.verdict}}
		}
		p.lines = append(p.lines, fmt.Sprintf("%s: %s %s.", c.what, s.failure.Property, describe(r.verdict)))
	}
	return p, nil
}

// blameEdits runs further seeds of a scenario with and without the uncommitted edits.
func (s *reduction) blameEdits(
	ctx context.Context, smallest scenarios.Scenario, failed verdict.Verdict, onLastCommit runner.Result,
) (control.Blame, error) {
	with := control.Trial{On: s.failure.System, Scenario: smallest, Jobs: s.Jobs}
	without := control.Trial{On: s.control.System, Scenario: s.control.Adapt(ctx, smallest, s.Folder), Jobs: s.Jobs}
	failure := control.Failure{Property: failed.Property, Known: failed.Known}
	return control.Confirm(ctx, failure, s.failure.Run.Seed, onLastCommit, with.Run, without.Run)
}

// again returns the command that repeats the reduced run.
func (s *reduction) again() string {
	words := []string{"muster", "simulate", "THIS_FILE", "--seed", strconv.FormatUint(s.failure.Run.Seed, 10)}
	return run.CommandLine(slices.Concat(words, s.failure.System.Spec.Flags(), s.failure.Scenario.Known.Flags())...)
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

// otherSeeds is how many further seeds a reduced scenario is tried with, unless that takes a tenth of budget.
const otherSeeds = 8

// withOtherSeeds says how much the failure depends on the seed. Any change to a program changes its timing, so one
// passing seed may not show that the bug is fixed.
func (s *reduction) withOtherSeeds(ctx context.Context, smallest scenarios.Scenario) (string, error) {
	tried, failed := 0, 0
	for records := uint64(0); tried < otherSeeds && records < budget/10; {
		tried++
		w, err := newWorker(s.failure.System, s.failure.Run.Seed+uint64(tried))
		if err != nil {
			return "", err
		}
		r, err := s.try(ctx, w, smallest)
		if err := errors.Join(err, w.close()); err != nil {
			return "", err
		}
		records += r.made.TraceRecords
		if r.verdict.Outcome == verdict.Violated && !r.verdict.Known {
			failed++
		}
	}
	line := fmt.Sprintf("With other seeds it is violated in %d of %d runs.", failed, tried)
	if failed < tried {
		line += " Another build may pass by chance: check a fix with many seeds, or by searching again."
	}
	return line, nil
}
