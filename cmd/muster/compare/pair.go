package compare

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"muster/cmd/muster/replay"
	tracecmd "muster/cmd/muster/trace"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/reports"
)

// singleRun is the only run of one side.
type singleRun struct {
	folder run.Folder
	run.Run
}

// addPair sets the runs side by side, if each side is a single run of the same scenario. Otherwise it fails only if an
// option needs such runs.
func (c Comparison) addPair(ctx context.Context, result *reports.Comparison) error {
	pair, err := findPair(c.Base, c.Changed)
	isRequired := c.Messages || c.FullTrace || c.FailOnDifference
	if err != nil && isRequired {
		return err
	} else if err != nil {
		return nil
	}
	if c.Messages {
		if err := decodePair(ctx, pair, c.Stderr); err != nil {
			return err
		}
	}
	result.Pair = &reports.Pair{}
	err = c.addTraces(ctx, result, string(pair[0].folder), string(pair[1].folder))
	if err != nil && (c.FullTrace || c.FailOnDifference) {
		return err
	} else if err != nil && replay.CheckSimulated(pair[0].Run) == nil {
		result.Notes = append(result.Notes, fmt.Sprintf("The traces cannot be compared: %v.", err))
	}
	if err = result.AddRuns(ctx, pair[0].folder, pair[1].folder); err != nil && !isRequired {
		fmt.Fprintf(c.Stderr, "the runs cannot be shown side by side: %v\n", err)
		return nil
	}
	return err
}

// findPair returns the runs at two paths. Each must hold exactly one intact run, of the same scenario.
func findPair(base, changed string) (pair [2]singleRun, _ error) {
	for i, path := range []string{base, changed} {
		found, err := find(path)
		if err != nil || len(found) != 1 {
			return pair, fmt.Errorf("--messages, --full-trace and --fail-on-difference need a single run on each "+
				"side, but %s is not one", path)
		}
		r, err := found[0].ReadRun()
		if err := cmp.Or(err, found[0].Intact(r)); err != nil {
			return pair, err
		}
		pair[i] = singleRun{found[0], r}
	}
	if pair[0].Scenario != pair[1].Scenario {
		return pair, fmt.Errorf("both runs must have the same scenario, but %s has %s and %s has %s",
			base, pair[0].Scenario, changed, pair[1].Scenario)
	}
	return pair, nil
}

// decodePair decodes the messages of each run that has none yet. If one run already has messages, it decodes the other
// around the same time, or around the end of the shorter run if that is earlier.
func decodePair(ctx context.Context, pair [2]singleRun, log io.Writer) error {
	var around runs.Moment
	for _, r := range pair {
		kept, _ := r.folder.ReadMessages(r.Run) // Messages reports a damaged file
		around.Duration = max(around.Duration, kept.Around)
	}
	around.Duration = min(around.Duration, pair[0].Lasted, pair[1].Lasted)
	for _, r := range pair {
		if _, err := tracecmd.Messages(ctx, r.folder, around, around.Duration, log); err != nil {
			return fmt.Errorf("messages of %s: %w", r.folder, err)
		}
	}
	return nil
}
