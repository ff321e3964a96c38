package against

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/command/simulate"
	"muster/internal/engine/exit"
	"muster/internal/engine/regression"
	"muster/internal/engine/runs"
	"muster/internal/engine/words"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// report presents what is known, even if the loop has ended with an error. Its own error carries the exit code.
func (c *comparison) report(ctx context.Context, ended error) error {
	r, took := c.test.Report(), time.Since(c.began)
	if ctx.Err() != nil {
		ended = exit.Failedf("interrupted; the runs of the base are cached")
	}
	ctx = context.WithoutCancel(ctx)
	open, unsaved := c.keepFindings(ctx, &r)
	unsaved = cmp.Or(unsaved, c.keepOtherFailures(ctx, &r))
	why := "the time ran out (--for)"
	if ended != nil {
		why = "the comparison ended early"
		r.Caveats = append(r.Caveats, why)
	}
	unfinished, missing := c.describeOmissions(&r, why)
	if r.Outcome == regression.NoWorse && (ended != nil || missing) {
		r.Outcome, r.Noticed = regression.Undecided, nil
	}
	if r.Outcome == regression.Undecided {
		r.Decide = c.decidingCommand(open, unfinished)
	}
	c.describeReach(&r)
	r.Notes = append(r.Notes, fmt.Sprintf("%s of %s took %v; %d came from the cache.",
		words.Counted(c.runs, "run"), words.Counted(c.aim.cases, "case"), took.Round(time.Second), c.cached))
	return c.write(r, errors.Join(ended, unsaved))
}

// reportIdentical reports on two builds that need no run.
func (c *comparison) reportIdentical() error {
	return c.write(regression.Report{Outcome: regression.NoWorse, Caveats: []string{"both are the same program"}}, nil)
}

// write prints and saves a report. Its error carries the exit code, and includes an earlier one.
func (c *comparison) write(r regression.Report, earlier error) error {
	r.Base, r.Changed = c.named.Name, cmp.Or(c.Spec.Registry, c.Spec.Node, "the work tree")
	if len(c.Spec.Defects) > 0 {
		r.Changed += " with " + words.ListOf(c.Spec.Defects)
	}
	r.Notes = append(r.Notes, c.notes...)
	err := cmp.Or(reports.Changes(r).WriteText(c.Stdout), reports.Changes(r).WriteFiles(c.folder))
	if err == nil {
		fmt.Fprintln(c.Stdout, filepath.Join(c.folder, reports.ComparisonFile))
	}
	err = errors.Join(earlier, err)
	codes := map[regression.Outcome]int{regression.Worse: exit.Unexpected, regression.Undecided: exit.Failed}
	return exit.With(exit.Worse(codes[r.Outcome], exit.Code(err)), err)
}

// keep repeats a run of the new build into a run folder, with a scenario file beside it.
func (c *comparison) keep(ctx context.Context, of *candidate, seed uint64) (_ run.Folder, replay string, _ error) {
	j := scenarios.Job{
		Scenario: c.builds.withDefects(of.scenario), Seed: seed, Folder: runs.Folder(c.folder, seed, of.scenario.Name),
	}
	j.Scenario.Seed = &seed
	result := simulate.RunAndSave(ctx, c.builds.changed, j)
	return j.Folder, result.Run.Replay, result.Err
}

// keepFindings saves the worst run of each finding. It returns their scenario files, by case.
func (c *comparison) keepFindings(ctx context.Context, r *regression.Report) (files map[string]string, err error) {
	files = map[string]string{}
	for _, findings := range [][]regression.Finding{r.Regressions, r.Suspicions} {
		for i, f := range findings {
			folder, replay, unsaved := c.keep(ctx, c.find(f.Case), f.Seed)
			if findings[i].Replay, err = "", cmp.Or(err, unsaved); unsaved == nil {
				findings[i].Replay, findings[i].Page = replay, path.Join(filepath.Base(string(folder)), run.ReportFile)
				files[f.Case] = string(folder) + runs.ScenarioExtension
			}
		}
	}
	return files, err
}

// keepOtherFailures saves a run for each kind of failure of the new build, if no regression explains them. Such a run
// shows a bug, even if the base has it too.
func (c *comparison) keepOtherFailures(ctx context.Context, r *regression.Report) error {
	if r.Outcome == regression.Worse {
		return nil
	}
	for _, kind := range slices.Sorted(maps.Keys(c.failing)) {
		t := c.failing[kind]
		if slices.ContainsFunc(r.Suspicions, func(f regression.Finding) bool { return f.Case == t.scenario.Name }) {
			continue
		}
		_, replay, err := c.keep(ctx, t.candidate, t.seed)
		if err != nil {
			return err
		}
		r.Notes = append(r.Notes, fmt.Sprintf("Not shown to be new, but %s: %s", kind, replay))
	}
	return nil
}

// describeOmissions adds the cases that were not compared as asked. ended says why the loop has ended. It returns the
// cases that it had not finished by then, and reports whether the user has named any of them.
func (c *comparison) describeOmissions(r *regression.Report, ended string) (unfinished []*candidate, named bool) {
	byReason, all := map[string][]string{}, c.listed
	if all == nil {
		all = c.started
	}
	for _, s := range all {
		why := s.dropped
		if why == "" && s.finished < s.least && r.Outcome != regression.Worse {
			why, unfinished = ended, append(unfinished, s)
		}
		if why != "" {
			byReason[why], named = append(byReason[why], s.scenario.Name), named || s.named && s.dropped == ""
		}
	}
	for _, o := range c.builds.changed.NotRun {
		byReason[o.Why] = append(byReason[o.Why], o.What)
	}
	const mostNames = 20
	count := 0
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		names := slices.Sorted(slices.Values(byReason[why]))
		if count += len(names); len(names) > mostNames {
			names = append(names[:mostNames], fmt.Sprintf("and %d more", len(names)-mostNames))
		}
		r.Notes = append(r.Notes, fmt.Sprintf("Not compared, because %s: %s.", why, strings.Join(names, ", ")))
	}
	if count > 0 {
		r.Caveats = append(r.Caveats, words.Plural(count, "case was", "cases were")+" left out")
	}
	return unfinished, named
}

// describeReach adds how much of the change the runs have reached.
func (c *comparison) describeReach(r *regression.Report) {
	if lines := c.aim.Lines(); lines > 0 {
		var missed int
		missed, r.Unreached = c.aim.Unreached(c.aim.reached)
		r.Notes = append(r.Notes, fmt.Sprintf("The runs reached %d of %s.",
			lines-missed, words.Counted(lines, "changed line")))
	}
	if c.aim.Unmeasured > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("Coverage cannot show whether %s ran.",
			words.Counted(c.aim.Unmeasured, "further changed line")))
	}
}

// decidingCommand returns the command that compares only the open cases, with more time. files has the scenario files
// of the suspects. It uses their next seeds, because the seeds that raised a suspicion are no evidence.
func (c *comparison) decidingCommand(files map[string]string, unfinished []*candidate) string {
	const leastTime, seeds = 10 * time.Minute, 16
	command, seed := []string{"muster", "simulate"}, uint64(1)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		command, seed = append(command, files[name]), max(seed, c.find(name).seed)
	}
	for _, s := range unfinished {
		argument := cmp.Or(s.scenario.File, s.scenario.Name)
		if s.named && len(files) == 0 && !slices.Contains(command, argument) {
			command = append(command, argument)
		}
	}
	spec := c.Spec
	switch {
	case len(files) > 0:
		command = append(command, "--seed", strconv.FormatUint(seed, 10), "--seeds", strconv.Itoa(seeds))
		spec.Preempting, spec.Protocol, spec.Profile = scenarios.PreemptSome, "", "" // the files have these
	case c.listed == nil:
		if command[1] = "explore"; len(c.ignored) > 0 {
			command = append(command, "--ignore", strings.Join(c.ignored, ","))
		}
	case len(unfinished) == 0:
		return "" // more time would not help
	}
	command = append(append(command, spec.Flags()...), spec.Variant.Flags()...)
	return run.CommandLine(append(command, "--against", c.named.Argument,
		"--for", fmt.Sprintf("%.0fm", max(2*c.Limit, leastTime).Minutes()))...)
}
