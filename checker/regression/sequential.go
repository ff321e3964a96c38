package regression

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"muster/model/words"
)

// FalseAlarm is the default limit on the probability that a whole comparison of equally good builds ends as Worse.
const FalseAlarm = 0.01

const (
	// screening is the number of pairs that a suspicion must survive before it gets a trial. Most do not.
	screening = 2
	// maxTrials limits the trials of one case whose measures are still suspect.
	maxTrials = 2
	// longestTrial is the number of pairs at a trial's last look.
	longestTrial = 60
)

// Sequential compares two builds while their runs are being made. The zero value is ready to use.
//
// The caller may choose cases by what it has seen, and may stop at any time. The rate of false alarms holds
// nevertheless, because every test gets its part of that rate before its runs are made, and the parts add up to less
// than the whole. One half goes to the trials, and one half to the streaks.
//
// Runs with one seed are not independent, even in different cases. So a test counts only seeds that were unused when it
// got its part, and each of them once. Cases that take turns therefore need the fewest runs if they share no seeds.
//
//	pairs of one case   1  2 | 3  4  5  6  7  8  9  10  11  12  13 …
//	                screening| trial                look    look
type Sequential struct {
	cases  []*testCase
	byName map[string]*testCase
	trials int
	streak streak
	// seeds maps each seed to the number of seeds that were used before it.
	seeds map[uint64]int
	// baseFailures holds the kinds of failure that the base has shown in any case.
	baseFailures map[string]bool
}

// testCase holds the pairs of one case.
type testCase struct {
	name          string
	base, changed []Sample
	series        []Series
	trials        []trial
	// suspects are indexes into series, the strongest first.
	suspects []int
}

// trial tests one series of a case with the rank test.
type trial struct {
	// usedSeeds is the number of seeds that were used when the trial began.
	series, usedSeeds int
	// base and changed are the case's pairs with later seeds.
	base, changed []Sample
	// looks maps a number of pairs to the p-value that confirms the suspicion then.
	looks map[int]float64
}

// newLooks divides a trial's rate of false alarms. The first look comes as soon as a clear difference can pass it, and
// gets the largest part. Each later one has a quarter more pairs.
func newLooks(rate float64) map[int]float64 {
	const firstPart = 0.3
	first := 1
	for binomial(2*first, first)*rate*firstPart < 1 {
		first++
	}
	var later []int
	for n := first; n < longestTrial; later = append(later, n) {
		n = min(longestTrial, n+(n+3)/4)
	}
	looks := map[int]float64{first: rate * firstPart}
	for _, n := range later {
		looks[n] = rate * (1 - firstPart) / float64(len(later))
	}
	return looks
}

// streak tests for a bug that shows in few runs of each case. It takes the first pair with each seed, from all cases.
// It counts those in which only the changed build is broken, until one in which only the base is. Between equal builds,
// each such pair is a coin toss.
type streak struct {
	cases []*testCase
	// ended counts the earlier streaks.
	ended int
}

// significant reports whether the streak is too long for chance. The first streak gets 0.8 of the streaks' rate, and
// the later ones 0.1, 0.05 and so on.
func (s streak) significant() bool {
	part := 0.8
	if s.ended > 0 {
		part = math.Ldexp(0.2, -s.ended)
	}
	return math.Ldexp(1, -len(s.cases)) <= part*FalseAlarm/2
}

func broken(run Sample) bool { return slices.ContainsFunc(run.Failures, Failure.Broken) }

// add counts the last pair of a case. A case in which the base has been broken before is left to its trials.
func (s *streak) add(c *testCase) {
	last := len(c.base) - 1
	if last == 0 || slices.ContainsFunc(c.base[:last], broken) {
		return
	}
	switch base, changed := broken(c.base[last]), broken(c.changed[last]); {
	case base && !changed:
		*s = streak{ended: s.ended + 1}
	case changed && !base:
		s.cases = append(s.cases, c)
	}
	if !s.significant() {
		return
	}
	for _, c := range s.cases {
		for i, series := range c.series {
			c.series[i].Confirmed = series.Confirmed || series.newlyBroken()
		}
	}
}

// Add adds the runs of both builds for a case and a seed. It ignores a seed that the case already has. The first pair
// of a case is never evidence, so a search may have selected it. Each later pair must be added, whatever it shows.
func (t *Sequential) Add(name string, base, changed Sample) {
	if t.byName == nil {
		t.byName, t.baseFailures, t.seeds = map[string]*testCase{}, map[string]bool{}, map[uint64]int{}
	}
	c := t.byName[name]
	if c == nil {
		c = &testCase{name: name}
		t.byName[name], t.cases = c, append(t.cases, c)
	}
	if slices.ContainsFunc(c.changed, func(s Sample) bool { return s.Seed == changed.Seed }) {
		return
	}
	c.add(base, changed)
	t.markFamiliar(base)
	if _, used := t.seeds[changed.Seed]; !used {
		t.seeds[changed.Seed] = len(t.seeds)
		t.streak.add(c)
	}
	for i := range c.trials {
		trial := &c.trials[i]
		if t.seeds[changed.Seed] < trial.usedSeeds {
			continue
		}
		trial.base, trial.changed = append(trial.base, base), append(trial.changed, changed)
		if rate, due := trial.looks[len(trial.base)]; due && slices.Contains(c.suspects, trial.series) {
			s := &c.series[trial.series]
			s.Confirmed = s.Confirmed || rankTest(s.over(trial.base, trial.changed).sides()) <= rate
		}
	}
	if len(c.base) >= screening && !c.confirmed() {
		t.openTrials(c)
	}
}

// markFamiliar takes in a run of the base, and marks the series of all failures that the base has shown.
func (t *Sequential) markFamiliar(base Sample) {
	for _, f := range base.Failures {
		t.baseFailures[f.String()] = true
	}
	for _, c := range t.cases {
		for i := range c.series {
			s := &c.series[i]
			s.familiar = s.Failure != nil && t.baseFailures[s.Name]
		}
	}
}

// BaseHas reports whether the base has shown a kind of failure, as Failure.String names it.
func (t *Sequential) BaseHas(kind string) bool { return t.baseFailures[kind] }

// openTrials gives trials to the strongest suspects of a case. The strongest of all always gets one.
func (t *Sequential) openTrials(c *testCase) {
	untried := slices.DeleteFunc(slices.Clone(c.suspects), func(series int) bool {
		return slices.ContainsFunc(c.trials, func(t trial) bool { return t.series == series })
	})
	for i, series := range untried {
		if open := len(c.suspects) - len(untried) + i; open >= maxTrials && series != c.suspects[0] {
			return
		}
		// These parts add up to 1, and the first 10 trials share half of it.
		part := 10 / float64((t.trials+10)*(t.trials+11))
		looks := newLooks(part * FalseAlarm / 2)
		c.trials = append(c.trials, trial{series: series, usedSeeds: len(t.seeds), looks: looks})
		t.trials++
	}
}

// add appends a pair, and updates the series and the suspects.
func (c *testCase) add(base, changed Sample) {
	c.base, c.changed = append(c.base, base), append(c.changed, changed)
	include := func(s Series) {
		if !slices.ContainsFunc(c.series, func(known Series) bool { return known.Name == s.Name }) {
			s.followed = true
			c.series = append(c.series, s)
		}
	}
	for _, f := range changed.Failures {
		include(Series{Case: c.name, Name: f.String(), Failure: &f})
	}
	for _, f := range changed.Figures {
		include(Series{Case: c.name, Name: f.Name, Unit: f.Unit, HigherIsBetter: !f.LowerIsBetter})
	}
	c.suspects = nil
	for i := range c.series {
		if c.series[i] = c.series[i].over(c.base, c.changed); c.usual(c.series[i]) && c.series[i].suspect() {
			c.suspects = append(c.suspects, i)
		}
	}
	slices.SortStableFunc(c.suspects, func(a, b int) int {
		return cmp.Compare(c.series[b].strength(), c.series[a].strength())
	})
}

// usual reports whether a third of the runs measure a series. More runs would hardly decide a rarer one.
func (c *testCase) usual(s Series) bool { return 3*min(len(s.Base), len(s.Changed)) >= len(c.base) }

func (c *testCase) confirmed() bool {
	return slices.ContainsFunc(c.series, func(s Series) bool { return s.Confirmed })
}

// whyUncompared returns why the case does not count, or "". Any case counts if the changed build looks worse in it.
func (c *testCase) whyUncompared() string {
	switch {
	case slices.ContainsFunc(c.series, func(s Series) bool { return s.Confirmed || s.Large() }):
	case !slices.ContainsFunc(c.base, func(run Sample) bool { return run.isComplete() || !broken(run) }):
		return "the base ends early"
	case !slices.ContainsFunc(c.changed, func(run Sample) bool { return run.Untested == "" }):
		return TestedNothing(c.changed[0].Untested)
	}
	return ""
}

func (c *testCase) compared() bool { return c.whyUncompared() == "" }

// Uncompared maps the cases that do not count to the reasons.
func (t *Sequential) Uncompared() map[string]string {
	all := map[string]string{}
	for _, c := range t.cases {
		if why := c.whyUncompared(); why != "" {
			all[c.name] = why
		}
	}
	return all
}

// Wanted returns the cases that need another pair, the most promising first.
func (t *Sequential) Wanted() (names []string) {
	promise := map[string]float64{}
	for _, c := range t.cases {
		if len(c.suspects) == 0 || c.confirmed() || len(c.trials) > 0 && len(c.trials[0].base) >= longestTrial {
			continue
		}
		names, promise[c.name] = append(names, c.name), c.series[c.suspects[0]].strength()
		if slices.ContainsFunc(c.suspects, func(i int) bool { return c.series[i].Large() }) {
			promise[c.name]++ // it keeps the comparison undecided
		}
		if slices.ContainsFunc(c.suspects, func(i int) bool { return c.series[i].metric().order < 0 }) {
			promise[c.name] += 0.5 // its sentence would name the cause
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(promise[b], promise[a]) })
	return names
}

// Outcome returns the outcome if the comparison stops now. Worse is final.
func (t *Sequential) Outcome() Outcome { return outcomeOf(t.series()) }

// Report describes the comparison so far.
func (t *Sequential) Report() Report {
	var size Size
	failing := 0
	for _, c := range t.cases {
		if c.compared() {
			size = Size{size.Cases + 1, size.BaseRuns + len(c.base), size.ChangedRuns + len(c.changed)}
		}
		if slices.ContainsFunc(c.base, broken) && slices.ContainsFunc(c.changed, broken) {
			failing++
		}
	}
	r := NewReport(t.series(), size, func(name string) []Sample { return t.byName[name].changed })
	if failing > 0 {
		r.Caveats = append(r.Caveats, words.Plural(failing, "case fails", "cases fail")+" on both builds")
	}
	for _, c := range t.cases {
		if why := c.whyUncompared(); why != "" {
			r.Omit(why, c.name)
		}
	}
	t.omitFigures(&r)
	return r
}

// omitFigures names the figures that one build has in some case, and the other in none.
func (t *Sequential) omitFigures(r *Report) {
	inBase := t.figures(func(c *testCase) []Sample { return c.base })
	inChanged := t.figures(func(c *testCase) []Sample { return c.changed })
	omit := func(why string, has, other []string) {
		for _, name := range has {
			if !slices.Contains(other, name) {
				r.Omit(why, Family(name, other))
			}
		}
	}
	omit(OnlyInBase, inBase, inChanged)
	omit(OnlyInChanged, inChanged, inBase)
}

// figures returns the names of one build's figures in the compared cases.
func (t *Sequential) figures(runsOf func(*testCase) []Sample) []string {
	names := map[string]bool{}
	for _, c := range t.cases {
		if !c.compared() {
			continue
		}
		for _, run := range runsOf(c) {
			for _, f := range run.Figures {
				names[f.Name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func (t *Sequential) series() (all []Series) {
	for _, c := range t.cases {
		if !c.compared() {
			continue
		}
		for _, s := range c.series {
			if s.Confirmed || c.usual(s) {
				all = append(all, s)
			}
		}
	}
	return all
}
