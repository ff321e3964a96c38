package runner

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"muster/checker/exit"
	"muster/internal/runner/execution"
	"muster/model/pool"
	"muster/scenarios"
)

// Nobody knows whether a scenario or which family will show a bug, so they share the processors evenly:
//
//	scenarios     ██      ██      ██      ██  ██  ██  ██ █
//	every-place     ▌▌      ▌▌      ▌▌      ▌▌  ▌▌
//	every-pair        ██      ██      ██            ▲ the lane with the least CPU time so far is next
//	every-change        ██      ██

// largestInterleavedGroup limits the runs that share a prefix. They all run before the next turn, whatever their order.
const largestInterleavedGroup = 3

// Interleaved is like All, but the scenarios and each family take turns. It passes each run and each trial to observe,
// one at a time, and starts no more once that returns false. A family that is stopped has a result only if one of its
// trials has failed.
func (r Runner) Interleaved(ctx context.Context, jobs []scenarios.Job, observe func(Result) bool) ([]Result, error) {
	r.slots = make(chan struct{}, max(r.Jobs, 1))
	results := make([]Result, len(jobs))
	var plain []execution.Group
	families := map[string][]int{}
	for _, group := range r.groupsOf(jobs, largestInterleavedGroup) {
		first := jobs[group[0]].Scenario
		if _, isFamily := first.Family(); isFamily {
			families[first.Name] = append(families[first.Name], group[0])
		} else {
			plain = append(plain, group)
		}
	}
	lanes := []iter.Seq[Result]{r.laneOfGroups(ctx, jobs, plain, results)}
	for _, name := range slices.Sorted(maps.Keys(families)) {
		lanes = append(lanes, r.laneOfFamily(ctx, jobs, families[name], results))
	}
	for result := range takeTurns(lanes) {
		if DiskFull(result.Err) != nil || !observe(result) {
			break
		}
	}
	var full error
	for _, result := range results {
		full = cmp.Or(full, DiskFull(result.Err))
	}
	return slices.DeleteFunc(results, func(r Result) bool { return r.Job.Folder == "" }), full
}

// takeTurns yields the next result of the lane whose results have taken the least CPU time, until all have ended.
func takeTurns(sequences []iter.Seq[Result]) iter.Seq[Result] {
	type lane struct {
		next func() (Result, bool)
		used time.Duration
	}
	return func(yield func(Result) bool) {
		var lanes []*lane
		for _, sequence := range sequences {
			next, stop := pull(sequence)
			defer stop()
			lanes = append(lanes, &lane{next: next})
		}
		for len(lanes) > 0 {
			l := slices.MinFunc(lanes, func(a, b *lane) int { return cmp.Compare(a.used, b.used) })
			result, hasMore := l.next()
			if !hasMore {
				lanes = slices.DeleteFunc(lanes, func(other *lane) bool { return other == l })
				continue
			}
			if l.used += result.Run.Cost.CPU - result.Run.Cost.Shared; !yield(result) {
				return
			}
		}
	}
}

// pull is iter.Pull on an ordinary goroutine. A simulation locks its thread, which a coroutine must not do.
func pull(sequence iter.Seq[Result]) (next func() (Result, bool), stop func()) {
	results := make(chan Result)
	proceeds := make(chan bool)
	go func() {
		defer close(results)
		if <-proceeds {
			sequence(func(result Result) bool {
				results <- result
				return <-proceeds
			})
		}
	}()
	isOpen := true
	resume := func(proceed bool) (result Result, _ bool) {
		if isOpen {
			proceeds <- proceed
			result, isOpen = <-results
		}
		return result, isOpen
	}
	return func() (Result, bool) { return resume(true) }, func() { resume(false) }
}

// laneOfGroups runs groups of jobs, and stores each result at its job's index. Once it is stopped, it finishes the runs
// that it has begun.
func (r Runner) laneOfGroups(
	ctx context.Context, jobs []scenarios.Job, groups []execution.Group, results []Result,
) iter.Seq[Result] {
	return func(yield func(Result) bool) {
		var isStopped atomic.Bool
		run := func(ctx context.Context, group execution.Group) execution.Group {
			defer r.takeSlot()()
			if isStopped.Load() || ctx.Err() != nil {
				return nil
			}
			r.Group(ctx, jobs, group, func(i int, result Result) { results[i] = result })
			return group
		}
		for group := range pool.Ordered(ctx, r.Jobs, ahead, slices.Values(groups), run) {
			for _, i := range group {
				isStopped.Store(isStopped.Load() || !yield(results[i]))
			}
		}
	}
}

// laneOfFamily runs the jobs of one family, which have the given indexes, and yields their trials. It also yields
// the result of a job that does not pass.
func (r Runner) laneOfFamily(
	ctx context.Context, jobs []scenarios.Job, indexes []int, results []Result,
) iter.Seq[Result] {
	return func(yield func(Result) bool) {
		isStopped := false
		r.afterTrial = func(trial Result) bool {
			isStopped = isStopped || !yield(trial)
			return !isStopped
		}
		for _, i := range indexes {
			if isStopped || ctx.Err() != nil {
				return
			}
			results[i] = r.family(ctx, jobs[i])
			if !isStopped && results[i].ExitCode() != exit.OK {
				r.afterTrial(results[i])
			}
		}
	}
}

// takeSlot waits until fewer than Jobs runs of all lanes are under way, and returns the function that ends this one.
func (r Runner) takeSlot() (release func()) {
	if r.slots == nil {
		return func() {}
	}
	r.slots <- struct{}{}
	return func() { <-r.slots }
}
