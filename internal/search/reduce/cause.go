package reduce

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"muster/model/explanation"
	"muster/model/minimize"
	"muster/model/pool"
	"muster/scenarios"
)

// Recurrence says what became of a failure in another run.
type Recurrence int

// The recurrences.
const (
	// Unjudged: the run ended early, or could not decide the property.
	Unjudged Recurrence = iota
	// Gone: the property holds.
	Gone
	// Changed: the property is violated, but in another way.
	Changed
	// Recurs: the run fails in the same way.
	Recurs
)

// Rerun runs a scenario from its start. It may return ErrBudget.
type Rerun func(ctx context.Context, s scenarios.Scenario, seed uint64) (Recurrence, error)

// Factors are what may be taken from a scenario's nodes to see whether a failure needs it.
type Factors struct {
	// Switches are defects and imitated behaviours of Nacos. Settings are keys of the cluster's settings.
	Switches, Settings []string
	// Timers are the needs to test, each with its Timer and Shorter.
	Timers []explanation.Need
}

// causeSeeds is how many failing seeds a need is tested with, and maxCauseSeeds how many are tried to find those. Any
// change moves the timing of a run, so one seed may pass by chance.
const causeSeeds, maxCauseSeeds = 3, 6

// FindCause finds the factors without which a scenario that fails with a seed does not fail in that way. It makes up to
// jobs runs at a time, and its result does not depend on that. If rerun returns ErrBudget, the cause is Incomplete.
func FindCause(
	ctx context.Context, s scenarios.Scenario, seed uint64, factors Factors, jobs int, rerun Rerun,
) (explanation.Cause, error) {
	a := ablation{
		ctx: ctx, scenario: s, seeds: []uint64{seed}, jobs: jobs, rerun: rerun, results: map[string]Recurrence{},
	}
	cause := explanation.Cause{Switches: len(factors.Switches)}
	switches := func(names []string) explanation.Need { return explanation.Need{Switches: names} }
	settings := func(keys []string) explanation.Need {
		need := explanation.Need{Settings: map[string]string{}}
		for _, key := range keys {
			need.Settings[key] = s.Cluster.Settings[key]
		}
		return need
	}
	cause.Needs, cause.RecursWithoutAll = a.needs(factors.Switches, switches)
	ofSettings, _ := a.needs(factors.Settings, settings)
	cause.Needs = append(cause.Needs, ofSettings...)
	for _, timer := range factors.Timers {
		if a.run(removal{timer, seed})[0] == Recurs {
			continue
		}
		if need, isNeeded := a.confirm(timer); isNeeded {
			cause.Needs = append(cause.Needs, need)
		}
	}
	spareSwitches, spareSettings := slices.Clone(factors.Switches), slices.Clone(factors.Settings)
	for _, need := range cause.Needs {
		spareSwitches = slices.DeleteFunc(spareSwitches, func(name string) bool {
			return slices.Contains(need.Switches, name)
		})
		spareSettings = slices.DeleteFunc(spareSettings, func(key string) bool {
			_, isNeeded := need.Settings[key]
			return isNeeded
		})
	}
	cause.Spare = a.spare(cause.Spare, spareSwitches, switches, spareSplits)
	cause.Spare = a.spare(cause.Spare, spareSettings, settings, spareSplits)
	cause.Incomplete = errors.Is(a.err, ErrBudget)
	if cause.Incomplete {
		return cause, nil
	}
	return cause, a.err
}

// WithoutNeed returns the scenario without the switches and the settings of a need, or with its timer shortened.
func WithoutNeed(s scenarios.Scenario, need explanation.Need) scenarios.Scenario {
	if name, value, isTimer := strings.Cut(need.Shorter, "="); isTimer {
		s = withSettings(s, func(key string) bool { return path.Base(key) != name }) // a node may have its own value
		settings := map[string]string{name: value}
		maps.Copy(settings, s.Cluster.Settings)
		s.Cluster.Settings = settings
		return s
	}
	s.Cluster = s.Cluster.Without(need.Switches...)
	removed := slices.Collect(maps.Keys(need.Settings))
	return withSettings(s, func(key string) bool { return !slices.Contains(removed, key) })
}

// ablation is the state of FindCause.
type ablation struct {
	ctx      context.Context
	scenario scenarios.Scenario
	// seeds are those with which the scenario fails, its own first. hasSeeds is set once others were tried.
	seeds    []uint64
	hasSeeds bool
	jobs     int
	rerun    Rerun
	// results holds the runs that were made, by the keys of their removals.
	results map[string]Recurrence
	// err stops all further runs.
	err error
}

// removal is a run without some factors.
type removal struct {
	need explanation.Need
	seed uint64
}

func (r removal) key() string {
	return fmt.Sprintln(slices.Sorted(slices.Values(r.need.Switches)), r.need.Settings, r.need.Shorter, r.seed)
}

// run returns the result of each removal, and repeats no run. After an error, the others are Unjudged.
func (a *ablation) run(removals ...removal) (results []Recurrence) {
	type result struct {
		Recurrence
		key string
		err error
	}
	do := func(ctx context.Context, r removal) result {
		recurrence, err := a.rerun(ctx, WithoutNeed(a.scenario, r.need), r.seed)
		return result{recurrence, r.key(), err}
	}
	if a.err != nil {
		return make([]Recurrence, len(removals))
	}
	untried := slices.DeleteFunc(slices.Clone(removals), func(r removal) bool {
		_, isKnown := a.results[r.key()]
		return isKnown
	})
	for r := range pool.Ordered(a.ctx, a.jobs, 1, slices.Values(untried), do) {
		if a.err = r.err; a.err != nil {
			break
		}
		a.results[r.key] = r.Recurrence
	}
	a.err = cmp.Or(a.err, a.ctx.Err())
	for _, r := range removals {
		results = append(results, a.results[r.key()])
	}
	return results
}

// needs returns those of some factors that the failure needs, and whether it recurs without all of them. of makes a
// need of some factors.
func (a *ablation) needs(
	factors []string, of func([]string) explanation.Need,
) (needs []explanation.Need, recursWithoutAll bool) {
	recursWithout := func(removed []string) bool { return a.run(removal{of(removed), a.seeds[0]})[0] == Recurs }
	if len(factors) == 0 {
		return nil, false
	} else if recursWithout(factors) {
		return nil, true
	}
	for _, factor := range a.suspects(factors, of) {
		if need, isNeeded := a.confirm(of([]string{factor})); isNeeded {
			needs = append(needs, need)
		}
	}
	if len(needs) == 0 && len(factors) > 1 { // each of several factors may be enough for the failure
		together := minimize.List(factors, func(removed []string) bool {
			return len(removed) > 1 && a.err == nil && !recursWithout(removed)
		})
		if need, isNeeded := a.confirm(of(together)); isNeeded {
			needs = append(needs, need)
		}
	}
	failsOtherwise := func(need explanation.Need) bool { return need.Changed > 0 }
	if passing := slices.DeleteFunc(slices.Clone(needs), failsOtherwise); len(passing) > 0 {
		return passing, false
	}
	return needs, false
}

// suspects returns the factors without which the failure does not recur with its own seed. It halves the groups that
// may have one. A failure without a whole group clears all its members in one run.
func (a *ablation) suspects(factors []string, of func([]string) explanation.Need) (suspects []string) {
	for groups := [][]string{factors}; len(groups) > 0 && a.err == nil; {
		var halves [][]string
		var removals []removal
		for _, group := range groups {
			if len(group) == 1 {
				suspects = append(suspects, group[0])
				continue
			}
			for half := range slices.Chunk(group, (len(group)+1)/2) {
				halves = append(halves, half)
				removals = append(removals, removal{of(half), a.seeds[0]})
			}
		}
		groups = nil
		for i, result := range a.run(removals...) {
			if result != Recurs {
				groups = append(groups, halves[i])
			}
		}
	}
	slices.Sort(suspects)
	return suspects
}

// spareSplits is how often spare may halve a group. A failure that depends on timing would take two runs per factor.
const spareSplits = 2

// spare adds factors to those that are known to be spare, as long as the failure recurs without all of them.
func (a *ablation) spare(
	known explanation.Need, factors []string, of func([]string) explanation.Need, splits int,
) explanation.Need {
	if len(factors) == 0 {
		return known
	}
	more := of(factors)
	more.Switches = slices.Concat(known.Switches, more.Switches)
	if more.Settings != nil {
		maps.Copy(more.Settings, known.Settings)
	}
	if a.run(removal{more, a.seeds[0]})[0] == Recurs {
		return more
	}
	if splits > 0 && len(factors) > 1 {
		for half := range slices.Chunk(factors, (len(factors)+1)/2) {
			known = a.spare(known, half, of, splits-1)
		}
	}
	return known
}

// confirm runs the failing seeds without a need. It is needed if some run was judged, and the failure recurs in none.
func (a *ablation) confirm(need explanation.Need) (_ explanation.Need, isNeeded bool) {
	for _, seed := range slices.Backward(a.failingSeeds()) { // its own seed has made the need a suspect
		switch a.run(removal{need, seed})[0] {
		case Recurs:
			return need, false
		case Changed:
			need.Changed++
		case Gone:
			need.Passed++
		}
	}
	return need, a.err == nil && need.Passed+need.Changed > 0
}

// failingSeeds returns up to causeSeeds seeds with which the scenario fails.
func (a *ablation) failingSeeds() []uint64 {
	for i := uint64(1); !a.hasSeeds && i < maxCauseSeeds && len(a.seeds) < causeSeeds; i++ {
		if seed := a.seeds[0] + i; a.run(removal{seed: seed})[0] == Recurs {
			a.seeds = append(a.seeds, seed)
		}
	}
	a.hasSeeds = true
	return a.seeds
}
