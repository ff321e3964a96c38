package against

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"muster/checker/knownfile"
	"muster/checker/measure"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/exact"
	"muster/model/pool"
	"muster/model/progress"
	"muster/model/words"
	"muster/scenarios"
)

// caseSource provides the cases of a comparison.
type caseSource interface {
	// next returns a new case, or nil if there are no more. The most promising suspect comes first.
	next(started, suspects []*candidate) *candidate
}

// candidate is a case, and what its runs have shown.
type candidate struct {
	// scenario lacks the defects of the new build. label, if not empty, replaces its name; see labelAmong.
	scenario scenarios.Scenario
	label    string
	// seed is the next unused one.
	seed uint64
	// minimum is how many pairs of runs it gets if it reaches the change. If the user has named it, it always gets
	// them.
	minimum int
	named   bool
	// screened is set if it is one of many, which the base runs only if the new build fails. trial is nil unless it is
	// from a family.
	screened bool
	trial    *trial
	// traits describe its faults, if its source is guided. That source also goes by its urgency.
	traits  []string
	urgency urgency

	// hasRun is set once the new build has run it.
	hasRun bool
	// scenarios and baseScenarios hold what each build has run with each seed, if its faults aim at calls.
	scenarios, baseScenarios map[uint64]scenarios.Scenario
	// visits are those of its first run.
	visits []visit
	// planned and finished count its seeds, and violations those with which only the new build is broken.
	planned, finished, violations int
	// runs counts the runs that were planned for it on either build.
	runs int
	// unanswered is its first run, if that is broken and the base has not yet run it.
	unanswered *outcome
	// diverged is when the machines of the two builds first differed in one of its pairs, or 0.
	diverged time.Duration
	// dropped, if not empty, says why it is not compared. isUnexplained is set if the new build was broken then.
	dropped       string
	isUnexplained bool
}

// scenarioWith returns what the new build has run with a seed, without its defects.
func (c *candidate) scenarioWith(seed uint64) scenarios.Scenario {
	if s, differs := c.scenarios[seed]; differs {
		return s
	}
	return c.scenario
}

// mostlyBroken reports whether only the new build was broken with most seeds so far.
func (c *candidate) mostlyBroken() bool { return 2*c.violations > c.finished }

// priceOfPair returns how many runs of the suspects' share the case's next pair takes. A frequent violation will soon
// be confirmed. A rare one needs many runs, and that time is better spent on a case that shows it more often.
func (c *candidate) priceOfPair() int {
	const maxPrice = 50
	switch {
	case c.mostlyBroken():
		return 0
	case c.violations == 0:
		return 2
	}
	return min(c.finished*c.finished/(2*c.violations*c.violations), maxPrice)
}

// task is a case and a seed. It runs the new build unless it has that outcome already, and then the base if paired.
type task struct {
	*candidate
	seed          uint64
	paired        bool
	base, changed *outcome
	pair          exact.Pair
	// aside, if not nil, is the whole task. It runs beside other tasks, and the loop then calls its result.
	aside  func(context.Context) (record func(), _ error)
	record func()
	err    error
}

// exists is false for the zero task.
func (t task) exists() bool { return t.candidate != nil || t.aside != nil }

// comparison is the state of one command.
type comparison struct {
	Options
	folder string
	named  source.Base
	// namesCases is set if the user has named scenarios, and not only groups. The comparison must then finish them.
	namesCases bool
	builds     builds
	aim        aim
	source     caseSource
	// ignored names the properties that a search does not judge.
	ignored []string
	// began is when the time of --for began, and preparing the part of it before the first run.
	began     time.Time
	preparing time.Duration
	// rerun repeats a run into its folder, and reruns counts its calls.
	rerun  func(context.Context, *open.System, scenarios.Job) runner.Result
	reruns int
	// seeds is the value of --seeds, and maxCases that of --runs. They are 0 if the flag is not given.
	seeds, maxCases int
	// lost names the scenarios that the new build refuses and the base accepts.
	lost []string
	// baseLacks names the flags and calls that drawn cases must do without.
	baseLacks []string

	test  regression.Sequential
	pairs pairs
	api   api
	// known counts the known failures of the new build.
	known knownfile.Tally
	// decided holds the properties that a run of the new build has decided.
	decided []verdict.Property
	// arguments are those of the command. isSearch is set for muster explore.
	arguments []string
	isSearch  bool
	// listed holds the scenarios of muster simulate, trials those of all families, and started the cases that the
	// source has provided.
	listed, trials, started []*candidate
	// changedPlaces is the source of the trials whose sites have changed.
	changedPlaces guided
	// unlisted names the families whose surveys the time has not allowed.
	unlisted []string
	// due holds the first runs that await the base.
	due []task
	// worst holds the base's worst value of each figure; see badness.
	worst map[string]float64
	// failing holds the new build's first run with each kind of failure.
	failing map[string]task
	// lead is the number of runs spent on suspects, less their share of those spent on new cases.
	lead int
	// pairable counts the cases among which the first minPairs run on both builds.
	pairable int
	// reaching counts the cases that reached the change. runs includes the cached ones.
	reaching, runs, cached int
	notes                  []string
}

const (
	// minPairs is how many pairs of runs a comparison makes even if none reaches the change.
	minPairs = 8
	// A drawn case that reaches the change runs on the base too, if it can be compared exactly or its run looks bad.
	// Once a difference is established, only the first alwaysPaired and every pairedEvery-th are compared exactly. A
	// violation needs no base to be noticed, so the time that this saves goes into more cases.
	alwaysPaired, pairedEvery = 24, 3
	// suspectShare is how many runs suspects may get for each run of a new case, beyond a head start that is enough to
	// confirm a clear regression.
	suspectShare, headStart = 2, 24
	// searchShare is the part of the time in which new cases begin. The rest is left for deciding on the suspects,
	// and more if it would not allow runsToClear runs for each.
	searchShare, runsToClear = 0.85, 10
	// planAhead is how many tasks are planned for each job beyond the first.
	planAhead = 2
)

// loop runs tasks until none is left, enough regressions are confirmed, or the time is up.
func (c *comparison) loop(ctx context.Context) error {
	limited, cancel := context.WithDeadline(ctx, c.began.Add(c.Limit))
	defer cancel()
	c.worst, c.failing = map[string]float64{}, map[string]task{}
	var status atomic.Value
	status.Store("no run has ended")
	defer progress.IfSlow(c.Log, fmt.Sprintf("comparing with %s, for at most %v …", c.named.Name, c.Limit),
		func() string { return status.Load().(string) })()
	tasks := func(yield func(task) bool) {
		for t := c.next(); t.exists() && yield(t); t = c.next() {
		}
	}
	for more := true; more; { // the last results may call for further tasks
		more = false
		for t := range pool.Ordered(limited, c.Jobs, planAhead, tasks, c.builds.do) {
			switch {
			case limited.Err() != nil:
				return ctx.Err()
			case t.err != nil && t.aside != nil:
				return t.err
			case t.err != nil:
				return fmt.Errorf("%s with seed %d: %w", t.name(), t.seed, t.err)
			case t.aside != nil:
				t.record()
			default:
				c.record(t)
			}
			if c.confirmedEnough() && c.knowsHarm() {
				return nil
			}
			more = true
			status.Store(fmt.Sprintf("%s, %s, %d suspected",
				words.Counted(c.aim.cases, "case"), words.Counted(c.runs, "run"), len(c.suspects())))
		}
	}
	return nil
}

// confirmedEnough reports whether the regressions of --stop-after are confirmed.
func (c *comparison) confirmedEnough() bool {
	return c.test.Outcome() == regression.Worse && len(c.test.Report().Regressions) >= c.StopAfter
}

// knowsHarm reports whether the runs show what a regression does to clients. The case that confirms it first may show
// only a side effect, so unless that is severe, the first minPairs cases each get a pair of runs.
func (c *comparison) knowsHarm() bool {
	wanted := min(minPairs, cmp.Or(c.maxCases, len(c.listed)+len(c.trials), minPairs))
	unpaired := func(s *candidate) bool {
		hasPassed := s.screened && s.hasRun && s.unanswered == nil
		return s.finished == 0 && !hasPassed
	}
	surveyed := len(c.started) >= wanted && !slices.ContainsFunc(c.started[:wanted], unpaired)
	return surveyed || c.test.Report().Severe()
}

func (b *builds) do(ctx context.Context, t task) task {
	if t.aside != nil {
		t.record, t.err = t.aside(ctx)
		return t
	}
	if t.changed == nil {
		t.changed, t.err = b.runChanged(ctx, t.candidate, t.seed)
	}
	if t.paired && t.err == nil {
		if t.base, t.err = b.runBase(ctx, t.candidate, t.seed); t.err == nil {
			t.pair = exact.Compare(t.base.Run, t.changed.Run)
		}
	}
	return t
}

// next returns the most useful task, or the zero task if there is none for now.
func (c *comparison) next() (t task) {
	if len(c.due) > 0 {
		t, c.due = c.due[0], c.due[1:]
		return t
	}
	if c.confirmedEnough() { // see knowsHarm
		return c.start(nil)
	}
	if t = c.control(false); t.exists() {
		return t
	}
	if t = c.askAPI(); t.exists() {
		return t
	}
	if t = c.nextRun(); t.exists() {
		return t
	}
	return c.control(true)
}

// nextRun returns the task for a new case or another seed, or the zero task.
func (c *comparison) nextRun() (t task) {
	suspects := c.suspects()
	isViolated := len(suspects) > 0 && suspects[0].violations > 0
	// The first suspect is seldom the one that shows a regression best. A changed place may show a violation.
	hasBetterCases := len(c.started) < minPairs
	if !isViolated && len(c.changedPlaces.waiting) > 0 {
		hasBetterCases = true
	}
	early := hasBetterCases && time.Since(c.began)-c.preparing < (c.Limit-c.preparing)/4
	isAhead := len(suspects) > 0 && c.lead >= headStart && !suspects[0].mostlyBroken()
	if len(suspects) == 0 || early || isAhead {
		if t = c.search(suspects); t.candidate != nil || len(suspects) == 0 {
			if isViolated || t.candidate == nil || !t.screened { // the many trials earn no runs for a figure
				c.lead = max(0, c.lead-suspectShare)
			}
			return t
		}
	}
	c.lead += suspects[0].priceOfPair()
	// Only unused seeds are evidence, and all cases but drawn ones count from the same one.
	if s := suspects[0]; s.planned >= s.minimum && !c.isDrawn(s) {
		for _, other := range slices.Concat(c.listed, c.started) {
			if !c.isDrawn(other) {
				s.seed = max(s.seed, other.seed)
			}
		}
	}
	return suspects[0].task(true)
}

// search returns a task that may raise a new suspicion: a new case, or else a further seed that the user has asked for.
func (c *comparison) search(suspects []*candidate) task {
	spent, limit := (time.Since(c.began) - c.preparing).Seconds(), (c.Limit - c.preparing).Seconds()
	needed := spent / float64(1+c.runs-c.cached) * runsToClear * float64(len(suspects))
	switch late := spent > min(searchShare*limit, limit-needed); {
	case late && len(suspects) > 0:
		return task{}
	case !late:
		if t := c.start(suspects); t.exists() {
			return t
		}
	}
	var neediest *candidate
	for _, s := range c.started {
		needy := s.finished > 0 && s.dropped == "" && s.planned < s.minimum
		if needy && (neediest == nil || s.planned < neediest.planned) {
			neediest = s
		}
	}
	if neediest == nil {
		return task{}
	}
	return neediest.task(true)
}

// start returns the first task of a new case, or the zero task.
func (c *comparison) start(suspects []*candidate) task {
	fresh := c.source.next(c.started, suspects)
	if fresh == nil {
		return task{}
	}
	if c.isDrawn(fresh) {
		fresh.labelAmong(c.started)
	}
	c.started = append(c.started, fresh)
	return fresh.task(false)
}

// isDrawn reports whether a case is neither a scenario nor a trial.
func (c *comparison) isDrawn(s *candidate) bool { return c.isSearch && !s.screened }

// firstSeed returns the seed of the surveys and of the draws.
func (c *comparison) firstSeed() uint64 { return *cmp.Or(c.Seed, new(uint64(1))) }

// task returns the task for the case's next seed.
func (c *candidate) task(paired bool) task {
	c.seed++
	c.planned++
	c.runs++
	if paired {
		c.runs++
	}
	return task{candidate: c, seed: c.seed - 1, paired: paired}
}

// suspects returns the cases that need more seeds, beginning with the most promising.
func (c *comparison) suspects() (all []*candidate) {
	for _, name := range c.test.Wanted() {
		if suspect := c.find(name); suspect.dropped == "" {
			all = append(all, suspect)
		}
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return trueFirst(a.mostlyBroken(), b.mostlyBroken()) })
	return all
}

// find returns a case that has started.
func (c *comparison) find(name string) *candidate {
	return c.started[slices.IndexFunc(c.started, func(s *candidate) bool { return s.name() == name })]
}

// record takes in a finished task.
func (c *comparison) record(t task) {
	for _, hit := range t.changed.hits {
		c.aim.reached.Add(hit.Probe)
	}
	t.noteScenarios()
	for _, property := range t.changed.decided {
		if !slices.Contains(c.decided, property) {
			c.decided = append(c.decided, property)
		}
	}
	for _, f := range t.changed.Sample.Failures {
		if _, known := c.failing[f.String()]; !known && f.Broken() {
			c.failing[f.String()] = t
		}
	}
	c.runs++
	if !t.paired {
		c.known.Add(c.Spec.KnownInSearches(), t.changed.known)
		c.screen(t)
		return
	}
	t.unanswered = nil
	if t.finished++; t.finished > 1 {
		c.runs++ // the first seed has a task for each build
		c.known.Add(c.Spec.KnownInSearches(), t.changed.known)
	}
	if t.base.cached {
		c.cached++
	}
	switch {
	case t.base.Unable != "":
		t.dropped = t.base.Unable
		t.isUnexplained = t.isUnexplained || t.changed.broken()
	case t.base.Unplayable && t.changed.Unplayable && t.finished == 1:
		t.dropped = "a fault could not be injected"
	default:
		c.compare(t)
	}
}

// noteScenarios keeps what the builds of a finished task have run, where that is not the case's own scenario.
func (t task) noteScenarios() {
	if !t.hasRun {
		t.hasRun = true
		t.scenarios = map[uint64]scenarios.Scenario{}
		t.baseScenarios = map[uint64]scenarios.Scenario{}
	}
	if t.trial.hasSite() {
		t.scenarios[t.seed] = t.changed.scenario
	}
	if t.paired && !t.hasSameFaults() {
		t.baseScenarios[t.seed] = t.base.scenario
	}
}

// hasSameFaults reports whether both builds of a paired task have run the same plan.
func (t task) hasSameFaults() bool {
	return reflect.DeepEqual(t.base.scenario.Plan, t.changed.scenario.Plan)
}

// screen takes in the first run of a case, and decides whether the base runs it too.
func (c *comparison) screen(t task) {
	visits, functions := c.aim.add(t.changed.hits)
	c.builds.cache.write(c.functionsKey(t.candidate), functions)
	hasOnlyTrials := len(c.arguments) > 0 && len(c.listed) == 0
	if !t.screened || hasOnlyTrials {
		c.pairable++
		t.paired = c.pairable <= minPairs
	}
	isAskedFor := t.named && !t.screened
	t.paired = t.paired || isAskedFor || len(t.changed.Sample.Failures) > 0
	if t.changed.broken() {
		t.unanswered = t.changed
	}
	t.visits = visits
	if c.aim.relevant(functions) && !t.screened {
		c.reaching++
		sampled := !c.differs() || c.reaching <= alwaysPaired || c.reaching%pairedEvery == 0
		t.paired = t.paired || t.minimum > 0 || sampled && !c.pairs.foreseesRescheduling(t.scenario) ||
			slices.ContainsFunc(t.changed.Sample.Figures, func(f measure.Figure) bool {
				worst, known := c.worst[f.Name]
				return !known || badness(f) > worst
			})
	}
	if t.paired {
		t.runs++
		c.due = append(c.due, t)
	} else {
		t.minimum = 0
	}
}

// compare takes in a pair of runs.
func (c *comparison) compare(t task) {
	if t.hasSameFaults() { // other faults give other answers
		c.addPair(t)
	}
	base, changed := t.base.Sample, t.changed.Sample
	if !reflect.DeepEqual(t.base.scenario.WithoutStacks().Plan, t.changed.scenario.WithoutStacks().Plan) {
		// Any fault must leave the verdicts alone, but one at another call or time may well cost more.
		base, changed = base.WithoutFigures(), changed.WithoutFigures()
	}
	c.test.Add(t.name(), base, changed)
	if t.changed.broken() && !t.base.broken() {
		t.violations++
	}
	for _, f := range base.Figures {
		if worst, known := c.worst[f.Name]; !known || badness(f) > worst {
			c.worst[f.Name] = badness(f)
		}
	}
}

// badness returns a figure's value, with the sign that makes larger ones worse.
func badness(f measure.Figure) float64 {
	if f.LowerIsBetter {
		return f.Value
	}
	return -f.Value
}
