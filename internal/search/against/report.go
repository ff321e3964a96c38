package against

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/renameio/v2"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/facts"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/internal/runner/runs"
	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/scenarios"
)

const (
	// maxReruns limits the runs of the new build that are repeated for the report, after the time of --for.
	maxReruns = 4
	outOfTime = "the time ran out (--for)"
)

// report presents what is known, even if the loop has ended with an error. Its own error carries the exit code.
func (c *comparison) report(ctx context.Context, ended error) error {
	r, took := c.test.Report(), time.Since(c.began)
	if ctx.Err() != nil {
		ended = exit.Failedf("interrupted; the runs of the base are cached")
	}
	unsaved := c.describeDifferences(ctx, &r)
	c.locateFindings(ctx, &r)
	ctx = context.WithoutCancel(ctx)
	for _, f := range r.Findings() {
		unsaved = cmp.Or(unsaved, c.keepFinding(ctx, f))
	}
	unsaved = cmp.Or(unsaved, c.keepOtherFailures(ctx, &r))
	why := outOfTime
	if ended != nil {
		why = "the comparison ended early"
		r.Caveats = append(r.Caveats, why)
	} else if c.confirmedEnough() {
		why = "the comparison stopped at a regression (--stop-after)"
	}
	unanswered := slices.DeleteFunc(slices.Clone(c.started), func(s *candidate) bool { return s.unanswered == nil })
	if len(unanswered) > 0 && r.Outcome != regression.Worse {
		r.Caveats = append(r.Caveats, "the base has not run "+words.Counted(len(unanswered), "failing case"))
	}
	unexplained := slices.DeleteFunc(slices.Clone(c.started), func(s *candidate) bool { return !s.isUnexplained })
	if len(unexplained) > 0 && r.Outcome != regression.Worse {
		r.Caveats = append(r.Caveats, "the base cannot run "+words.Counted(len(unexplained), "failing case"))
	}
	if len(c.lost) > 0 {
		r.Caveats = append(r.Caveats, "only the new build refuses "+words.ListOf(c.lost))
	}
	unfinished, missing := c.describeOmissions(&r, why)
	c.describeReach(&r)
	if ended != nil || missing || len(unanswered)+len(unexplained)+len(c.lost) > 0 || r.Exact.MissesChange() {
		r.Doubt()
	}
	r.AddGaps(c.gaps())
	if r.Outcome == regression.Undecided {
		var err error
		r.Decide, err = c.decide(r, unanswered, unfinished)
		unsaved = cmp.Or(unsaved, err)
	}
	for _, property := range c.unjudged() {
		r.Omit("no run has checked them", "property "+property)
	}
	for _, feature := range c.baseLacks {
		r.Omit("no case can use what the base lacks", feature)
	}
	r.Repeat = c.repeat()
	for _, line := range c.known.Lines() {
		r.Notes = append(r.Notes, words.Capitalized(line))
	}
	r.Notes = append(r.Notes,
		fmt.Sprintf("The runs took %v; %d came from the cache.", took.Round(time.Second), c.cached))
	return c.write(r, errors.Join(ended, unsaved))
}

// gaps returns the scenarios and groups that the user has named, and of which no case has tested anything.
func (c *comparison) gaps() []run.Omission {
	request := source.NewRequest(c.builds.changed.Chosen, c.builds.changed.NotRun...)
	uncompared := c.test.Uncompared()
	for _, s := range c.started {
		name := s.scenario.Name
		if s.trial != nil {
			name = s.trial.family.Name
		}
		if isSurvey := s.trial != nil && len(s.trial.Places) == 0; s.hasRun && !isSurvey {
			request.Record(name, cmp.Or(s.dropped, uncompared[s.name()]))
		}
	}
	for _, s := range c.builds.changed.Chosen {
		isItsTrial := func(t *candidate) bool { return t.trial.family.Name == s.Name && len(t.trial.Places) > 0 }
		if _, isFamily := s.Family(); isFamily && !slices.ContainsFunc(c.trials, isItsTrial) {
			request.Record(s.Name, "the family has found nothing to try")
		}
	}
	return request.Gaps()
}

// unjudged returns the promises of a registry that none of the drawn cases has decided.
func (c *comparison) unjudged() (names []string) {
	d := c.builds.changed.Description
	if !d.Server.Is(system.AnyRegistry) || !c.isSearch {
		return nil
	}
	for _, property := range checker.Properties {
		promised := property != verdict.Exercised && d.Promises(property)
		if promised && !slices.Contains(c.decided, property) {
			names = append(names, string(property))
		}
	}
	return names
}

// reportIdentical reports on two builds that need no run.
func (c *comparison) reportIdentical() error {
	return c.write(regression.Report{Outcome: regression.NoWorse, Caveats: []string{"both are the same program"}}, nil)
}

// write saves and shows a report. Its error carries the exit code, and includes an earlier one.
func (c *comparison) write(r regression.Report, earlier error) error {
	r.Base, r.Changed = c.named.Name, cmp.Or(c.builds.changed.Server.ID, "the work tree")
	if len(c.Spec.Defects) > 0 {
		r.Changed += " with " + words.ListOf(c.Spec.Defects)
	}
	r.Warnings, r.Notes = c.named.Notes, append(r.Notes, c.notes...)
	result := reports.Comparison{Report: r}
	page := ""
	err := result.WriteFiles(c.folder)
	if err == nil {
		page = filepath.Join(c.folder, reports.ComparisonFile)
	}
	err = errors.Join(earlier, cmp.Or(c.Show(result, page), err))
	return exit.With(exit.Worse(result.ExitCode(), exit.Code(err)), err)
}

// job returns a run of the new build, in the comparison's folder.
func (c *comparison) job(of *candidate, seed uint64) scenarios.Job {
	j := scenarios.Job{
		Scenario: c.builds.WithDefects(of.scenarioWith(seed)), Seed: seed,
		Folder: runs.Folder(c.folder, seed, of.name()),
	}
	j.Scenario.Seed, j.Scenario.Known = &seed, c.Spec.KnownFor(of.scenario)
	return j
}

// saveScenario writes the scenario file of a run, and returns its path. For the catalog, it returns the name.
func (c *comparison) saveScenario(of *candidate, seed uint64) (string, error) {
	if runs.InCatalog(of.scenario) {
		return of.scenario.Name, nil
	}
	j := c.job(of, seed)
	file := string(j.Folder) + runs.ScenarioExtension
	return file, renameio.WriteFile(file, []byte(j.Scenario.Text()), 0o666)
}

// specOfFiles returns the spec without the options that saved scenario files contain. The catalog needs them.
func (c *comparison) specOfFiles() source.Spec {
	spec := c.Spec
	inCatalog := func(s *candidate) bool { return runs.InCatalog(s.scenario) }
	if slices.ContainsFunc(slices.Concat(c.listed, c.started), inCatalog) {
		return spec
	}
	spec.Preempting, spec.Protocol, spec.Profile = scenarios.PreemptSome, "", ""
	return spec
}

// keep repeats a run of the new build into a run folder, with a scenario file beside it. It returns the run's replay
// command and its folder. After maxReruns it writes only the file, and there is no folder.
func (c *comparison) keep(ctx context.Context, of *candidate, seed uint64) (replay string, _ run.Folder, _ error) {
	if c.reruns >= maxReruns {
		file, err := c.saveScenario(of, seed)
		command := []string{"muster", "simulate", file, "--seed", fmt.Sprint(seed)}
		if of.scenario.Load.FailoverProbe != 0 {
			command = append(command, "--failover-probe")
		}
		spec := c.specOfFiles()
		return run.CommandLine(slices.Concat(command, spec.Flags(), spec.Variant.Flags(), spec.Known.Flags())...), "",
			err
	}
	c.reruns++
	j := c.job(of, seed)
	result := c.rerun(ctx, c.builds.changed, j)
	return result.Run.Replay, j.Folder, result.Err
}

// baseFolder holds the runs of the base, within the comparison's folder.
const baseFolder = "base"

// keepFinding saves the worst run of a finding, and the base's run with the same seed.
func (c *comparison) keepFinding(ctx context.Context, f *regression.Finding) error {
	of := c.find(f.Case)
	f.Replay = ""
	replay, folder, err := c.keep(ctx, of, f.Seed)
	if err != nil {
		return err
	}
	f.Replay = replay
	if isOnDisk(of) { // its file suits only one seed, which confirms nothing
		f.Repeat = c.commandFor(0, "simulate", c.Spec, []string{of.trial.family.Name}, numberFlag("--seed", c.Seed))
	} else {
		f.Repeat, err = c.repeatPair(of, f.Seed)
	}
	if err != nil || folder == "" {
		return err
	}
	f.Folder = folder

	j := c.job(of, f.Seed)
	j.Scenario.Cluster = of.scenario.Cluster // without the defects of the new build
	if ran, differs := of.baseScenarios[f.Seed]; differs {
		ran.Seed = j.Scenario.Seed
		ran.Known = j.Scenario.Known
		j.Scenario = ran
	}
	j.Folder = runs.Folder(filepath.Join(c.folder, baseFolder), f.Seed, of.name())
	if err := c.rerun(ctx, c.builds.base, j).Err; err != nil {
		return err
	}
	f.BaseFolder = j.Folder
	return nil
}

// keepOtherFailures saves a run for each kind of failure of the new build that no regression explains. Such a run
// shows a bug, even if the base has it too.
func (c *comparison) keepOtherFailures(ctx context.Context, r *regression.Report) error {
	for _, kind := range slices.Sorted(maps.Keys(c.failing)) {
		t := c.failing[kind]
		if r.Outcome == regression.Worse && !c.test.BaseHas(kind) ||
			slices.ContainsFunc(r.Suspicions, func(f regression.Finding) bool { return f.Case == t.name() }) {
			continue
		}
		replay, _, err := c.keep(ctx, t.candidate, t.seed)
		if err != nil {
			return err
		}
		r.Others = append(r.Others, regression.OtherFailure{Kind: kind, Replay: replay})
	}
	return nil
}

// describeOmissions adds the cases that were not compared as asked. ended says why the loop has ended. It returns the
// cases that it had not finished by then, and reports whether the user has named any of them.
func (c *comparison) describeOmissions(r *regression.Report, ended string) (unfinished []*candidate, named bool) {
	all := c.listed
	if c.isSearch {
		all = slices.DeleteFunc(slices.Clone(c.started), func(s *candidate) bool { return s.trial != nil })
	}
	uncompared := c.test.Uncompared()
	for _, s := range all {
		name := s.name()
		regressed := slices.ContainsFunc(r.Regressions, func(f regression.Finding) bool {
			return f.Case == name || slices.Contains(f.Also, name)
		})
		switch {
		case s.dropped != "":
			r.Omit(s.dropped, name)
		case regressed, uncompared[name] != "": // the report names it already
		case s.finished < s.minimum:
			unfinished = append(unfinished, s)
			named = named || s.named
			if s.finished > 0 {
				name += fmt.Sprintf(" (%d of its %d seeds)", s.minimum-s.finished, s.minimum)
			}
			r.Omit(ended, name)
		case s.finished == 0 && !c.isSearch:
			r.Omit("they did not reach the changed code", name)
		}
	}
	for _, o := range c.builds.changed.NotRun {
		r.Omit(o.Why, o.What)
	}
	untried := c.describeTrials(r, ended)
	// A search promises no case, but a family that muster simulate names is compared only by all its trials.
	isIncomplete := c.namesCases && len(untried)+len(c.unlisted) > 0
	return append(unfinished, untried...), named || isIncomplete
}

// describeTrials adds how many trials of each family were not compared, and why. It returns those that have not run.
func (c *comparison) describeTrials(r *regression.Report, ended string) (untried []*candidate) {
	for _, name := range c.unlisted {
		r.Omit(outOfTime, name)
	}
	if c.maxCases > 0 && len(c.started) >= c.maxCases {
		ended = "the number of cases was reached (--runs)"
	}
	byFamily, names := facts.Grouped(c.trials, func(s *candidate) string { return s.trial.family.Name }, cmp.Compare)
	for _, name := range names {
		counts := map[string]int{} // by reason
		for _, s := range byFamily[name] {
			if s.trial.Failed {
				r.Omit("their survey has not passed", "the trials that branch from "+s.name())
			}
			if s.dropped != "" {
				counts[s.dropped]++
			} else if !s.hasRun {
				counts[ended]++
				untried = append(untried, s)
			}
		}
		for _, why := range slices.Sorted(maps.Keys(counts)) {
			r.Omit(why, fmt.Sprintf("%s (%d of its %d trials)", name, counts[why], len(byFamily[name])))
		}
	}
	return untried
}

// describeReach adds how much of the change the runs have reached.
func (c *comparison) describeReach(r *regression.Report) {
	if len(c.aim.reached) == 0 { // nothing has run
		return
	}
	missed, unreached := c.aim.Unreached(c.aim.reached)
	r.Exact.Lines = c.aim.Lines()
	r.Exact.Reached = c.aim.Lines() - missed
	for _, place := range unreached {
		r.Unreached = append(r.Unreached, c.withLocalFile(place))
	}
	if advice := fit.SnapshotAdvice(c.builds.changed.Description); advice != "" && missed > 0 {
		r.Notes = append(r.Notes, "Code for snapshots runs only if a node takes one; "+advice+".")
	}
	r.Exact.Unmeasured = c.aim.Unmeasured
	if c.aim.Unmeasured > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("Coverage cannot show whether %d of the changed lines ran.",
			c.aim.Unmeasured))
	}
}
