package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"muster/checker/exit"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// verify repeats a run and compares it with the first. If they differ, it repeats both with full traces to find the
// exact packet or wake-up. It keeps the folders that differ.
func (r Runner) verify(ctx context.Context, first Result) error {
	j := first.Job
	// A run that ended early is expected to do so again, and the comparison shows whether it did.
	repeat := func(options simulated.Options, suffix run.Folder) (run.Folder, error) {
		again := scenarios.Job{Scenario: j.Scenario, Seed: j.Seed, Folder: j.Folder + suffix}
		result, _ := read(ctx, again, Runner{System: r.System, Options: options}.drive(ctx, again))
		if result.Err != nil {
			return "", fmt.Errorf("repeating the run: %w", result.Err)
		}
		return again.Folder, nil
	}
	compare := func(earlier run.Folder, options simulated.Options, suffix run.Folder) error {
		again, err := repeat(options, suffix)
		if err == nil {
			err = SameRun(earlier, again)
		}
		if err != nil {
			return err
		}
		return os.RemoveAll(string(again))
	}
	differs := compare(j.Folder, r.Options, "-again")
	if !errors.As(differs, new(*exit.Error)) {
		return differs
	}
	detailed := r.Options
	detailed.Trace = trace.Full
	full, err := repeat(detailed, "-full")
	if err == nil {
		err = compare(full, detailed, "-full-again")
	}
	if err != nil {
		return err
	}
	return differs
}

// SameRun compares two runs bit for bit. If they differ, the error has the code exit.Unexpected, and gives the first
// difference and the guests and versions that changed.
func SameRun(one, other run.Folder) error {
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
				text += fmt.Sprintf("\n  the program %s changed from %.12s to %.12s", guest.Name, old.SHA256,
					guest.SHA256)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(now.Versions)) {
		if was, is := before.Versions[name], now.Versions[name]; was != is && was != "" {
			text += fmt.Sprintf("\n  %s changed from %s to %s", name, was, is)
		}
	}
	difference, err := simulated.FirstDifference(one, other)
	switch {
	case err != nil:
		text += fmt.Sprintf("\n  the first difference cannot be located: %v", err)
	case difference != nil:
		text += "\n  " + difference.String()
	}
	return exit.Unexpectedf("%s", text)
}
