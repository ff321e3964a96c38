// Package against implements --against for muster simulate and muster explore. It runs the same cases on two builds,
// and reports whether the new one is the same, different or worse. Packages exact and regression decide that; this
// package decides what to run.
//
//	source ──► new build ──► base, if the run is of interest ─┬─► doubtful difference? ──► controls (differences.go)
//	   ▲           │                                          └─► suspected? ──► fresh seeds on both builds
//	   └── aim ◄───┘ the changed code that the run reached
//
// The two commands differ only in their sources of cases: listed.go and drawn.go. Both mix them (mixed.go) with the
// trials of families (trials.go), beginning with those at changed places. guided.go orders the trials of each queue.
package against

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"muster/internal/runner/reported"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/explore"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/scenarios"
)

// Options configure a comparison.
type Options struct {
	Spec source.Spec
	// Against names the base; see source.Resolved.Base.
	Against string
	// Seed is the first seed of each scenario, or the seed of a search. If it is nil, it is the scenario's own, or 1.
	Seed *uint64
	Jobs int
	// The comparison ends Limit after both builds are ready, or when it has confirmed StopAfter regressions. It then
	// repeats a few runs for the report; see maxReruns and maxShown.
	Limit     time.Duration
	StopAfter int
	// FailOnDifference gives any difference the exit code of a regression.
	FailOnDifference bool
	// Again ignores what earlier comparisons have cached.
	Again bool
	// Out receives the comparison's folder.
	Out string
	// Log gets the progress. Show gets the result once it is saved, with the path of its page. That is "" if the page
	// could not be written.
	Log  io.Writer
	Show func(result reports.Comparison, page string) error
}

// Simulate compares the builds in scenarios, or in the catalog if there are none. Each gets at least seeds seeds; with
// 0, that number depends on the number of scenarios. arguments have chosen the scenarios. The error carries the exit
// code.
func (o Options) Simulate(ctx context.Context, chosen []scenarios.Scenario, seeds int, arguments ...string) error {
	for _, s := range chosen {
		o.Spec = o.Spec.WithPackagesOf(s)
	}
	c, err := o.resolve(ctx, "simulate")
	if err != nil {
		return err
	}
	changed, fitted, err := open.Prepare(ctx, c.Spec, chosen, o.Log)
	if err != nil {
		return err
	}
	var omitted []run.Omission
	var changes []run.Change
	for _, s := range fitted {
		omitted = append(omitted, changed.Omitted(s)...)
		changes = append(changes, fit.Changes(changed.Description, s)...)
	}
	fmt.Fprint(o.Log, reports.SettingsSummary(omitted, changes))
	c.seeds = seeds
	c.arguments = arguments
	c.namesCases = slices.ContainsFunc(chosen, func(s scenarios.Scenario) bool { return !s.IsImplied })
	return c.run(ctx, changed, func(limited context.Context) (_ caseSource, err error) {
		if c.lost, err = c.lostScenarios(ctx); err != nil {
			return nil, err
		}
		return c.simulated(limited, fitted)
	})
}

// Explore compares the builds in the trials of some families, or else in all trials, the catalog and drawn cases. It
// runs at most limit cases, unless that is 0. The ignored properties are not judged. The error carries the exit code.
func (o Options) Explore(ctx context.Context, families, ignored []string, limit int) error {
	if err := o.Spec.Check(source.Search); err != nil {
		return err
	}
	c, err := o.resolve(ctx, "explore")
	if err != nil {
		return err
	}
	c.isSearch = true
	c.arguments = families
	c.ignored = ignored
	c.maxCases = limit
	base, err := c.named.Spec.Resolve()
	if err != nil {
		return err
	}
	if err := o.Spec.CheckTriggers(base.Description); err != nil {
		return err
	}
	for _, note := range []string{base.TriggerNote(), c.Spec.KnownNote()} {
		if note != "" {
			c.notes = append(c.notes, words.Capitalized(note)+".")
		}
	}
	space, err := explore.SpaceOf(base.Description, base.Preempting, ignored)
	if err != nil {
		return err
	}
	space.Only = families
	if err := space.Validate(); err != nil {
		return err
	}
	changed, err := open.New(ctx, c.Spec, o.Log)
	if err != nil {
		return err
	}
	settings, err := changed.SearchSettings(ctx)
	if err != nil {
		return err
	}
	fmt.Fprint(o.Log, reports.SettingsSummary(settings.Summary, settings.Changes))
	return c.run(ctx, changed, func(limited context.Context) (caseSource, error) {
		return c.searched(ctx, limited, space)
	})
}

var folderName = regexp.MustCompile(`^(simulate|explore)-against(-|$)`)

// IsFolder reports whether a name is that of a comparison's folder.
func IsFolder(name string) bool { return folderName.MatchString(name) }

// resolve refuses whatever can be refused without a build.
func (o Options) resolve(ctx context.Context, command string) (_ *comparison, err error) {
	if o.Limit <= 0 {
		return nil, fmt.Errorf("--for must be positive, such as 10m; got %v", o.Limit)
	}
	resolved, err := o.Spec.Resolve()
	if err != nil {
		return nil, err
	}
	o.Spec = resolved.Spec
	c := &comparison{Options: o, rerun: reported.RunAndSave}
	c.folder = filepath.Join(o.Out, runs.Name(command, "against", o.Spec.Slug()))
	if c.named, err = resolved.Base(ctx, o.Against); err != nil {
		return nil, err
	}
	if was, is := c.named.Spec.File(), o.Spec.File(); is != nil && was.PromisesHash() != is.PromisesHash() {
		c.notes = append(c.notes, "The system files promise different things, but both builds run the same cases. "+
			"A violation on the base may only reflect that, and can hide a regression.")
	}
	if err := os.MkdirAll(c.folder, 0o777); err != nil {
		return nil, fmt.Errorf("--out must be a writable folder: %w", err)
	}
	return c, nil
}

// run builds the base, compares the builds in the cases of a source, and reports. The context of openCases ends
// with the time of the comparison.
func (c *comparison) run(
	ctx context.Context, changed *open.System, openCases func(context.Context) (caseSource, error),
) (err error) {
	release, err := runs.Claim(ctx, c.folder, c.Log)
	if err != nil {
		return err
	}
	defer release()
	if c.builds, err = c.openBuilds(ctx, changed); err != nil {
		return err
	}
	if c.builds.identical(ctx) {
		return c.reportIdentical()
	}
	c.began = time.Now()
	limited, cancel := context.WithDeadline(ctx, c.began.Add(c.Limit))
	defer cancel()
	c.locateChanges(limited)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if c.source, err = openCases(limited); err != nil {
		return fmt.Errorf("--against %s: %w", c.named.Name, err)
	}
	defer c.openAPI()()
	c.preparing = time.Since(c.began)
	return c.report(ctx, c.loop(ctx))
}
