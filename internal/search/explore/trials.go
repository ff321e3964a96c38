package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/search"
	"muster/model"
	"muster/model/spelling"
	"muster/scenarios"
)

// The catalog's families enumerate what a draw could only sample. A search runs their trials, with one seed after
// another, and varies them like its other cases.

// Families returns the families whose trials the space has. Their members lack the ignored properties: a survey must
// not fail for one, and must have the load of its branches, or these miss their calls.
func (s Space) Families() (families []scenarios.Family) {
	hasOtherCases := s.onlyStore() || s.Applications != nil || s.Preempting == scenarios.PreemptAll
	for _, f := range scenarios.Families() {
		needsNaming := len(s.Only) > 0 || f.IsHeavy
		isExcluded := needsNaming && !slices.Contains(s.Only, f.Name)
		if hasOtherCases || isExcluded || fit.Skips(s.system(), f.Entry()) != "" {
			continue
		}
		members := f.Members
		f.Members = func() []scenarios.Trial {
			all := members()
			for i := range all {
				all[i].Scenario = s.withoutIgnored(all[i].Scenario)
			}
			return all
		}
		families = append(families, f)
	}
	return families
}

// checkOnly returns an error if Only names anything but a family of the space.
func (s Space) checkOnly() error {
	var all []string
	for _, f := range scenarios.Families() {
		all = append(all, f.Name)
	}
	for _, name := range s.Only {
		if !slices.Contains(all, name) {
			return fmt.Errorf("a search can start only from a family, got %q; %s", name, spelling.Hint(name, all))
		}
		if !slices.ContainsFunc(s.Families(), func(f scenarios.Family) bool { return f.Name == name }) {
			return fmt.Errorf("%s does not apply to this system with these flags; search without its name", name)
		}
	}
	return nil
}

// Restrict returns a fitted scenario of the catalog without the ignored properties and the triggers of known bugs. It
// returns false if that leaves no valid scenario with something to judge.
func (s Space) Restrict(scenario scenarios.Scenario) (scenarios.Scenario, bool) {
	scenario = s.withoutTriggers(Case{Scenario: s.withoutIgnored(scenario)}).Scenario
	return scenario, len(scenario.Expect) > 0 && scenario.Validate() == nil
}

func (s Space) withoutIgnored(scenario scenarios.Scenario) scenarios.Scenario {
	c := Case{Scenario: scenario}
	c.Scenario.Expect = scenario.Expect.With(nil)
	s.ignore(&c)
	if slices.Contains(s.Ignored, verdict.Linearizable) { // Durable relies on such reads, too
		c.load().ReadModes = []model.ReadMode{model.ReadLocal}
	}
	return c.Scenario
}

// trials provides a search with the trials of its families. It is safe for concurrent use.
type trials struct {
	runner   runner.Runner
	space    Space
	seed     uint64
	families []scenarios.Family

	mutex sync.Mutex
	// passes holds, by the name of a family, its cases with each seed so far.
	passes map[string][][]Case
}

// numbered returns the trial with a number, counted from 0, or false if its family has none. The families take turns.
// The result depends only on the number, and a family is surveyed only when its turn comes.
func (t *trials) numbered(ctx context.Context, number int) (_ Case, exists bool, _ error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	family := t.families[number%len(t.families)]
	index := number / len(t.families)
	for pass := 0; ; pass++ {
		if pass == len(t.passes[family.Name]) {
			cases, err := t.expand(ctx, family, pass)
			if err != nil {
				return Case{}, false, fmt.Errorf("listing the trials of %s: %w", family.Name, err)
			}
			t.passes[family.Name] = append(t.passes[family.Name], cases)
		}
		switch cases := t.passes[family.Name][pass]; {
		case len(cases) == 0:
			return Case{}, false, nil
		case index < len(cases):
			return cases[index], true, nil
		default:
			index -= len(cases)
		}
	}
}

// expand returns the cases of a family with the seed of a pass, in a random order.
func (t *trials) expand(ctx context.Context, family scenarios.Family, pass int) (cases []Case, _ error) {
	random := search.Random(t.seed, -1-pass) // rounds count from 0
	seed := 1 + random.Uint64N(999_999)
	// The name decides a run's random choices, so the surveys need the name under which a finding is saved.
	renamed := family
	renamed.Name = facts.SearchedScenario
	all, err := t.runner.Trials(ctx, renamed, seed, "")
	if errors.Is(err, open.ErrUnknownFlag) {
		return nil, nil
	}
	for _, trial := range all {
		scenario, isValid := t.space.Restrict(trial.Scenario)
		scenario.Expect = scenario.Expect.Without(verdict.Exercised) // a search counts idle runs instead
		scenario.ShiftWithin = 0                                     // its variations move its faults
		c := Case{
			Scenario: scenario, Seed: seed, Special: family.Name, Trial: true,
			Stretch: t.space.system().Timers.Stretch(),
		}
		for _, step := range scenario.Plan {
			c.Until = max(c.Until, step.At+step.Within)
		}
		if isValid && c.validate() == nil {
			cases = append(cases, c)
		}
	}
	random.Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })
	return cases, err
}

// allowAnyFaults gives a variation of a trial the claim of a drawn case, and its bounds. The trial's own were made for
// its own faults.
func (c *Case) allowAnyFaults() {
	s := &c.Scenario
	s.Claim = drawnClaim
	own, usual := s.Bounds.OrDefaults(), history.DefaultBounds()
	s.Bounds.Converge = max(own.Converge, usual.Converge)
	s.Bounds.Detect = max(own.Detect, usual.Detect)
	s.Bounds.Sync = max(own.Sync, usual.Sync)
	s.Lasts = max(s.Lasts, c.Until+s.Bounds.Converge+judgedFor)
}
