package main

import (
	"context"
	"fmt"
	"math"
	"slices"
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
	table = "| defect | guided: found | median CPU s | random: found | median CPU s | guided / random |\n" +
		"|---|---|---|---|---|---|\n"
	for _, row := range append(slices.Clone(defects), "all") {
		if len(guided[row]) == 0 {
			continue
		}
		table += fmt.Sprintf("| %s | %s | %s | %s |\n", row, b.cells(guided[row]), b.cells(unguided[row]),
			b.ratio(median(guided[row]), median(unguided[row])))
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

// cells returns how many searches found the defect, and their median.
func (b *bench) cells(results []result) string {
	found := slices.DeleteFunc(slices.Clone(results), func(r result) bool { return r.failure == "" })
	middle := fmt.Sprintf("above %.0f", b.limit.Seconds())
	if m := median(results); !math.IsInf(m, 1) {
		middle = fmt.Sprintf("%.1f", m)
	}
	return fmt.Sprintf("%d of %d | %s", len(found), len(results), middle)
}

// median returns the upper median of the seconds to the first failure. A search that gave up counts as infinite.
func median(results []result) float64 {
	seconds := make([]float64, len(results))
	for i, r := range results {
		if seconds[i] = r.cpu.Seconds(); r.failure == "" {
			seconds[i] = math.Inf(1)
		}
	}
	slices.Sort(seconds)
	return seconds[len(seconds)/2]
}
