package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

func newReplayCommand() *cobra.Command {
	var keep string
	var visit visit
	command := &cobra.Command{
		Use:   "replay RUN_FOLDER",
		Short: "Repeat a simulated run and compare it bit for bit, or inspect a moment of it",
		Long: `Repeats a run and compares the traces bit for bit. It uses the scenario and seed stored in the run
folder, even if the catalog has changed since. The guests are built from the current sources.

--until shows the state of the world at a moment: machines, each node's view of the cluster, faults, connections, the
latest output, and the clients' pending operations.

--from shows the trace from a moment on, for one second or up to --to. It has full detail, even if the run kept only
the default trace.

The first such visit simulates from the start, unless the run was made with muster simulate --checkpoints. It saves a
checkpoint of about 2 MB every two simulated seconds. Later visits by the same build of muster start from the nearest
checkpoint and take less than a second. --checkpoints saves them for the whole run; muster prune deletes them.

Exit codes: 0 the runs are the same, or the moment was shown; 1 they differ (the first differing record is printed);
2 the run could not be repeated.`,
		Example: `  muster replay runs/leader-isolated-seed7
  muster replay runs/leader-isolated-seed7 --out again        # and keep the new run
  muster replay runs/leader-isolated-seed7 --until 34.2s      # the state of the world at 34.2 s
  muster replay runs/leader-isolated-seed7 --from 16s --to 16.5s --machine n2 --kind net`,
		Args: wants(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if err := visit.check(command); err != nil {
				return err
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := run.Folder(filepath.Clean(arguments[0]))
			if visit.wanted(command) {
				return visit.make(command, folder)
			}
			return replay(command, folder, keep)
		},
	}
	command.Flags().StringVarP(&keep, "out", "o", "", "keep the new run in this `folder`")
	visit.flagOn(command)
	return command
}

// replay repeats a run and compares the two. It keeps the new run in the folder keep, if that is not empty.
func replay(command *cobra.Command, original run.Folder, keep string) error {
	before, err := runAt(original)
	if err != nil {
		return fmt.Errorf("%s: no run to replay: %w", original, err)
	}
	if err := replayable(before); err != nil {
		return fmt.Errorf("%s: %w", original, err)
	}
	if sameFolder(string(original), keep) {
		return fmt.Errorf(
			"--out %s: the new run would overwrite the original: want another folder", keep)
	}
	if err := original.Intact(before); err != nil {
		return err
	}
	programs, err := programsAsOf(command, before)
	if err != nil {
		return err
	}
	again := run.Folder(keep)
	if keep == "" {
		scratch, err := os.MkdirTemp("", "muster-replay-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(scratch)
		again = run.Folder(scratch)
	}
	options := simulated.Options{Trace: simulated.TraceLevelOf(before)}
	err = makeAgain(command.Context(), programs, before, options, again)
	switch {
	case keep != "" && errors.Is(err, context.Canceled):
		return &statusError{exitFailed, fmt.Errorf("interrupted: the partial run is kept in %s", keep)}
	case err != nil:
		return err
	}
	if err := sameRun(original, again); err != nil {
		return err
	}
	fmt.Fprintf(command.OutOrStdout(), "%s: the same run, bit for bit: %d trace records, %s\n", original,
		before.TraceRecords, before.TraceHash)
	return nil
}

// sameFolder reports whether two paths name the same existing folder.
func sameFolder(one, other string) bool {
	first, err := os.Stat(one)
	if err != nil {
		return false
	}
	second, err := os.Stat(other)
	return err == nil && os.SameFile(first, second)
}

// makeAgain repeats a whole run into folder.
func makeAgain(
	ctx context.Context, programs *simulated.Programs, before run.Run, options simulated.Options, folder run.Folder,
) error {
	play, err := simulated.Again(ctx, programs, before, options, folder)
	if err != nil {
		return err
	}
	if _, err = play.End(ctx); died(before) && errors.Is(err, scenarios.ErrDied) {
		err = nil
	}
	return errors.Join(err, play.Stage().Close())
}

// replayable returns an error if a run cannot be repeated.
func replayable(before run.Run) error {
	if before.Stage != scenarios.StageSimulated {
		return fmt.Errorf(
			"it ran on the %s stage, in real time: only simulated runs can be replayed (%s runs it again)",
			before.Stage, before.Replay)
	}
	if before.Interrupted != "" && !died(before) {
		return fmt.Errorf("it was interrupted, so there is no whole run to compare with: %s", before.Interrupted)
	}
	_, err := scenarios.Parse(before.Details)
	return err
}

// sameRun compares two runs bit for bit. If they differ, the error gives the first difference and the guests and
// versions that changed.
func sameRun(one, other run.Folder) error {
	before, err := one.ReadRun()
	if err != nil {
		return err
	}
	now, err := other.ReadRun()
	if err != nil {
		return err
	}
	if before.TraceHash == now.TraceHash && before.TraceRecords == now.TraceRecords {
		return nil
	}
	text := fmt.Sprintf("the traces differ: %s (%d records) and %s (%d records)",
		before.TraceHash, before.TraceRecords, now.TraceHash, now.TraceRecords)
	for _, guest := range now.Guests {
		for _, old := range before.Guests {
			if old.Name == guest.Name && old.SHA256 != guest.SHA256 {
				text += fmt.Sprintf("\n  the guest %s is another build: %.12s then, %.12s now",
					guest.Name, old.SHA256, guest.SHA256)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(now.Versions)) {
		if was, is := before.Versions[name], now.Versions[name]; was != is && was != "" {
			text += fmt.Sprintf("\n  %s was %s then, and is %s now", name, was, is)
		}
	}
	difference, err := simulated.FirstDifference(one, other)
	switch {
	case err != nil:
		text += fmt.Sprintf("\n  the first difference cannot be located: %v", err)
	case difference != nil:
		text += "\n  " + difference.String()
	}
	return unexpected("%s", text)
}
