package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/internal/engine/chaos"
	"muster/internal/engine/delays"
	"muster/model/run"
	"muster/scenarios"
)

var errStopped = errors.New("shrinking was stopped")

func isPreempt(f chaos.Fault) bool { return f.Kind == run.KindPreempt }

// reduceDelays applies delays.Narrow or delays.Pin, if the best case has preemption.
func (s *shrinker) reduceDelays(reduce func(delays.Run, delays.Try) (delays.Run, error)) {
	base := s.Case()
	if !slices.ContainsFunc(base.Phases, func(p Phase) bool { return slices.ContainsFunc(p.Faults, isPreempt) }) {
		return
	}
	failed := map[string]Result{}
	// The only error is errStopped, which comes with the best run so far.
	best, _ := reduce(delays.Run{Schedule: delays.Schedule{Preempt: true}, Delayed: s.delayed()},
		func(schedule delays.Schedule) (bool, []delays.Delay, error) {
			r, fails := s.fails(base.scheduled(schedule))
			if fails {
				failed[fmt.Sprint(schedule)] = r
			} else if !s.Thorough {
				return false, nil, errStopped
			}
			return fails, r.delayed(), nil
		})
	if r, changed := failed[fmt.Sprint(best.Schedule)]; changed {
		s.Result = r
	}
}

func (r Result) delayed() (all []delays.Delay) {
	for _, d := range r.Delays {
		all = append(all, delays.Delay{At: d.T, For: d.For, Machine: d.Machine, Site: d.Site()})
	}
	return all
}

// scheduled returns the case with its preemption changed as a schedule says.
func (c Case) scheduled(schedule delays.Schedule) Case {
	c = c.clone()
	pending := schedule.Delays
	first := slices.IndexFunc(c.Phases, func(p Phase) bool { return slices.ContainsFunc(p.Faults, isPreempt) })
	for i := len(c.Phases) - 1; i >= first; i-- {
		p := &c.Phases[i]
		if !slices.ContainsFunc(p.Faults, isPreempt) {
			continue
		}
		until := schedule.Until - p.Began
		p.Faults = slices.DeleteFunc(p.Faults, func(f chaos.Fault) bool {
			return isPreempt(f) && (!schedule.Preempt || schedule.Until > 0 && until <= f.At)
		})
		for j := range p.Faults {
			f := &p.Faults[j]
			if isPreempt(*f) && len(schedule.Sites) > 0 {
				f.Site, f.Share = strings.Join(schedule.Sites, ","), 0
			}
			if isPreempt(*f) && schedule.Until > 0 {
				f.Until = min(cmp.Or(f.Until, until), until)
			}
		}
		from := slices.IndexFunc(pending, func(d delays.Delay) bool { return i == first || d.At >= p.Began })
		if from < 0 {
			continue
		}
		for _, d := range pending[from:] {
			at := max(d.At-p.Began, 0)
			p.Faults = append(p.Faults, chaos.Fault{
				At: min(at, cmp.Or(p.Lasts, at)), Fault: scenarios.DelayAt(scenarios.Role(d.Machine), d.Site, d.For),
			})
		}
		pending = pending[:from]
		slices.SortStableFunc(p.Faults, func(a, b chaos.Fault) int { return cmp.Compare(a.At, b.At) })
	}
	return c
}
