package against

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/progress"
	"muster/scenarios"
)

// trial is what a case from a family has besides its scenario.
type trial struct {
	runner.Trial
	family scenarios.Family
	// seed is that of the survey from which it comes.
	seed uint64
	// isNew is set if the base's surveys have no site with its call and its functions.
	isNew bool
}

// hasSite reports whether the trial aims at a moment of one run, so that it suits no other seed and no other build.
func (t *trial) hasSite() bool { return t != nil && t.Survey != "" }

// listTrials surveys families on both builds, and returns the trials of the new one as cases. named is set if the user
// has named the families.
func (c *comparison) listTrials(ctx context.Context, families []scenarios.Family, named bool) ([]*candidate, error) {
	defer progress.IfSlow(c.Log, "listing the trials of the families …")()
	for _, family := range families {
		of := trial{family: family, seed: c.firstSeed()}
		trials, err := c.builds.trials(ctx, c.builds.Changed, of, c.Jobs)
		var ofBase []runner.Trial
		if err == nil && slices.ContainsFunc(trials, hasStack) {
			ofBase, err = c.builds.trials(ctx, c.builds.Base, of, c.Jobs)
		}
		if ctx.Err() != nil {
			c.unlisted = append(c.unlisted, family.Name)
			continue
		} else if err != nil {
			return nil, fmt.Errorf("listing the trials of %s: %w", family.Name, err)
		}
		oldSites := map[string]bool{}
		for _, t := range ofBase {
			oldSites[withoutLines(t.Site)] = true
		}
		for i, t := range trials {
			of.Trial = t
			of.isNew = hasStack(t) && slices.ContainsFunc(ofBase, hasStack) && !oldSites[withoutLines(t.Site)]
			c.trials = append(c.trials, &candidate{
				scenario: t.Scenario, label: fmt.Sprint(family.Name, "-", i+1), seed: of.seed, named: named,
				trial: new(of), screened: true,
			})
		}
	}
	return c.trials, nil
}

func hasStack(t runner.Trial) bool { return len(t.Site.Stack) > 0 }

// isOnDisk reports whether a trial aims at a call that changes a disk.
func isOnDisk(c *candidate) bool {
	return c.trial.hasSite() && !strings.HasPrefix(c.trial.Site.Call, scenarios.SendCall)
}

// withoutLines names a site by its call and its functions, which outlast most edits.
func withoutLines(site scenarios.Site) string {
	name := callOf(site)
	for _, frame := range site.Stack {
		name += " " + frame.Function
	}
	return name
}

// callOf returns the kind of a site's call, without its place.
func callOf(site scenarios.Site) string {
	call, _, _ := strings.Cut(site.Call, "@")
	call, _, _ = strings.Cut(call, " in ")
	return call
}

// trials returns the trials with the family, the seed and any survey of one, on the programs of a build. They lack the
// defects, and are fitted to the new build in any case, so that both builds have the same expectations.
func (b *builds) trials(
	ctx context.Context, programs *simulated.Programs, like trial, jobs int,
) (trials []runner.Trial, _ error) {
	resolved := b.changed.Resolved
	if programs == b.Base {
		resolved.Server.Defects = nil
	}
	surveyor := runner.Runner{System: open.Simulated(resolved, programs), Jobs: jobs}
	all, err := surveyor.Trials(ctx, like.family, like.seed, like.Survey)
	if errors.Is(err, open.ErrUnknownFlag) {
		return nil, nil
	}
	for _, t := range all {
		var isValid bool
		if t.Scenario, isValid = b.restrict(b.WithoutDefects(t.Scenario)); isValid {
			trials = append(trials, t)
		}
	}
	return trials, err
}

// equivalents returns the scenarios that stand for a case on a build and with a seed. Another build has other lines,
// and another seed other times, so a trial with a site is looked up in a new survey.
func (b *builds) equivalents(
	ctx context.Context, programs *simulated.Programs, of *candidate, seed uint64,
) ([]scenarios.Scenario, error) {
	isOwnSurvey := of.trial.hasSite() && programs == b.Changed && seed == of.trial.seed
	if !of.trial.hasSite() || isOwnSurvey {
		return []scenarios.Scenario{of.scenario}, nil
	}
	t := *of.trial
	t.seed = seed
	all, err := b.trials(ctx, programs, t, 1)
	var found []scenarios.Scenario
	for _, other := range nearest(t.Trial, all) {
		found = append(found, other.Scenario)
	}
	if len(found) == 0 { // the survey has failed
		found = append(found, of.scenario)
	}
	return found, err
}

// maxEquivalents limits the runs of the base for one run of the new build.
const maxEquivalents = 4

// nearest returns the trials with the same faults as one from another survey, at the sites that resemble its site most.
// These are the same site, or else those with the same functions on their stacks, or with the most in common. So a
// call that only the new build makes is compared with the base's calls beside it.
func nearest(to runner.Trial, all []runner.Trial) (best []runner.Trial) {
	var highest []int
	for _, other := range all {
		if other.Survey == "" {
			continue
		}
		score := resemblance(to, other)
		if order := slices.Compare(score, highest); order > 0 {
			best = []runner.Trial{other}
			highest = score
		} else if order == 0 {
			best = append(best, other)
		}
	}
	slices.SortStableFunc(best, func(a, b runner.Trial) int {
		return cmp.Compare(lineDistance(to.Site.Stack, a.Site.Stack), lineDistance(to.Site.Stack, b.Site.Stack))
	})
	return best[:min(len(best), maxEquivalents)]
}

// resemblance scores two branches of a survey. Earlier elements count more than all later ones.
func resemblance(a, b runner.Trial) []int {
	one := func(is bool) int {
		if is {
			return 1
		}
		return 0
	}
	shared := 0
	for _, frame := range a.Site.Stack {
		shared += one(slices.ContainsFunc(b.Site.Stack, func(f scenarios.Frame) bool {
			return f.Function == frame.Function
		}))
	}
	unshared := len(a.Site.Stack) + len(b.Site.Stack) - 2*shared
	return []int{
		one(sameFaults(a.Scenario.Plan, b.Scenario.Plan)), one(slices.Equal(a.Places, b.Places)),
		one(callOf(a.Site) == callOf(b.Site)), shared, -unshared,
	}
}

// sameFaults reports whether two plans have the same faults, apart from their times, nodes and calls.
func sameFaults(a, b scenarios.Plan) bool {
	forms := func(plan scenarios.Plan) (all []string) {
		for _, step := range plan {
			step.Fault.Call = ""
			all = append(all, fmt.Sprint(step.Fault.Kind, step.Fault.Parameters))
		}
		slices.Sort(all)
		return all
	}
	return slices.Equal(forms(a), forms(b))
}

// lineDistance adds up how far apart the lines of two stacks are, from their innermost frames.
func lineDistance(a, b []scenarios.Frame) (sum int) {
	for i := range min(len(a), len(b)) {
		sum += max(a[i].Line, b[i].Line) - min(a[i].Line, b[i].Line)
	}
	return sum
}
