package reduce

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/model/run"
)

// This file reduces a failure under preemption to the one or two delays that cause it.
//
// Delta debugging over the delays of a run does not work: removing one changes the timing of everything after it, so
// the others miss their moments. Two things do survive a change. Ending preemption early leaves the run up to then as
// it was, so a bisection finds the last delay that is needed. And a site that is slow all the time meets its rival
// again under any timing. [Narrow] uses both to find the sites that matter. [Pin] then replaces preemption by single
// delays at those sites.
//
// Reduce the rest of the test between the two calls, while the failure does not depend on exact times yet.

// DelaySchedule says how goroutines are delayed in a run. With the zero value, none is.
type DelaySchedule struct {
	// Preempt keeps the preemption of the original run, on its machines and at its times.
	Preempt bool
	// Sites, if not empty, replace its sites. All of them are slow all the time, whatever its share was.
	Sites []string
	// Until, if not zero, ends the preemption at that time, unless it has ended before.
	Until time.Duration
	// Delays, in order of time, each delay the next goroutine that reaches the site from T on. They exclude Preempt.
	Delays []run.Delay
}

// DelayedRun is a failing run.
type DelayedRun struct {
	Schedule DelaySchedule
	// Delayed lists the delays that occurred, in order of time.
	Delayed []run.Delay
}

// TryDelays repeats the run with its seed and another schedule. It reports whether that fails in the same way, and
// which delays occurred. An error ends the search, which returns it with the best run so far.
type TryDelays func(DelaySchedule) (fails bool, delayed []run.Delay, err error)

// Narrow returns a failing run with as few sites as it can find, or without preemption if the failure needs none. It
// takes about 20 tries.
func Narrow(failed DelayedRun, try TryDelays) (DelayedRun, error) {
	s := newSearch(failed, try)
	if !failed.Schedule.Preempt || s.adopt(DelaySchedule{}) {
		return s.best, s.err
	}
	at := func(sites []string) DelaySchedule { return DelaySchedule{Preempt: true, Sites: sites} }
	// With many sites, finding the suspects again takes fewer tries than removing the sites one by one.
	const few = 4
	for more := true; more && (len(s.best.Schedule.Sites) == 0 || len(s.best.Schedule.Sites) > few); {
		_, suspects := s.suspects()
		limit := len(s.best.Schedule.Sites)
		more = slices.ContainsFunc(prefixes(sitesOf(suspects)), func(sites []string) bool {
			return (limit == 0 || len(sites) < limit) && s.adopt(at(sites))
		})
	}
	if sites := s.best.Schedule.Sites; len(sites) <= 2*few {
		fewest(sites, func(rest []string) bool { return s.adopt(at(rest)) })
	}
	return s.best, s.err
}

// Pin returns a failing run in which as few and as short single delays as it can find replace the preemption. If it
// finds none, the run's preemption ends as early as possible. It works best after Narrow, and takes about 30 tries.
//
// It finds none if the failure needs the shuffled run queue, or the later of two visits to a site at the same instant.
func Pin(failed DelayedRun, try TryDelays) (DelayedRun, error) {
	s := newSearch(failed, try)
	if !failed.Schedule.Preempt || s.adopt(DelaySchedule{}) {
		return s.best, s.err
	}
	var suspects []run.Delay
	s.best, suspects = s.suspects()
	adopt := func(delays []run.Delay) bool {
		delays = slices.Clone(delays)
		slices.SortStableFunc(delays, func(a, b run.Delay) int { return cmp.Compare(a.T, b.T) })
		return s.adopt(DelaySchedule{Delays: delays})
	}
	if !slices.ContainsFunc(replacements(suspects, failed.Delayed), adopt) {
		return s.best, s.err
	}
	fewest(s.best.Schedule.Delays, adopt)
	for i := range s.best.Schedule.Delays {
		s.simplify(i)
	}
	return s.best, s.err
}

// sitesOf returns the distinct sites of delays, in order of first appearance.
func sitesOf(delays []run.Delay) (sites []string) {
	for _, d := range delays {
		if !slices.Contains(sites, d.Site()) {
			sites = append(sites, d.Site())
		}
	}
	return sites
}

const (
	// closest is how many suspects are tried alone, and together with the first.
	closest = 4
	// maxVisits is how many delays at the site of the first suspect are tried alone.
	maxVisits = 20
	// maxMoments is about how many further times are tried for that site.
	maxMoments = 32
	// maxDelays limits the delays of a schedule.
	maxDelays = 256
	// drift is how much sooner a goroutine may reach its site once the earlier delays are gone.
	drift = 2 * time.Millisecond
)

// replacements returns the lists of delays to try in place of preemption, the short ones first. all holds the delays
// of the run, including the delays after the suspects.
func replacements(suspects, all []run.Delay) (lists [][]run.Delay) {
	if len(suspects) == 0 {
		return nil
	}
	longest := slices.MaxFunc(all, func(a, b run.Delay) int { return cmp.Compare(a.For, b.For) }).For
	// An exact delay repeats a recorded one. A wide one still meets a rival if the times have moved.
	wide := func(d run.Delay) run.Delay {
		d.T, d.For = max(d.T-drift, 0), longest+drift
		return d
	}
	var exact []run.Delay
	for _, d := range suspects[:min(len(suspects), maxDelays)] {
		d.T = max(d.T-1, 0)
		exact = append(exact, d)
	}
	first := suspects[0]
	var pairs [][]run.Delay
	for i, d := range suspects[:min(len(suspects), closest)] {
		lists = append(lists, exact[i:i+1], []run.Delay{wide(d)})
		if i > 0 {
			pairs = append(pairs, []run.Delay{exact[0], exact[i]}, []run.Delay{wide(first), wide(d)})
		}
	}
	// Any other visit to the first suspect's site may have a rival too.
	visits := slices.DeleteFunc(slices.Clone(all), func(d run.Delay) bool { return d.Site() != first.Site() })
	slices.SortStableFunc(visits, func(a, b run.Delay) int {
		return cmp.Compare((a.T - first.T).Abs(), (b.T - first.T).Abs())
	})
	for _, d := range visits[:min(len(visits), maxVisits)] {
		lists = append(lists, []run.Delay{wide(d)})
	}
	// Without the other delays, the site may meet its rival at quite another time. So it is tried all over the run.
	var sweep [][]run.Delay
	begin, end := all[0].T, all[len(all)-1].T
	d := first
	for d.T = begin; d.T <= end; d.T += max(longest, drift, (end-begin)/maxMoments) {
		sweep = append(sweep, []run.Delay{wide(d)})
	}
	return slices.Concat(lists, pairs, prefixes(exact), sweep)
}

// simplify makes one delay of the best schedule as short as possible, and its length and time round.
func (s *search) simplify(index int) {
	with := func(change func(*run.Delay)) bool {
		delays := slices.Clone(s.best.Schedule.Delays)
		change(&delays[index])
		return (index == 0 || delays[index-1].T <= delays[index].T) && s.adopt(DelaySchedule{Delays: delays})
	}
	d := s.best.Schedule.Delays[index]
	Shorten(d.For, 10*time.Microsecond, func(length time.Duration) bool {
		return with(func(d *run.Delay) { d.For = length })
	})
	for _, grain := range []time.Duration{10 * time.Millisecond, time.Millisecond, time.Microsecond} {
		if d.T%grain == 0 || with(func(d *run.Delay) { d.T = d.T.Truncate(grain) }) {
			break
		}
	}
}

// Shorten bisects the round lengths from minimum, a power of ten, to just below a delay's length. adopt reports whether
// the failure stays with a length. The last length that it accepts is the shortest.
func Shorten(length, minimum time.Duration, adopt func(time.Duration) bool) {
	var lengths []time.Duration
	for unit := minimum; unit <= length; unit *= 10 {
		lengths = append(lengths, unit, 2*unit, 5*unit)
	}
	lengths = slices.DeleteFunc(lengths, func(shorter time.Duration) bool { return shorter >= length })
	sort.Search(len(lengths), func(i int) bool { return adopt(lengths[i]) })
}
