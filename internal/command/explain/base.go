package explain

import (
	"context"
	"fmt"

	"muster/checker"
	"muster/internal/base/explanation"
	"muster/internal/base/words"
	"muster/internal/command/shrink"
	"muster/internal/harness/exact"
	"muster/internal/harness/system"
	"muster/model/run"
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
	name := named.Name
	if len(builds.Defects) > 0 {
		name += " without " + words.ListOf(builds.Defects)
	}
	if doubt, err := unusable(ctx, base, scenario, was, f.Property); doubt != "" || err != nil {
		return nil, []string{fmt.Sprintf("There is no comparison with %s, because %s.", name, doubt)}, err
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
	passes := "The run passes on " + name
	switch {
	case pair.Class == exact.Rescheduled:
		return nil, []string{passes + ", but preemption or a slow CPU schedules it differently there."}, nil
	case !pair.Diverged():
		return nil, []string{passes + ", although its nodes send and store the same there."}, nil
	case pair.Class == exact.Doubtful:
		doubts = append(doubts, "The first difference did not recur with other network latencies. "+named.Name+
			" may pass by chance, and have the bug too.")
	}
	change := &explanation.Change{Against: name, Difference: pair.Difference("")}
	if change.Lines, err = builds.Suspects(ctx, scenario, seed, pair, exact.Evidence{}); unlocated != nil {
		doubts = append(doubts, fmt.Sprintf("The changed lines were not found: %v.", unlocated))
	} else if len(change.Lines) == 0 {
		doubts = append(doubts, "No changed line is known to have run before "+words.Seconds(pair.Machines.To)+".")
	}
	return change, doubts, err
}

// unusable says why the base's run does not show that the base is free of a failure, or returns "".
func unusable(
	ctx context.Context, base *system.System, s scenarios.Scenario, made exact.Made, property checker.Property,
) (string, error) {
	if made.Run.Ending().Kind == run.Exited {
		if flag, err := base.Programs.RefusedFlagContext(ctx, s); flag != "" || err != nil {
			return "it does not accept the flag " + flag + "; try a newer revision", err
		}
	}
	switch v, judged := made.Verdict(property); {
	case v.Outcome == checker.Violated:
		return "the run fails there too; try an older revision", nil
	case made.Run.Interrupted != "":
		return "the run ends early there: " + made.Run.Interrupted, nil
	case judged && v.Outcome != checker.Holds:
		return fmt.Sprintf("%s is undecided there", property), nil
	}
	return "", nil
}

// defectsOf returns the defects that a scenario has from its start. A run does not record which came from --defect.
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
