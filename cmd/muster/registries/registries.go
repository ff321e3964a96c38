// Package registries implements muster registries. It runs the same scenarios on several systems, and has package
// compared measure what their clients saw.
package registries

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/cmd/muster/compared"
	"muster/cmd/muster/simulate"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/model/markdown"
	"muster/model/run"
	"muster/reports"
	"muster/reports/brief"
	"muster/reports/plots"
	"muster/scenarios"
)

// PageFile is the file in Comparison.Out that shows the tables.
const PageFile = "registries.html"

// Comparison holds the options of muster registries.
type Comparison struct {
	// Registries are NAME or NAME@VERSION, or OwnNode. Node, if not empty, is a main package to compare with them. If
	// nothing is named, all registries are compared.
	Registries []string
	Node       string
	// Systems are system files to compare as well.
	Systems []string
	// Catalog adds all applicable scenarios to the conformance report.
	Catalog bool
	// Tags are the build tags of Node.
	Tags []string
	// Stages and Scenarios name where and what to run.
	Stages, Scenarios []string
	// Seed is the first of Seeds seeds.
	Seed  uint64
	Seeds int
	// Jobs is the number of concurrent live runs. Simulated runs use all processors.
	Jobs int
	// NoRun measures only the runs that are already in Out.
	NoRun bool
	// Publish, if not empty, is a page of the manual that receives the rows.
	Publish        string
	Out            string
	Stdout, Stderr io.Writer
}

// Scenarios returns the names of the scenarios that have a table.
func Scenarios() (names []string) {
	for _, question := range compared.Questions() {
		names = append(names, question.Scenario)
	}
	return names
}

// WithTables returns the scenarios with a table that the values of --scenario select.
func WithTables(names []string) (selected []string, _ error) {
	chosen, err := source.Spec{}.FindScenarios(names)
	if err != nil {
		return nil, fmt.Errorf("--scenario: %w", err)
	}
	choices := strings.Join(Scenarios(), ", ")
	for _, s := range chosen {
		switch {
		case slices.Contains(Scenarios(), s.Name):
			selected = append(selected, s.Name)
		case !s.IsImplied:
			return nil, fmt.Errorf("--scenario %q has no table; choose from %s", s.Name, choices)
		}
	}
	if len(selected) == 0 && len(names) > 0 {
		return nil, fmt.Errorf("--scenario selects none that has a table; choose from %s", choices)
	}
	return selected, nil
}

func (c Comparison) check() error {
	for _, stage := range c.Stages {
		if stage != scenarios.StageLive && stage != scenarios.StageSimulated {
			return fmt.Errorf("--stage must be %s or %s, got %q", scenarios.StageLive, scenarios.StageSimulated, stage)
		}
	}
	if c.Publish == "" {
		return nil
	}
	if c.Seeds < PublishedSeeds && !c.NoRun {
		return fmt.Errorf("--page needs at least %d seeds, got --seeds %d", PublishedSeeds, c.Seeds)
	}
	if err := markdown.Check(c.Publish, TableBegin); err != nil {
		return fmt.Errorf("--page: %w", err)
	}
	return nil
}

// Run makes the missing runs, and writes the tables.
func (c Comparison) Run(ctx context.Context) error {
	if err := c.check(); err != nil {
		return err
	}
	entries, err := c.entries(ctx)
	if err != nil {
		return err
	}
	if !c.NoRun {
		release, err := runs.Claim(ctx, c.Out, c.Stderr)
		if err != nil {
			return err
		}
		defer release()
	}
	var rows, published []compared.Row
	var systems []reports.Tested
	var failed []error
	for _, e := range entries {
		measured, publishable, err := c.rows(ctx, e)
		rows, published = append(rows, measured...), append(published, publishable...)
		if len(measured) > 0 {
			tested, incomplete := c.tested(ctx, e)
			systems, err = append(systems, tested), errors.Join(err, incomplete, notPassed(tested.Results))
		}
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", e.name, err))
		}
		if ctx.Err() != nil {
			break
		}
	}
	if len(rows) == 0 {
		return errors.Join(append(failed, fmt.Errorf("%s holds no runs to compare", c.Out))...)
	}
	failed = append(failed, compared.Write(c.Stdout, rows), pageOf(rows).Write(run.Folder(c.Out), PageFile))
	failed = append(failed, reports.WriteConformance(c.Out, systems))
	fmt.Fprintln(c.Stderr, filepath.Join(c.Out, reports.ConformanceFile))
	fmt.Fprintln(c.Stderr, filepath.Join(c.Out, PageFile))
	if len(published) > 0 {
		failed = append(failed, markdown.Update(c.Publish, TableBegin, func(table string) string {
			return compared.Update(table, published) + "\n"
		}))
	}
	return errors.Join(failed...)
}

// notPassed returns an error with the exit code of the runs, or nil if all have passed. It gives one reason for each
// scenario.
func notPassed(results []reports.Result) error {
	code := exit.OK
	var names []string
	var reasons strings.Builder
	for _, r := range results {
		earned := r.ExitCode()
		code = exit.Worse(code, earned)
		if earned != exit.OK && !slices.Contains(names, r.Run.Scenario) {
			names = append(names, r.Run.Scenario)
			if items := brief.Of(r.Run, r.Verdicts).Items; len(items) > 0 {
				first := items[0]
				fmt.Fprintf(&reasons, "\n    %s seed %d, %s: %s", r.Run.Scenario, r.Run.Seed, first.Label, first.Text)
			}
		}
	}
	return exit.With(code,
		fmt.Errorf("did not pass %s; see %s%s", strings.Join(names, ", "), reports.ConformanceFile, &reasons))
}

// rows makes an entry's missing runs, and measures all of its runs. It also returns the rows that may be published. Its
// error says what is left out.
func (c Comparison) rows(ctx context.Context, e entry) (rows, publishable []compared.Row, err error) {
	var missing []scenarios.Job
	byScenario := make([][]scenarios.Job, len(c.Scenarios))
	for i, name := range c.Scenarios {
		listed, err := scenarios.Find(name)
		if err != nil {
			return nil, nil, err
		}
		jobs, absent, err := c.jobs(ctx, e, listed)
		if err != nil {
			return nil, nil, err
		}
		byScenario[i], missing = jobs, append(missing, absent...)
	}
	failed := []error{c.run(ctx, e, missing)}
	var absent []string
	for i, jobs := range byScenario {
		row := compared.Row{Scenario: c.Scenarios[i], Registry: e.name}
		var measured []scenarios.Job
		for _, j := range jobs {
			if j.Folder = runs.Latest(j.Folder); !measurable(j.Folder) {
				continue
			}
			if err := row.Add(j.Folder); err != nil {
				failed = append(failed, fmt.Errorf("%s: %w", j, err))
				continue
			}
			measured = append(measured, j)
		}
		if len(measured)+len(row.Unmeasured) == 0 {
			absent = append(absent, row.Scenario)
			continue
		}
		rows = append(rows, row)
		if c.Publish == "" {
			continue
		}
		if err := e.withheld(ctx, measured); err != nil {
			failed = append(failed, fmt.Errorf("%s is not published: %w", row.Scenario, err))
			continue
		}
		publishable = append(publishable, row)
	}
	// Without names, --no-run measures whichever runs exist, so none is missing.
	if len(absent) > 0 && (!c.NoRun || c.named()) {
		fmt.Fprintf(c.Stderr, "%s: not measured, because %s holds no complete run: %s\n",
			e.name, c.Out, strings.Join(absent, ", "))
	}
	return rows, publishable, errors.Join(failed...)
}

// jobs returns an entry's runs of a scenario, and those among them that must be made.
func (c Comparison) jobs(ctx context.Context, e entry, s scenarios.Scenario) (all, missing []scenarios.Job, _ error) {
	d := e.spec.Description
	// A table compares the products as they are deployed.
	d.Server.Settings.Production = slices.Contains(c.Scenarios, s.Name)
	s, omitted, err := fit.Adapt(d, s)
	if err != nil {
		return nil, nil, err
	}
	for n := range uint64(c.Seeds) {
		j := e.spec.Job(c.Out, s, c.Seed+n)
		j.Omitted = omitted
		j.Folder = runs.Latest(j.Folder) // a live run that was repeated has a folder of its own
		all = append(all, j)
		if !c.NoRun && !e.current(ctx, j, c.Publish != "") {
			missing = append(missing, j)
		}
	}
	return all, missing, nil
}

// named reports whether the user has chosen the systems.
func (c Comparison) named() bool { return len(c.Registries)+len(c.Systems) > 0 || c.Node != "" }

// run runs jobs of an entry. Live runs start in groups, so that one cluster's start does not disturb another's run.
func (c Comparison) run(ctx context.Context, e entry, jobs []scenarios.Job) error {
	if len(jobs) == 0 {
		return nil
	}
	r, err := e.runner()
	if err == nil { // all compared scenarios start their nodes with the same flags
		_, _, err = r.System.Supported(ctx, []scenarios.Scenario{jobs[0].Scenario}, c.Stderr)
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(c.Stderr, e.name)
	b := simulate.Batch{Runner: r, InGroups: !e.spec.Placement.IsSimulated(), Stderr: c.Stderr}
	results, full := b.Run(ctx, jobs)
	failed := []error{full}
	for _, result := range results {
		end := result.Run.Ending().Kind
		if result.Err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", result.Job, result.Err))
		} else if end != run.Completed {
			failed = append(failed,
				exit.With(result.ExitCode(), fmt.Errorf("%s: %s", result.Job, result.Run.Interrupted)))
		}
	}
	return errors.Join(failed...)
}

// measurable reports whether a folder holds a run that was completed and judged.
func measurable(folder run.Folder) bool {
	result, err := reports.ReadResult(folder)
	return err == nil && result.Judged && result.Run.Ending().Kind == run.Completed
}

func pageOf(rows []compared.Row) reports.TablesPage {
	tables := reports.TablesPage{Title: "Registries side by side", Notes: compared.Legend(),
		Columns: compared.Columns()}
	for _, question := range compared.Questions() {
		table := reports.PageTable{Heading: question.Text, Picture: outagePicture(question, rows)}
		for _, row := range rows {
			if row.Scenario == question.Scenario {
				table.Rows = append(table.Rows, reports.PageRow{
					Name: row.Registry, Link: filepath.Base(string(row.Folder)) + "/" + run.ReportFile,
					Cells: row.Cells(), Command: row.Command,
				})
			}
		}
		if len(table.Rows) > 0 {
			tables.Tables = append(tables.Tables, table)
		}
	}
	return tables
}

// outagePicture plots how long the worst client of each run could not register. It returns nil if none had to wait.
func outagePicture(question compared.Question, rows []compared.Row) *plots.Picture {
	var samples []plots.Sample
	waited := false
	for _, row := range rows {
		sample := plots.Sample{Name: row.Registry}
		for _, outage := range row.Outages {
			if row.Scenario == question.Scenario && len(outage.Registering) > 0 {
				worst := slices.Max(outage.Registering)
				seconds := worst.Seconds()
				if verdict.IsNever(float64(worst.Milliseconds())) {
					seconds = math.Inf(1)
				}
				sample.Values = append(sample.Values, seconds)
				waited = waited || worst > 0
			}
		}
		if len(sample.Values) > 0 {
			samples = append(samples, sample)
		}
	}
	if !waited {
		return nil
	}
	picture := plots.Strip(question.Scenario, "How long a client could not register",
		question.Text+". Each triangle is the worst client of one run.", "seconds", samples)
	return &picture
}
