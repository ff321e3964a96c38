package against

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"muster/checker/facts"
	"muster/checker/regression"
	"muster/internal/search/exact"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

// pair is a case and a seed that both builds have run.
type pair struct {
	*candidate
	seed uint64
	exact.Pair
	// broken is set if only the new build violated a property.
	broken bool
	// planned is set once a task will confirm it, and controlled once that task has ended.
	planned, controlled bool
	// suspects caches suspectLines.
	suspects []difference.Lines
}

func (p *pair) kind() string { return p.Answers[0].Kind }

// pairs holds what the exact comparison of each pair has shown.
type pairs struct {
	all      []*pair
	evidence exact.Evidence
}

// where returns the pairs that meet a condition.
func (ps *pairs) where(condition func(*pair) bool) []*pair {
	return slices.DeleteFunc(slices.Clone(ps.all), func(p *pair) bool { return !condition(p) })
}

func (ps *pairs) of(class exact.Class) []*pair {
	return ps.where(func(p *pair) bool { return p.Class == class })
}

// foreseesRescheduling reports whether a scenario has a kind of fault under which most pairs were rescheduled.
func (ps *pairs) foreseesRescheduling(s scenarios.Scenario) bool {
	return slices.ContainsFunc([]run.Kind{run.KindSlowCPU, run.KindPreempt}, func(kind run.Kind) bool {
		similar := pairs{all: ps.where(func(p *pair) bool { return slices.Contains(p.scenario.Plan.Kinds(), kind) })}
		return slices.Contains(s.Plan.Kinds(), kind) && 2*len(similar.of(exact.Rescheduled)) > len(similar.all)
	})
}

// addPair takes in the exact comparison of a task.
func (c *comparison) addPair(t task) {
	p := &pair{candidate: t.candidate, seed: t.seed, Pair: t.pair, broken: t.changed.broken() && !t.base.broken()}
	if p.Class == exact.Identical && t.changed.broken() != t.base.broken() { // by an assertion or a leak
		p.Class = exact.Shifted
	}
	if p.Diverged() && t.diverged == 0 {
		t.diverged = p.Machines.To
	}
	c.pairs.all = append(c.pairs.all, p)
	c.builds.Add(&c.pairs.evidence, p.Pair, t.changed.hits)
}

// differs reports whether a difference is established.
func (c *comparison) differs() bool {
	return len(c.api.found) > 0 || len(c.pairs.of(exact.Different)) > 0
}

// freeControls is how many doubtful pairs are controlled at once, and pairsPerControl how many pairs earn another.
const freeControls, pairsPerControl = 2, 8

// control returns the task that confirms a doubtful pair, or the zero task if none is due. It prefers a kind of
// difference that has failed the fewest controls. If idle is set, there is nothing else to do, and they are not
// rationed until a difference is established.
func (c *comparison) control(idle bool) task {
	controlled := c.pairs.where(func(p *pair) bool { return p.planned })
	if len(controlled) >= freeControls+len(c.pairs.all)/pairsPerControl && (!idle || c.differs()) {
		return task{}
	}
	established, failed := map[string]bool{}, map[string]int{}
	for _, p := range c.pairs.of(exact.Different) {
		established[p.kind()] = true
	}
	for _, p := range controlled {
		failed[p.kind()]++
	}
	open := c.pairs.where(func(p *pair) bool {
		return p.Class == exact.Doubtful && !p.planned && !established[p.kind()]
	})
	if len(open) == 0 || len(established) >= maxShown {
		return task{}
	}
	p := slices.MinFunc(open, func(a, b *pair) int {
		return cmp.Or(trueFirst(a.broken, b.broken), failed[a.kind()]-failed[b.kind()], len(b.Answers)-len(a.Answers))
	})
	p.planned = true
	p.runs += exact.Controls // on both builds, but only a part of each run
	doubtful := p.Pair
	scenario := p.scenarioWith(p.seed)
	return task{aside: func(ctx context.Context) (func(), error) {
		result, err := c.builds.Confirm(ctx, scenario, scenario, p.seed, doubtful)
		return func() { p.Pair, p.controlled = result, true }, err
	}}
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// smaller orders pairs by their faults, and then by the time of their first differing answer.
func smaller(a, b *pair) int {
	return cmp.Or(len(a.scenario.Plan)-len(b.scenario.Plan), cmp.Compare(a.Answers[0].At, b.Answers[0].At))
}

// maxShown limits the findings, and the kinds of difference, whose changed lines are located. That costs a run each.
const maxShown = 3

// describeDifferences adds the exact comparison to a report.
func (c *comparison) describeDifferences(ctx context.Context, r *regression.Report) (err error) {
	e := &r.Exact
	e.Forbidden, e.Identical = c.FailOnDifference, len(c.pairs.of(exact.Identical))
	e.Rescheduled, e.Unlocated = len(c.pairs.of(exact.Rescheduled)), c.aim.unlocated
	e.Unequal = len(c.pairs.all) - e.Identical - e.Rescheduled
	if e.Rescheduled > 0 {
		r.Caveats = append(r.Caveats, words.Plural(e.Rescheduled, "run with preemption or a slow CPU was",
			"runs with preemption or a slow CPU were")+" compared only by verdicts and figures")
	}
	// Generated requests show a difference most clearly, but a regression's own matters more.
	if len(r.Regressions) > 0 {
		defer c.describeAPI(r)
	} else {
		c.describeAPI(r)
	}
	for i, group := range c.groups(r.Regressions) {
		p := group[0]
		where := fmt.Sprintf("in %s with seed %d, ", p.name(), p.seed)
		d := regression.Difference{Difference: p.Difference(where), Runs: len(group)}
		if i < maxShown {
			d.Lines = c.suspectLines(ctx, p)
		}
		var unsaved error
		d.Repeat, unsaved = c.repeatPair(p.candidate, p.seed)
		e.Differences, err = append(e.Differences, d), cmp.Or(err, unsaved)
	}
	if len(e.Differences)+len(c.api.found) > 0 {
		return err
	}
	if open := c.pairs.where(func(p *pair) bool { return p.Class == exact.Doubtful && !p.controlled }); len(open) > 0 {
		r.Caveats = append(r.Caveats, "answers differ in "+words.Counted(len(open), "run")+
			", perhaps by chance")
	}
	r.Notes = append(r.Notes, c.describeLesserEffects(ctx)...)
	return err
}

// groups returns the pairs of each established kind of difference, with the pair to show first. The groups with a
// regression come first, and then the largest.
func (c *comparison) groups(regressions []regression.Finding) (groups [][]*pair) {
	regressed := func(p *pair) bool {
		return slices.ContainsFunc(regressions, func(f regression.Finding) bool { return f.Case == p.name() })
	}
	// The statistics have shown that a regression is no chance.
	established := func(p *pair) bool { return p.Class == exact.Different || !c.differs() && regressed(p) }
	byKind, kinds := facts.Grouped(c.pairs.where(func(p *pair) bool {
		return p.Class == exact.Different || p.Class == exact.Doubtful
	}), (*pair).kind, cmp.Compare)
	for _, kind := range kinds {
		group := byKind[kind]
		slices.SortStableFunc(group, func(a, b *pair) int {
			return cmp.Or(trueFirst(established(a), established(b)), smaller(a, b))
		})
		if established(group[0]) {
			groups = append(groups, group)
		}
	}
	slices.SortStableFunc(groups, func(a, b []*pair) int {
		return cmp.Or(trueFirst(slices.ContainsFunc(a, regressed), slices.ContainsFunc(b, regressed)), len(b)-len(a))
	})
	return groups
}

// repeatPair returns the command that compares the builds in one case, beginning with a seed. It saves the scenario
// file that the command names.
func (c *comparison) repeatPair(of *candidate, seed uint64) (string, error) {
	file, err := c.saveScenario(of, seed)
	flags := slices.Concat(numberFlag("--seed", &seed), countFlag("--seeds", 1))
	return c.commandFor(0, "simulate", c.specOfFiles(), []string{file}, flags), err
}

// describeLesserEffects returns sentences on the pairs in which the change had an effect that is no difference.
func (c *comparison) describeLesserEffects(ctx context.Context) (notes []string) {
	runs := func(ps []*pair) string { return words.Counted(len(ps), "run") }
	if shifted := c.pairs.of(exact.Shifted); len(shifted) > 0 {
		notes = append(notes, fmt.Sprintf("In %s, clients got the same answers, within %s of the base's times.",
			runs(shifted), words.Bound(difference.Noticeable)))
	}
	if chance := c.pairs.where(func(p *pair) bool { return p.controlled }); len(chance) > 0 {
		notes = append(notes, fmt.Sprintf("In %s, answers differed by chance: no difference recurred with other "+
			"network latencies.", runs(chance)))
	}
	diverged := c.pairs.where((*pair).Diverged)
	if len(diverged) == 0 {
		return notes
	}
	note := "The nodes' messages or disk writes differed in " + runs(diverged)
	first := slices.MinFunc(diverged, func(a, b *pair) int { return cmp.Compare(a.Machines.To, b.Machines.To) })
	if lines := c.suspectLines(ctx, first); len(lines) > 0 {
		note += ", probably because of " + lines[0].String()
	}
	return append(notes, note+".")
}
