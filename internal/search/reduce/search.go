package reduce

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/model/minimize"
	"muster/model/run"
)

// search is the state of Narrow and Pin. After an error it tries nothing more.
type search struct {
	try  TryDelays
	best DelayedRun
	err  error
	// passed holds the schedules that are known not to fail, as text.
	passed map[string]bool
}

func newSearch(failed DelayedRun, try TryDelays) *search {
	return &search{try: try, best: failed, passed: map[string]bool{}}
}

// fails tries a schedule, and returns its run if that fails.
func (s *search) fails(schedule DelaySchedule) (DelayedRun, bool) {
	key := fmt.Sprint(schedule.Preempt, schedule.Sites, schedule.Until)
	for _, d := range schedule.Delays {
		key += fmt.Sprintln(d.T, d.For, d.Machine, d.Site())
	}
	if s.err != nil || s.passed[key] {
		return DelayedRun{}, false
	}
	fails, delayed, err := s.try(schedule)
	s.err, s.passed[key] = err, !fails
	return DelayedRun{schedule, delayed}, fails && err == nil
}

// adopt tries a schedule, makes its run the best if it fails, and reports whether it did.
func (s *search) adopt(schedule DelaySchedule) bool {
	tried, fails := s.fails(schedule)
	if fails {
		s.best = tried
	}
	return fails
}

// suspects finds how early the best run's preemption can end. It returns that run, and its delays with the likeliest
// causes first: the last delay, the delays in progress then, and the others by how recently they had ended.
func (s *search) suspects() (shortest DelayedRun, ranked []run.Delay) {
	shortest = s.best
	var times []time.Duration
	for _, d := range shortest.Delayed {
		times = append(times, d.T)
	}
	if times = slices.Compact(times); len(times) == 0 {
		return shortest, nil
	}
	last := times[sort.Search(len(times)-1, func(i int) bool {
		earlier := s.best.Schedule
		earlier.Until = times[i] + 1
		tried, fails := s.fails(earlier)
		if fails {
			shortest = tried
		}
		return fails
	})]
	ranked = slices.DeleteFunc(slices.Clone(s.best.Delayed), func(d run.Delay) bool { return d.T > last })
	slices.SortStableFunc(ranked, func(a, b run.Delay) int {
		return cmp.Or(cmp.Compare(min(b.T+b.For, last), min(a.T+a.For, last)), cmp.Compare(b.T, a.T),
			cmp.Compare(b.For, a.For))
	})
	return shortest, ranked
}

// prefixes returns the first one, two, four and so on of the items, and finally all.
func prefixes[T any](items []T) (all [][]T) {
	for size := 1; size/2 < len(items); size *= 2 {
		all = append(all, items[:min(size, len(items))])
	}
	return all
}

// fewest removes items as long as adopt accepts the rest. At least one item stays.
func fewest[T any](items []T, adopt func([]T) bool) {
	minimize.List(items, func(rest []T) bool { return len(rest) > 0 && adopt(rest) })
}
