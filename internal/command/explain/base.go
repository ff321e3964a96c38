package explain

import (
	"context"
	"fmt"

	"muster/checker"
	"muster/internal/base/explanation"
	"muster/internal/base/words"
	"muster/internal/command/shrink"
	"muster/internal/harness/exact"
	"muster/scenarios"
)

// compareWithBase repeats a failure on the base that r.Against names. If it passes there, the result is the first
// difference. Otherwise it is nil. The doubts say what the comparison could not show.
func (r Request) compareWithBase(
	ctx context.Context, f shrink.Failure,
) (_ *explanation.Change, doubts []string, _ error) {
	named, err := f.System.Spec.Base(ctx, r.Against)
	if err != nil {
		return nil, nil, err
	}
	base, err := f.System.OpenBase(ctx, named, r.Stderr)
	if err != nil {
		return nil, nil, err
	}
	builds := exact.Builds{Base: base.Programs, Changed: f.System.Programs, Defects: defectsOf(f.Original)}
	for _, note := range named.Notes {
		fmt.Fprintln(r.Stderr, note)
	}
	unlocated := builds.Locate(ctx)
	scenario, seed := builds.WithoutDefects(f.Original), f.Run.Seed
	was, err := exact.Make(ctx, builds.Base, scenario, seed)
	if err != nil {
		return nil, nil, fmt.Errorf("--against %s: %w", named.Name, err)
	}
	if v, _ := was.Verdict(f.Property); v.Outcome == checker.Violated || was.Result.Run.Interrupted != "" {
		return nil, []string{"The run fails on " + named.Name + " too. Try an older revision."}, nil
	}
	is, err := exact.Make(ctx, builds.Changed, f.Original, seed)
	if err != nil {
		return nil, nil, err
	}
	pair := exact.Compare(was.Exact, is.Exact)
	if pair.Class == exact.Doubtful {
		if pair, err = builds.Confirm(ctx, scenario, seed, pair); err != nil {
			return nil, nil, err
		}
	}
	passes := "The run passes on " + named.Name
	switch {
	case pair.Class == exact.Rescheduled:
		return nil, []string{passes + ", but preemption or a slow CPU schedules it differently there."}, nil
	case !pair.Diverged():
		return nil, []string{passes + ", although its nodes send and store the same there."}, nil
	case pair.Class == exact.Doubtful:
		doubts = append(doubts, "The first difference did not recur with other network latencies. "+named.Name+
			" may pass by chance, and have the bug too.")
	}
	change := &explanation.Change{Against: named.Name, Difference: pair.Difference("this run")}
	if change.Lines, err = builds.Suspects(ctx, scenario, seed, pair, exact.Evidence{}); unlocated != nil {
		doubts = append(doubts, fmt.Sprintf("The changed lines were not found: %v.", unlocated))
	} else if len(change.Lines) == 0 {
		doubts = append(doubts, "No changed line is known to have run before "+words.Seconds(pair.Machines.To)+".")
	}
	return change, doubts, err
}

// defectsOf returns the failpoints of a scenario that --defect switches on.
func defectsOf(s scenarios.Scenario) (defects []string) {
	for _, name := range s.Cluster.Defects() {
		for failpoint, term := range (scenarios.Cluster{}).With(name).Failpoints {
			if s.Cluster.Failpoints[failpoint] == term {
				defects = append(defects, name)
			}
		}
	}
	return defects
}
