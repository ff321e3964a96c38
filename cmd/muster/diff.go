package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/exit"
	"muster/internal/replay"
	"muster/internal/system"
	"muster/model/run"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

func newDiffCommand() *cobra.Command {
	var asWritten bool
	command := &cobra.Command{
		Use:   "diff RUN RUN",
		Short: "Explain the first difference between two simulated runs",
		Long: `Compares the traces of two runs and explains where they first behave differently: the time, the machine,
what each run did, and a few records of context. A RUN is a run folder or a file from muster run --trace. Differences
in the programs' command lines alone do not count.

Only full traces (--trace full) are sure to show the very first difference. Runs with less detail are therefore
repeated with full traces, up to their first recorded difference. --as-written skips that step.

Exit codes: 0 they are the same; 1 they differ; 2 they cannot be compared.`,
		Example: `  muster diff runs/calm-seed1 runs/calm-seed1-again
  muster run ./server --trace one.trace && muster run ./server --trace two.trace && muster diff one.trace two.trace`,
		Args: needs(2, 2, "two runs: folders of simulated ones, or trace files"),
		RunE: func(command *cobra.Command, paths []string) error {
			if err := checkComparable(run.Folder(paths[0]), run.Folder(paths[1])); err != nil {
				return err
			}
			difference, err := differenceOf(paths[0], paths[1])
			if err != nil {
				return err
			}
			if difference == nil {
				fmt.Fprintln(command.OutOrStdout(), "the same, bit for bit")
				return nil
			}
			contrast(command.OutOrStdout(), run.Folder(paths[0]), run.Folder(paths[1]))
			if !asWritten {
				closer, err := compareInFull(command, run.Folder(paths[0]), run.Folder(paths[1]), difference)
				if err != nil {
					fmt.Fprintf(command.ErrOrStderr(),
						"comparing the traces as written, since the runs cannot be repeated in full: %v\n", err)
				} else if closer != nil {
					difference = closer
				}
			}
			fmt.Fprint(command.OutOrStdout(), difference.Explain(paths[0], paths[1]))
			if difference.CommandsOnly {
				return nil
			}
			return &exit.Error{Code: exit.Unexpected}
		},
	}
	command.Flags().BoolVar(&asWritten, "as-written", false, "compare the traces as they are; do not repeat the runs")
	return command
}

// differenceOf compares two trace files, or those of run folders.
func differenceOf(one, other string) (*trace.Difference, error) {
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

// compareInFull repeats two runs with full traces until just after they diverge, and compares those traces. It returns
// nil for files of muster run and for traces that are already full.
func compareInFull(command *cobra.Command, one, other run.Folder, seen *trace.Difference) (*trace.Difference, error) {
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
		if err := replay.Repeatable(before); err != nil {
			return nil, fmt.Errorf("%s: %w", folder, err)
		}
		until := before.Lasted
		if seen.Left != nil || seen.Right != nil {
			until = min(until, seen.At+diffContext)
		}
		again := run.Folder(filepath.Join(scratch, fmt.Sprint(i)))
		if err := makeFull(command, before, until, again); err != nil {
			return nil, fmt.Errorf("%s: %w", folder, err)
		}
		folders = append(folders, again)
	}
	return simulated.FirstDifference(folders[0], folders[1])
}

// makeFull repeats a run into folder with a full trace, up to until. It fails if a guest has changed.
func makeFull(command *cobra.Command, before run.Run, until time.Duration, folder run.Folder) error {
	on, err := system.Reopen(command.Context(), before, command.ErrOrStderr())
	if err != nil {
		return err
	}
	for i, guest := range on.Programs.Guests() {
		if i >= len(before.Guests) || before.Guests[i].SHA256 != guest.SHA256 {
			return fmt.Errorf("it had another build of the guest %s", guest.Name)
		}
	}
	play, err := simulated.Again(command.Context(), on.Programs, before, simulated.Options{Trace: trace.Full}, folder)
	if err != nil {
		return err
	}
	err = play.To(command.Context(), until)
	return errors.Join(err, play.Abandon(), play.Stage().Close())
}

// checkComparable returns an error if two run folders are of different scenarios, or if one is damaged.
func checkComparable(one, other run.Folder) error {
	left, err := one.ReadRun()
	if err != nil {
		return nil // a file of muster run; openTrace rejects anything else
	}
	right, err := other.ReadRun()
	if err != nil {
		return nil
	}
	if left.Scenario != right.Scenario {
		return fmt.Errorf("%s is a run of %s, %s of %s: want two runs of the same scenario, others cannot be compared",
			one, left.Scenario, other, right.Scenario)
	}
	return errors.Join(one.Intact(left), other.Intact(right))
}

// contrast prints which seeds and programs differ between two run folders.
func contrast(out io.Writer, one, other run.Folder) {
	left, err := one.ReadRun()
	if err != nil {
		return // a file of muster run
	}
	right, err := other.ReadRun()
	if err != nil {
		return
	}
	if left.Seed != right.Seed {
		fmt.Fprintf(out, "Not the same seed: %d and %d.\n", left.Seed, right.Seed)
	}
	for i := range min(len(left.Guests), len(right.Guests)) {
		if l, r := left.Guests[i], right.Guests[i]; l.SHA256 != r.SHA256 {
			fmt.Fprintf(out, "Not the same program: %s, build %.12s, and %s, build %.12s.\n", l.Name,
				l.SHA256, r.Name, r.SHA256)
		}
	}
}
