package reduce

import (
	"cmp"
	"slices"
	"strings"

	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
)

// Preempts reports whether a case has preemption.
func Preempts[L cases.Load[L]](c cases.Case[L]) bool {
	return slices.ContainsFunc(c.Faults(), isPreempt)
}

func isPreempt(f cases.Fault) bool { return f.Kind == run.KindPreempt }

// reduceDelays applies Narrow or Pin, if the best case still has preemption.
func (s *Shrinker[L, R]) reduceDelays(reduce func(DelayedRun, TryDelays) (DelayedRun, error)) {
	base := s.Best
	if !Preempts(base.Case) {
		return
	}
	// A failing schedule may only be a probe, so none is adopted before the end.
	failed := map[string]Trial[L, R]{}
	try := func(schedule DelaySchedule) (bool, []run.Delay, error) {
		c := scheduled(base.Case, schedule)
		index, trial := s.find(slices.Values([]cases.Case[L]{c}), true)
		if index >= 0 {
			failed[s.Key(c)] = trial
		}
		return index >= 0, trial.Delays, s.err
	}
	best, _ := reduce(DelayedRun{Schedule: DelaySchedule{Preempt: true}, Delayed: base.Delays}, try) // see s.err
	if trial, changed := failed[s.Key(scheduled(base.Case, best.Schedule))]; changed {
		s.adopt(trial)
	}
}

// scheduled returns the case with its preemption changed or replaced as a schedule says.
func scheduled[L cases.Load[L]](c cases.Case[L], schedule DelaySchedule) cases.Case[L] {
	c = c.Clone()
	pending := schedule.Delays
	first := slices.IndexFunc(c.Phases, func(p cases.Phase) bool { return slices.ContainsFunc(p.Faults, isPreempt) })
	for i := len(c.Phases) - 1; i >= first; i-- {
		p := &c.Phases[i]
		if !slices.ContainsFunc(p.Faults, isPreempt) {
			continue
		}
		until := schedule.Until - p.Began
		p.Faults = slices.DeleteFunc(p.Faults, func(f cases.Fault) bool {
			return (isPreempt(f) || f.Kind == run.KindPreemptOff) &&
				(!schedule.Preempt || schedule.Until > 0 && until <= f.At)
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
		from := slices.IndexFunc(pending, func(d run.Delay) bool { return i == first || d.T >= p.Began })
		if from < 0 {
			continue
		}
		for _, d := range pending[from:] {
			at := max(d.T-p.Began, 0)
			fault := scenarios.DelayAt(scenarios.Role(d.Machine), d.Site(), d.For)
			p.Faults = append(p.Faults, cases.Fault{At: min(at, cmp.Or(p.Lasts, at)), Fault: fault})
		}
		pending = pending[:from]
		slices.SortStableFunc(p.Faults, func(a, b cases.Fault) int { return cmp.Compare(a.At, b.At) })
	}
	return c
}
