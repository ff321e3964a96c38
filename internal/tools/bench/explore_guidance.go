package main

import (
	"context"
	"fmt"
	"math"
	"slices"

	"muster/internal/base/markdown"
	"muster/internal/base/stats"
)

// fixed are the defects that guidance is measured on. Each needs different faults to show.
var fixed = []string{
	"consensus/ackOnStepDown", "consensus/wallClockLease", "consensus/snapshotTwice", "storage/neverSync",
	"connected/redoUnwanted",
}

// guidance compares guided searches with unguided ones.
func (b *bench) guidance(ctx context.Context, defects []string) (table string, err error) {
	if len(defects) == 0 {
		defects = fixed
	}
	subjects, err := withDefects(ctx, defects)
	if err != nil {
		return "", err
	}
	guided, unguided := map[string][]result{}, map[string][]result{}
	for i := range b.searches * len(defects) {
		s, seed := subjects[i%len(defects)], b.seed+uint64(i)
		var with, without result
		if with, err = b.search(ctx, s, seed, false); err != nil {
			break
		}
		if without, err = b.search(ctx, s, seed, true); err != nil {
			break
		}
		for _, row := range []string{s.name, "all"} {
			guided[row], unguided[row] = append(guided[row], with), append(unguided[row], without)
		}
	}
	table = markdown.Header("defect", "guided: found", "median CPU s", "random: found", "median CPU s",
		"guided / random")
	for _, row := range append(slices.Clone(defects), "all") {
		if len(guided[row]) == 0 {
			continue
		}
		with, without := secondsToFailure(guided[row]), secondsToFailure(unguided[row])
		table += markdown.Row(row, countFound(guided[row]), b.seconds(with), countFound(unguided[row]),
			b.seconds(without), b.ratio(with, without))
	}
	return table + fmt.Sprintf("\nSeeds start at %d. A search gave up after %v of CPU time.\n", b.seed, b.limit), err
}

// ratio divides two medians. An infinite median is only known to be above the limit.
func (b *bench) ratio(with, without float64) string {
	switch {
	case math.IsInf(with, 1):
		return "unknown"
	case math.IsInf(without, 1):
		return fmt.Sprintf("below %.2f", with/b.limit.Seconds())
	}
	return fmt.Sprintf("%.2f", with/without)
}

func countFound(results []result) string {
	found := slices.DeleteFunc(slices.Clone(results), func(r result) bool { return r.failure == "" })
	return fmt.Sprintf("%d of %d", len(found), len(results))
}

func (b *bench) seconds(median float64) string {
	if math.IsInf(median, 1) {
		return "above " + wholeSeconds(b.limit)
	}
	return fmt.Sprintf("%.1f", median)
}

// secondsToFailure returns the median over some searches. A search that gave up counts as infinite.
func secondsToFailure(results []result) float64 {
	seconds := make([]float64, len(results))
	for i, r := range results {
		if seconds[i] = r.cpu.Seconds(); r.failure == "" {
			seconds[i] = math.Inf(1)
		}
	}
	return stats.UpperMedian(seconds)
}
