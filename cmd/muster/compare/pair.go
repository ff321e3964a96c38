package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"muster/cmd/muster/replay"
	tracecmd "muster/cmd/muster/trace"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/reports"
	"muster/sim/trace"
)

var errNoPair = errors.New("--messages needs exactly one run on each side, both with the same scenario and seed")

// findPair returns the runs at two paths. Each must hold exactly one intact run, with the same scenario and initial
// seed. The initial seed of a fork is that of its original run.
func findPair(baseline, current string) (pair [2]run.Folder, ok bool) {
	var both [2]run.Run
	for i, path := range []string{baseline, current} {
		found, err := find(path)
		if err != nil || len(found) != 1 {
			return pair, false
		}
		pair[i] = found[0]
		if both[i], err = pair[i].ReadRun(); err != nil || pair[i].Intact(both[i]) != nil {
			return pair, false
		}
		for past := both[i].Fork; past != nil; past = past.Of {
			both[i].Seed = past.Seed
		}
	}
	return pair, both[0].Scenario == both[1].Scenario && both[0].Seed == both[1].Seed
}

// decodePair decodes the messages of each run that has none yet. If one run already has messages, it decodes the other
// around the same time, or around the end of the shorter run if that is earlier.
func decodePair(ctx context.Context, pair [2]run.Folder, log io.Writer) error {
	var around runs.Moment
	shorter := time.Duration(math.MaxInt64)
	for _, folder := range pair {
		if r, err := folder.ReadRun(); err == nil {
			kept, _ := folder.ReadMessages(r) // inspect.Messages reports a damaged file
			around.Duration, shorter = max(around.Duration, kept.Around), min(shorter, r.Lasted)
		}
	}
	around.Duration = min(around.Duration, shorter)
	for _, folder := range pair {
		if _, err := tracecmd.Messages(ctx, folder, around, around.Duration, log); err != nil {
			return fmt.Errorf("messages of %s: %w", folder, err)
		}
	}
	return nil
}

// describePair returns two runs side by side, in Markdown.
func describePair(ctx context.Context, pair [2]run.Folder) (string, error) {
	var text strings.Builder
	divergences, remark := traceDivergence(pair)
	if err := reports.WritePair(ctx, &text, pair[0], pair[1], divergences...); err != nil {
		return "", err
	}
	return text.String() + remark, nil
}

// traceDivergence returns where the traces of two runs diverge, or a remark if no time can be named. It returns neither
// for equal traces and for live runs.
func traceDivergence(pair [2]run.Folder) (divergences []reports.Parting, remark string) {
	for _, folder := range pair {
		if r, err := folder.ReadRun(); err != nil || replay.CheckSimulated(r) != nil {
			return nil, ""
		}
	}
	d, err := tracecmd.FirstDifference(string(pair[0]), string(pair[1]))
	switch {
	case err != nil:
		return nil, fmt.Sprintf("\nThe traces cannot be compared: %v\n", err)
	case d == nil || d.CommandsOnly:
		return nil, ""
	case d.Left == nil && d.Right == nil:
		return nil, "\nThe traces differ only in events that were not stored, such as packets. " +
			"`muster diff` finds the first one.\n"
	}
	line := func(r *trace.Record) string {
		if r == nil {
			return "no further records"
		}
		return r.Line()
	}
	p := reports.Parting{
		At: d.At, Respect: "the trace (`muster diff` gives more detail)", A: line(d.Left), B: line(d.Right),
	}
	if p.A == p.B {
		p.Respect = "the trace, at or before this time, in events that were not stored (`muster diff` finds them)"
		p.A, p.B = fmt.Sprintf("%d records so far", d.LeftIndex), fmt.Sprintf("%d records so far", d.RightIndex)
	}
	return []reports.Parting{p}, ""
}
