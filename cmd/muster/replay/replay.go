// Package replay implements muster replay and muster fork. It repeats and forks the runs in run folders.
package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"muster/checker/exit"
	"muster/internal/runner/execution"
	"muster/internal/runner/rerun"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/scenarios"
	"muster/simtest/simtestcore"
)

// Read reads a run and returns an error unless it can be repeated: it must be simulated, whole and undamaged. verb says
// what the user asked for, such as "replay".
func Read(folder run.Folder, verb string) (run.Run, error) {
	before, err := runs.Read(folder)
	if err == nil {
		err = CheckRepeatable(before)
	}
	if err != nil {
		return before, fmt.Errorf("cannot %s %s: %w", verb, folder, err)
	}
	return before, folder.Intact(before)
}

// CheckRepeatable returns an error if a run cannot be repeated. A run that ended because a program exited can be.
func CheckRepeatable(before run.Run) error {
	if err := cmp.Or(CheckSimulated(before), runs.NotFromTest(before)); err != nil {
		return err
	}
	if end := before.Ending().Kind; end != run.Completed && end != run.Exited {
		return fmt.Errorf("the run is incomplete: %s", before.Interrupted)
	}
	_, err := scenarios.Parse(before.Details)
	return err
}

// CheckSimulated returns an error for a live run, which has no trace and cannot be repeated exactly.
func CheckSimulated(before run.Run) error {
	if before.Stage == scenarios.StageSimulated {
		return nil
	}
	return fmt.Errorf("this needs a simulated run, and the run was %s (to run it again: %s)", before.Stage,
		before.Replay)
}

// Compare repeats a run with the current sources, and returns a report if it has stayed the same. Otherwise the error
// has the code exit.Unexpected. It keeps the new run in the folder keep, unless that is empty.
func Compare(ctx context.Context, original, keep run.Folder, log io.Writer) (string, error) {
	before, err := runs.Read(original)
	if err != nil || !simtestcore.Made(before) {
		before, err = Read(original, "replay")
	}
	if err != nil {
		return "", err
	}
	if runs.SameFolder(original, keep) {
		return "", fmt.Errorf("--out %s would overwrite the original run; choose another folder", keep)
	}
	if err := runfiles.RefuseLive(keep); err != nil && keep != "" {
		return "", fmt.Errorf("--out: %w", err)
	}
	again := keep
	if keep == "" {
		scratch, err := os.MkdirTemp("", "muster-replay-")
		if err != nil {
			return "", err
		}
		defer os.RemoveAll(scratch)
		again = run.Folder(scratch)
	}
	if simtestcore.Made(before) {
		response, err := repeatTest(ctx, original, before, simtestcore.Recording{}, again, log)
		if err != nil {
			return "", err
		}
		return compare(ctx, original, again, keep != "", before, response.Moved)
	}
	on, err := open.New(ctx, source.Of(before), log)
	if err != nil {
		return "", err
	}
	options, moved, err := adapt(ctx, on, original, &before)
	if err != nil {
		return "", err
	}
	switch err = Repeat(ctx, on, before, options, again); {
	case keep != "" && errors.Is(err, context.Canceled):
		return "", exit.Failedf("interrupted: the partial run is kept in %s", keep)
	case err != nil:
		return "", err
	}
	return compare(ctx, original, again, keep != "", before, moved)
}

// adapt prepares a run for the present programs, which may have been edited. It updates the lines that the run's faults
// name, and returns the options of the stage and a sentence for each line that has moved.
func adapt(
	ctx context.Context, on *open.System, folder run.Folder, before *run.Run,
) (options simulated.Options, moved []string, _ error) {
	record, err := rerun.ReadFolder(folder)
	if err != nil {
		return options, nil, err
	}
	scenario, err := scenarios.Parse(before.Details)
	if err != nil {
		return options, nil, err
	}
	plan := record.Plan(ctx, on.Programs.Built())
	if plan.Edited {
		for seed, fork := before.Seed, before.Fork; fork != nil; seed, fork = fork.Seed, fork.Of {
			plan.Follow.Forks = append(plan.Follow.Forks, seed)
		}
	}
	for i := range scenario.Plan {
		moved = append(moved, plan.Aim(&scenario.Plan[i].Fault)...)
	}
	if len(moved) > 0 {
		before.Details, err = scenario.JSON()
	}
	return simulated.Options{Trace: simulated.TraceLevelOf(*before), Follow: plan.Follow}, slices.Compact(moved), err
}

// Repeat repeats a whole run into folder.
func Repeat(
	ctx context.Context, on *open.System, before run.Run, options simulated.Options, folder run.Folder,
) error {
	running, err := simulated.Replay(ctx, on.Programs, before, options, folder)
	if err != nil {
		return err
	}
	if _, err = running.End(ctx); before.Ending().Kind == run.Exited && errors.Is(err, execution.ErrDied) {
		err = nil
	}
	return errors.Join(err, running.Stage().Close())
}

// WarnOfCheckpoints explains on log why a replay did not start at the latest checkpoint, if it did not.
func WarnOfCheckpoints(log io.Writer, start simulated.ReplayStart) {
	if start.Refused == nil {
		return
	}
	from := "the start"
	if start.From > 0 {
		from = runs.Seconds(start.From)
	}
	fmt.Fprintf(log, "simulated again from %s, because the later checkpoints are unusable: %v\n", from, start.Refused)
}
