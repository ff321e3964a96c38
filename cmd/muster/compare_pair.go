package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/internal/replay"
	"muster/model/run"
	"muster/reports"
	"muster/sim/trace"
)

var errNoPair = errors.New("--messages wants one run on each side, both of the same scenario and seed")

// pairAt returns the runs at two paths. Each must hold exactly one intact run, with the same scenario and initial seed.
// The initial seed of a fork is that of its original run.
func pairAt(paths []string) (pair [2]run.Folder, ok bool) {
	var runs [2]run.Run
	for i, path := range paths {
		found, err := run.Find(path)
		if err != nil || len(found) != 1 {
			return pair, false
		}
		pair[i] = found[0]
		if runs[i], err = pair[i].ReadRun(); err != nil || pair[i].Intact(runs[i]) != nil {
			return pair, false
		}
		for past := runs[i].Fork; past != nil; past = past.Of {
			runs[i].Seed = past.Seed
		}
	}
	return pair, runs[0].Scenario == runs[1].Scenario && runs[0].Seed == runs[1].Seed
}

// decodePair decodes the messages that two runs lack. If one run has some already, that chooses the time, up to
// the end of the shorter run.
func decodePair(command *cobra.Command, pair [2]run.Folder) error {
	var around moment
	shorter := time.Duration(math.MaxInt64)
	for _, folder := range pair {
		if r, err := folder.ReadRun(); err == nil {
			kept, _ := folder.ReadMessages(r) // messagesFrom reports damage
			around.Duration, shorter = max(around.Duration, kept.Around), min(shorter, r.Lasted)
		}
	}
	around.Duration = min(around.Duration, shorter)
	for _, folder := range pair {
		if _, err := messagesFrom(command, folder, &around, around.Duration); err != nil {
			return fmt.Errorf("messages of %s: %w", folder, err)
		}
	}
	return nil
}

// pairInWords returns two runs side by side, in Markdown.
func pairInWords(ctx context.Context, pair [2]run.Folder) (string, error) {
	var text strings.Builder
	partings, remark := traceParting(pair)
	if err := reports.WritePair(ctx, &text, pair[0], pair[1], partings...); err != nil {
		return "", err
	}
	return text.String() + remark, nil
}

// shortenForPair leaves out the figures that are the same, and the violations that the runs side by side tell.
func shortenForPair(c *reports.Comparison) {
	c.Figures = slices.DeleteFunc(c.Figures, func(f reports.FigureChange) bool { return f.Judgement == reports.Same })
	for i, v := range c.Verdicts {
		if v.Current.Violated > 0 {
			c.Verdicts[i].Current.Example = ""
		}
	}
}

// traceParting returns where the traces of two runs diverge, or a remark if no time can be named. It returns neither
// for equal traces and for live runs.
func traceParting(pair [2]run.Folder) (partings []reports.Parting, remark string) {
	for _, folder := range pair {
		if r, err := folder.ReadRun(); err != nil || replay.Simulated(r) != nil {
			return nil, ""
		}
	}
	d, err := differenceOf(string(pair[0]), string(pair[1]))
	switch {
	case err != nil:
		return nil, fmt.Sprintf("\nThe traces are not compared: %v\n", err)
	case d == nil || d.CommandsOnly:
		return nil, ""
	case d.Left == nil && d.Right == nil:
		return nil, "\nThe traces differ only in what they hash, such as packets: `muster diff` finds where.\n"
	}
	line := func(r *trace.Record) string {
		if r == nil {
			return "nothing more"
		}
		return r.Line()
	}
	p := reports.Parting{At: d.At, Respect: "the trace (`muster diff` looks closer)", A: line(d.Left), B: line(d.Right)}
	if p.A == p.B {
		p.Respect = "the trace, or earlier, in what it only hashes (`muster diff` finds the moment)"
		p.A, p.B = fmt.Sprintf("%d records so far", d.LeftIndex), fmt.Sprintf("%d records so far", d.RightIndex)
	}
	return []reports.Parting{p}, ""
}
