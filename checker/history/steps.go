package history

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model/run"
)

// Step is a fault or a routine operation that had an effect.
type Step struct {
	run.Injection
	During facts.Span
	// IsInstant is set if it took no time, such as a reset, or a kill with an immediate restart.
	IsInstant bool
}

// Steps returns the steps in order. An instant one counts until the next, but at most for Bounds.Converge. The caller
// must not change the result.
func Steps(in Input) []Step {
	type key struct{}
	return Cached(in, key{}, func(in Input) (all []Step) {
		byTime, _ := facts.Grouped(in.Plan.Injections, func(s run.Injection) time.Duration { return s.At }, cmp.Compare)
		for _, s := range in.Plan.Injections {
			beginsOperation := s.Kind.IsOperation() && !s.Ends()
			acts := s.Harms() || beginsOperation
			if acts && s.HadEffect && s.Skipped == "" && s.At < in.End() {
				during := facts.Span{From: s.At, To: min(endOfStep(s, byTime[s.Until]), in.End())}
				all = append(all, Step{Injection: s, During: during, IsInstant: during.Length() <= 0})
			}
		}
		slices.SortStableFunc(all, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
		for i, s := range all {
			if !s.IsInstant {
				continue
			}
			all[i].During.To = min(s.At+in.Bounds.Converge, in.End())
			if next := slices.IndexFunc(all[i:], func(later Step) bool { return later.At > s.At }); next >= 0 {
				all[i].During.To = min(all[i].During.To, all[i+next].At)
			}
		}
		return all
	})
}

// endOfStep returns when a step's remedy began, given the steps at its end. A live restart is recorded only once the
// node serves again.
func endOfStep(s run.Injection, atItsEnd []run.Injection) time.Duration {
	for _, remedy := range atItsEnd {
		if remedy.Ends() && !remedy.Kind.IsOperation() && remedy.Began > s.At {
			return remedy.Began
		}
	}
	return facts.InForce(s).To
}
