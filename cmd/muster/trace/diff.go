package trace

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"muster/checker/exit"
	"muster/cmd/muster/replay"
	"muster/internal/runner/simulated"
	"muster/internal/runner/stage/rerun"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/model/words"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// Diff explains the first difference between two simulated runs.
type Diff struct {
	// Left and Right are run folders or trace files.
	Left, Right string
	// AsWritten compares the stored traces only. Otherwise runs with less than a full trace are repeated with one.
	AsWritten      bool
	Stdout, Stderr io.Writer
}

// Run prints the difference. The error has the code exit.Unexpected if the runs behave differently.
func (d Diff) Run(ctx context.Context) error {
	left, right := run.Folder(d.Left), run.Folder(d.Right)
	if err := checkComparable(left, right); err != nil {
		return err
	}
	difference, err := FirstDifference(d.Left, d.Right)
	if err != nil {
		return err
	}
	if difference == nil {
		fmt.Fprintln(d.Stdout, "the same, bit for bit")
		return nil
	}
	printInputs(d.Stdout, left, right)
	if !d.AsWritten {
		exact, err := compareInFull(ctx, left, right, difference, d.Stderr)
		if err != nil {
			fmt.Fprintf(d.Stderr,
				"comparing the stored traces, because the runs cannot be repeated with full traces: %v\n", err)
		} else if exact != nil {
			difference = exact
		}
	}
	inSingleLines(difference)
	fmt.Fprint(d.Stdout, difference.Explain(d.Left, d.Right))
	if difference.CommandsOnly {
		return nil
	}
	return &exit.Error{Code: exit.Unexpected}
}

// FirstDifference compares two trace files, or the traces of two run folders. It returns nil if they are identical.
func FirstDifference(one, other string) (*trace.Difference, error) {
	left, err := openTrace(one)
	if err != nil {
		return nil, err
	}
	defer left.Close()
	right, err := openTrace(other)
	if err != nil {
		return nil, err
	}
	defer right.Close()
	difference, err := trace.CompareBehaviour(left, right)
	if err != nil {
		return nil, fmt.Errorf("comparing %s (left) and %s (right): %w", one, other, err)
	}
	return difference, nil
}

// diffContext is how far runs are repeated past their divergence, to show what each does next.
const diffContext = time.Second

// compareInFull repeats two runs with full traces until just after they diverge, and compares the new traces. It
// returns nil for trace files and for traces that are already full.
func compareInFull(
	ctx context.Context, one, other run.Folder, seen *trace.Difference, log io.Writer,
) (*trace.Difference, error) {
	scratch, err := os.MkdirTemp("", "muster-diff-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	var folders []run.Folder
	for i, folder := range []run.Folder{one, other} {
		before, err := folder.ReadRun()
		if err != nil || simulated.TraceLevelOf(before) == trace.Full {
			return nil, nil
		}
		again := run.Folder(filepath.Join(scratch, fmt.Sprint(i)))
		folders = append(folders, again)
		if simtestcore.Made(before) {
			full := simtestcore.Recording{Trace: trace.Full}
			if _, err := replay.ReproduceTest(ctx, folder, before, full, again, log); err != nil {
				return nil, err
			}
			continue
		}
		if err := replay.CheckRepeatable(before); err != nil {
			return nil, fmt.Errorf("%s: %w", folder, err)
		}
		until := before.Lasted
		if seen.Left != nil || seen.Right != nil {
			until = min(until, seen.At+diffContext)
		}
		if err := repeatInFull(ctx, folder, before, until, again, log); err != nil {
			return nil, fmt.Errorf("%s: %w", folder, err)
		}
	}
	return simulated.FirstDifference(folders[0], folders[1])
}

// repeatInFull repeats a run into folder with a full trace, up to until. It fails if a guest has changed.
func repeatInFull(
	ctx context.Context, original run.Folder, before run.Run, until time.Duration, folder run.Folder, log io.Writer,
) error {
	on, err := open.Again(ctx, before, log)
	if err != nil {
		return err
	}
	for i, guest := range on.Programs.Guests() {
		if i >= len(before.Guests) || before.Guests[i].SHA256 != guest.SHA256 {
			err := fmt.Errorf("%w %s; run it again", simulated.ErrOtherBuild, guest.Name)
			return simulated.NameRelease(err, before)
		}
	}
	options := simulated.Options{Trace: trace.Full}
	if options.Follow, err = rerun.Followed(original); err != nil {
		return err
	}
	execution, err := simulated.Replay(ctx, on.Programs, before, options, folder)
	if err != nil {
		return err
	}
	err = execution.To(ctx, until)
	return errors.Join(err, abandon(execution))
}

// checkComparable returns an error if two run folders are of different scenarios, or if one is damaged.
func checkComparable(one, other run.Folder) error {
	left, err := one.ReadRun()
	if err != nil {
		return nil // a trace file; openTrace rejects anything else
	}
	right, err := other.ReadRun()
	if err != nil {
		return nil
	}
	if left.Scenario != right.Scenario {
		return fmt.Errorf("both runs must have the same scenario, but %s has %s and %s has %s",
			one, left.Scenario, other, right.Scenario)
	}
	return errors.Join(one.Intact(left), other.Intact(right))
}

// printInputs prints which seeds and programs differ between two run folders.
func printInputs(out io.Writer, one, other run.Folder) {
	left, err := one.ReadRun()
	if err != nil {
		return // a trace file
	}
	right, err := other.ReadRun()
	if err != nil {
		return
	}
	if left.Seed != right.Seed {
		fmt.Fprintf(out, "The seeds differ: %d and %d.\n", left.Seed, right.Seed)
	}
	for i := range min(len(left.Guests), len(right.Guests)) {
		if l, r := left.Guests[i], right.Guests[i]; l.SHA256 != r.SHA256 {
			fmt.Fprintf(out, "The programs differ: %s (build %.12s) and %s (build %.12s).\n", l.Name,
				l.SHA256, r.Name, r.SHA256)
		}
	}
}

// inSingleLines escapes the newlines that programs have put into the records of a difference.
func inSingleLines(d *trace.Difference) {
	for _, record := range []*trace.Record{d.Left, d.Right} {
		if record != nil {
			record.Text = words.OneLine(record.Text)
		}
	}
	for _, records := range [][]trace.Record{d.Before, d.LeftAfter, d.RightAfter} {
		for i := range records {
			records[i].Text = words.OneLine(records[i].Text)
		}
	}
}
