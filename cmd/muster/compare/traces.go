package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/cmd/muster/replay"
	tracecmd "muster/cmd/muster/trace"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/sim/trace"
	"muster/simtest/simtestcore"
)

// isTraceFile reports whether a path names a file with the header of a trace.
func isTraceFile(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	reader, err := trace.NewReader(file)
	if err == nil {
		reader.Close()
	}
	return err == nil
}

// compareTraceFiles compares a trace file with another, or with the trace of a run folder.
func (c Comparison) compareTraceFiles(ctx context.Context) error {
	if c.Messages {
		return errors.New("--messages needs two run folders; a trace file has no messages")
	}
	result := reports.Comparison{Report: regression.Report{Outcome: regression.NoWorse}, Pair: &reports.Pair{}}
	if err := c.addTraces(ctx, &result, c.Base, c.Changed); err != nil {
		return err
	}
	err := c.write(&result)
	return cmp.Or(err, exit.With(result.ExitCode(), nil))
}

// addTraces adds the first difference between the traces in two files or run folders.
func (c Comparison) addTraces(ctx context.Context, result *reports.Comparison, base, changed string) error {
	d, err := firstDifference(base, changed)
	if err != nil {
		return err
	}
	if d != nil && c.FullTrace {
		full, err := compareInFull(ctx, run.Folder(base), run.Folder(changed), d, c.Stderr)
		if err != nil {
			fmt.Fprintf(c.Stderr,
				"comparing the stored traces, because the runs cannot be repeated with full traces: %v\n", err)
		}
		d = cmp.Or(full, d)
	}
	switch {
	case d == nil:
		result.Pair.SameTrace = true
	case d.CommandsOnly:
		result.Notes = append(result.Notes,
			"The traces are identical, except for the arguments that programs were started with.")
	default:
		explained := strings.TrimSuffix(d.Explain("base", "changed"), "\n")
		canRepeat := !c.FullTrace && !isTraceFile(base) && !isTraceFile(changed)
		if canRepeat && d.BeganEarlier() {
			explained += "\nTo see the first difference, add --full-trace."
		}
		shown := regression.Difference{At: d.At, Records: strings.Split(explained, "\n")}
		shown.Kind = "the traces differ"
		shown.Where = "at " + words.Seconds(d.At)
		if d.Left == nil && d.Right == nil {
			shown.Where = "in events that were not stored, such as packets"
		}
		result.Exact.Differences = append(result.Exact.Differences, shown)
	}
	return nil
}

// firstDifference compares two trace files, or the traces of two run folders. It returns nil if they are identical.
func firstDifference(base, changed string) (*trace.Difference, error) {
	left, err := tracecmd.Open(base)
	if err != nil {
		return nil, err
	}
	defer left.Close()
	right, err := tracecmd.Open(changed)
	if err != nil {
		return nil, err
	}
	defer right.Close()
	d, err := trace.CompareBehaviour(left, right)
	if err != nil {
		return nil, fmt.Errorf("comparing %s (left) and %s (right): %w", base, changed, err)
	}
	return d, nil
}

// afterDivergence is how far runs are repeated past their divergence, to show what each does next.
const afterDivergence = time.Second

// compareInFull repeats two runs with full traces until just after they diverge, and compares the new traces. It
// returns nil for trace files and for traces that are already full.
func compareInFull(
	ctx context.Context, base, changed run.Folder, seen *trace.Difference, log io.Writer,
) (*trace.Difference, error) {
	scratch, err := os.MkdirTemp("", "muster-compare-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	var repeated [2]run.Folder
	for i, folder := range []run.Folder{base, changed} {
		before, err := folder.ReadRun()
		if err != nil || simulated.TraceLevelOf(before) == trace.Full {
			return nil, nil
		}
		until := before.Lasted
		if seen.Left != nil || seen.Right != nil {
			until = min(until, seen.At+afterDivergence)
		}
		repeated[i] = run.Folder(filepath.Join(scratch, fmt.Sprint(i)))
		if err := repeatInFull(ctx, folder, before, until, repeated[i], log); err != nil {
			return nil, fmt.Errorf("%s: %w", folder, err)
		}
	}
	return simulated.FirstDifference(repeated[0], repeated[1])
}

// repeatInFull repeats a run into folder with a full trace, at least up to until. It fails if a guest has changed.
func repeatInFull(
	ctx context.Context, original run.Folder, before run.Run, until time.Duration, folder run.Folder, log io.Writer,
) error {
	if simtestcore.Made(before) {
		_, err := replay.ReproduceTest(ctx, original, before, simtestcore.Recording{Trace: trace.Full}, folder, log)
		return err
	}
	if err := replay.CheckRepeatable(before); err != nil {
		return err
	}
	on, err := open.Again(ctx, before, log)
	if err != nil {
		return err
	}
	replayer, err := simulated.NewReplayer(on.Programs, original)
	if err != nil {
		return err
	}
	execution, err := replayer.Restart(ctx, simulated.Options{Trace: trace.Full}, folder)
	if err != nil {
		return err
	}
	err = execution.To(ctx, until)
	return errors.Join(err, execution.Abandon(), execution.Stage().Close())
}
