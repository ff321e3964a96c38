package main

import (
	"muster/model/run"
	"muster/reports"
	"muster/sim/trace"
)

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

// traceParting returns where the traces of two runs diverge. It returns nil for live runs and for traces that cannot be
// compared; muster diff gives the reason.
func traceParting(pair [2]run.Folder) []reports.Parting {
	d, err := differenceOf(string(pair[0]), string(pair[1]))
	if err != nil || d == nil || d.Left == nil && d.Right == nil {
		return nil
	}
	line := func(r *trace.Record) string {
		if r == nil {
			return "nothing more"
		}
		return r.Line()
	}
	if line(d.Left) == line(d.Right) {
		return nil // they parted in a detail that these traces only hash
	}
	return []reports.Parting{
		{At: d.At, Respect: "the trace (`muster diff` looks closer)", A: line(d.Left), B: line(d.Right)},
	}
}
