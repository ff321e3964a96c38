package test

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"muster/internal/search/reduce"
	"muster/model/minimize"
	"muster/sim"
	"muster/sim/machine"
)

// Flake is one way in which a test fails, reduced to the delays that it needs.
type Flake struct {
	Case
	// Test is the execution of that case, and Delayed holds its delays as they occurred.
	Test    *Test
	Delayed []sim.Delay
	// Level is the level at which the search saw the failure.
	Level time.Duration
	// Reduced is false if the reduction was Interrupted, or the failure did not recur. The case is then the one that
	// the search drew, and Repeats is 0.
	Reduced, Interrupted bool
	// Repeats is how many of OtherSeeds seeds fail in the same way with the case's delays.
	Repeats int
}

// OtherSeeds is the number of seeds with which a reduced case is tried.
const OtherSeeds = 10

// shrinkRuns limits the runs that reduce one failure.
const shrinkRuns = 200

// shrink reduces a failed run.
func (s Search) shrink(ctx context.Context, failed entry) (Flake, error) {
	type trial = reduce.Trial[Delays, struct{}]
	r := &reduce.Shrinker[Delays, struct{}]{
		Best: trial{Case: failed.Case, Fails: true}, Budget: shrinkRuns,
		Key: func(c Case) string { return fmt.Sprint(c) },
		Run: func(ctx context.Context, c Case) (trial, error) {
			t, _, err := s.execute(ctx, c, s.patience)
			return trial{Case: c, Fails: err == nil && t.kind() == failed.kind, Cost: 1}, err
		},
	}
	with := func(delays Delays) Case { return Case{Seed: failed.Seed, Load: delays} }
	adopt := func(delays Delays) bool { return r.First(slices.Values([]Case{with(delays)})) >= 0 }
	remove := func() {
		reduce.Remove(r, r.Best.Load, minimize.Without, func(fewer []machine.VisitDelay) Case { return with(fewer) })
	}
	err := r.Reduce(ctx, []func(){func() { adopt(nil) }}, []func(){
		remove,
		func() { merge(r.Best.Load, adopt) },
		func() { shorten(r.Best.Load, adopt) },
		func() { adopt(withoutFolders(r.Best.Load)) },
	})
	if err != nil && !errors.Is(err, reduce.ErrBudget) {
		return Flake{}, err
	}
	t, e, err := s.execute(ctx, r.Best.Case, 0)
	if err == nil && t.Status != Fail { // shrinking has turned a hang into a long wait
		r.Best.Case = failed.Case
		t, e, err = s.execute(ctx, failed.Case, 0)
	}
	if err != nil {
		return Flake{}, err
	}
	flake := Flake{Case: r.Best.Case, Test: t, Delayed: e.delayed, Level: failed.level, Reduced: true}
	for i := range uint64(OtherSeeds) {
		other, err := r.Run(ctx, Case{Seed: flake.Seed + 1 + i, Load: flake.Load})
		if err != nil {
			return Flake{}, err
		}
		if other.Fails {
			flake.Repeats++
		}
	}
	return flake, nil
}

// merge tries each delay alone, as long as all together. A missed deadline needs only their sum.
func merge(all Delays, adopt func(Delays) bool) {
	for _, d := range all {
		d.For = all.Total()
		if len(all) == 1 || adopt(Delays{d}) {
			return
		}
	}
}

// shorten gives each delay the shortest round length that adopt accepts.
func shorten(best Delays, adopt func(Delays) bool) {
	for i := range best {
		reduce.Shorten(best[i].For, time.Microsecond, func(length time.Duration) bool {
			shorter := slices.Clone(best)
			shorter[i].For = length
			if !adopt(shorter) {
				return false
			}
			best = shorter
			return true
		})
	}
}

// withoutFolders returns the delays with sites that are short to type.
func withoutFolders(all Delays) Delays {
	all = slices.Clone(all)
	for i := range all {
		all[i].Site = path.Base(all[i].Site)
	}
	return all
}
