// Package replay implements muster replay and muster fork. It repeats and forks the runs in run folders.
package replay

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/internal/runner/execution"
	"muster/internal/runner/rerun"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/progress"
	"muster/model/run"
	"muster/model/runfiles"
	"muster/scenarios"
	"muster/sim"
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

// Comparison repeats a run with the current sources, and compares the two runs.
type Comparison struct {
	Original run.Folder
	// Keep receives the new run, unless it is empty.
	Keep run.Folder
	// Prints are added to the programs, and Stdout receives their values.
	Prints         sim.Prints
	Stdout, Stderr io.Writer
}

// Run returns a report if the run has stayed the same. Otherwise the error has the code exit.Unexpected.
func (c Comparison) Run(ctx context.Context) (string, error) {
	original, keep := c.Original, c.Keep
	before, err := runs.Read(original)
	// Prints can show why programs did not start, which aborts a run.
	asksAboutAbort := len(c.Prints.Lines) > 0 && before.Ending().Kind == run.Aborted
	if err == nil && asksAboutAbort {
		err = cmp.Or(CheckSimulated(before), original.Intact(before))
	} else if err != nil || !simtestcore.Made(before) {
		before, err = Read(original, "replay")
	}
	if err != nil {
		return "", err
	}
	if err := CheckMachines(before, c.Prints.Machines); err != nil {
		return "", fmt.Errorf("--machine: %w", err)
	}
	if err := (runs.Moment{Duration: c.Prints.From}).Within("--from", before.Lasted); err != nil {
		return "", fmt.Errorf("%s: %w", original, err)
	}
	if c.Prints.Folder, err = os.Getwd(); err != nil { // a Go test runs in another folder
		return "", err
	}
	values := bufio.NewWriter(c.Stdout)
	defer values.Flush()
	printer, err := sim.NewPrinter(c.Prints, values, c.Stderr)
	if err != nil {
		return "", fmt.Errorf("--print %w", err)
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
		response, err := repeatTest(ctx, original, before, simtestcore.Recording{Prints: c.Prints}, again, c.Stderr)
		if err != nil {
			return "", err
		}
		fmt.Fprint(c.Stdout, response.Answer.Text)
		fmt.Fprint(c.Stderr, response.Answer.Notes)
		return c.compare(ctx, again, before, response.Moved)
	}
	on, err := c.open(ctx, before, printer)
	if err != nil {
		return "", err
	}
	options, moved, err := adapt(ctx, on, original, &before)
	if err != nil {
		return "", err
	}
	options.Printer = printer
	switch err = errors.Join(Repeat(ctx, on, before, options, again), values.Flush()); {
	case keep != "" && errors.Is(err, context.Canceled):
		return "", exit.Failedf("interrupted: the partial run is kept in %s", keep)
	case err != nil:
		return "", err
	}
	printer.NoteSilentLines()
	return c.compare(ctx, again, before, moved)
}

// open returns the run's system, with the prints.
func (c Comparison) open(ctx context.Context, before run.Run, printer *sim.Printer) (*open.System, error) {
	on, err := open.New(ctx, source.Of(before), c.Stderr)
	if err != nil || len(c.Prints.Lines) == 0 {
		return on, err
	}
	defer progress.IfSlow(c.Stderr, "building the programs with the prints …")()
	printing, err := on.Programs.WithPrints(ctx, printer)
	if err != nil {
		return nil, fmt.Errorf("--print: %w", err)
	}
	return on.WithPrograms(printing), nil
}

// CheckMachines returns an error unless a run has machines with these names.
func CheckMachines(r run.Run, names []string) error {
	var known []string
	for _, m := range r.Machines {
		known = append(known, m.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("unknown machine %q; choose one of %s", name, strings.Join(known, ", "))
		}
	}
	return nil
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
	_, err = running.End(ctx)
	diesAgain := before.Ending().Kind == run.Exited && errors.Is(err, execution.ErrDied)
	abortsAgain := before.Ending().Kind == run.Aborted && ctx.Err() == nil
	if diesAgain || abortsAgain { // the caller compares the runs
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
