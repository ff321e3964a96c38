package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/registries/known"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/compared"
)

type registriesFlags struct {
	seed      uint64
	out       string
	stages    []string
	seeds     int
	scenarios []string
	left      bool
	page      string
}

func newRegistriesCommand() *cobra.Command {
	var flags registriesFlags
	command := &cobra.Command{
		Use:   "registries [REGISTRY...]",
		Short: "Put side by side what clients of different registries go through",
		Long: `Runs the same scenarios on the named registries, or on all, and prints a table for each scenario:
how long clients could not register or read, how long the dead were listed, who was missing, and what was lost.
Registries run live, and also simulated where they can. "muster" is muster's own node, simulated.
OUT/registries.html links the rows to their runs.

There is one run for each registry, scenario and seed. A live run takes one to three minutes. Runs that are already in
OUT are kept, so the command resumes where it was stopped.

` + registryTable(),
		Example: `  muster registries
  muster registries etcd zookeeper --scenario leader-killed --seeds 3
  muster registries --stage simulated --seeds 5         # no root, no Java, no waiting
  muster registries --left --page docs/registries.md    # write the table of what is there into a page`,
		ValidArgsFunction: cobra.FixedCompletions(registryNames(), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(command *cobra.Command, names []string) error {
			defer outliveReaders()()
			if len(names) == 0 {
				names = everyRegistry()
			}
			return flags.run(command, names)
		},
	}
	seedFlag(command, &flags.seed, 1, "the first seed")
	countFlag(command, &flags.seeds, "seeds", "", 1, "how many seeds, counted on from the first")
	command.Flags().StringSliceVar(&flags.scenarios, "scenario", askedScenarios(), "the `SCENARIOS` to run")
	command.Flags().StringSliceVar(&flags.stages, "stage", []string{scenarios.StageLive, scenarios.StageSimulated},
		"the `STAGES` to run them on")
	command.Flags().
		StringVarP(&flags.out, "out", "o", filepath.Join("runs", "registries"), "`folder` for the run folders")
	command.Flags().
		BoolVar(&flags.left, "left", false, "make no runs, and measure those that earlier calls left in OUT")
	command.Flags().StringVar(&flags.page, "page", "",
		"put the rows into the table of this `FILE` as well, between its marks")
	return command
}

// everyRegistry returns muster's own node and each version of the others.
func everyRegistry() []string {
	names := []string{ownRegistry}
	for _, registry := range known.All() {
		for _, version := range registry.Facts().Versions {
			names = append(names, registry.Facts().Name+"@"+version)
		}
	}
	return names
}

// askedScenarios returns the names of the scenarios that the tables are about.
func askedScenarios() []string {
	var names []string
	for _, question := range compared.Questions() {
		names = append(names, question.Scenario)
	}
	return names
}

func (f registriesFlags) check() error {
	for _, stage := range f.stages {
		if stage != scenarios.StageLive && stage != scenarios.StageSimulated {
			return fmt.Errorf("--stage %q: want %s or %s", stage, scenarios.StageLive, scenarios.StageSimulated)
		}
	}
	for _, name := range f.scenarios {
		if asked := askedScenarios(); !slices.Contains(asked, name) {
			return fmt.Errorf("--scenario %q: want one of %s", name, strings.Join(asked, ", "))
		}
	}
	if f.page == "" {
		return nil
	}
	_, err := placeIn(f.page, "--page", registriesBegin)
	return err
}

func (f registriesFlags) run(command *cobra.Command, names []string) error {
	if err := f.check(); err != nil {
		return err
	}
	var all []contender
	for _, name := range names {
		some, err := f.contenders(command, name)
		if err != nil {
			return err
		}
		all = append(all, some...)
	}
	if len(all) == 0 {
		return fmt.Errorf("--stage leaves nothing to run: %s is simulated only, %s run on both stages, all others live",
			ownRegistry, strings.Join(guestRegistryNames(), " and "))
	}
	var rows []compared.Row
	var failed []error
	for _, c := range all {
		made, err := f.rows(command, c)
		rows = append(rows, made...)
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", c.name, err))
		}
		if command.Context().Err() != nil {
			break
		}
	}
	if len(rows) == 0 {
		return errors.Join(append(failed, fmt.Errorf("there are no runs in %s to put into a table", f.out))...)
	}
	failed = append(failed, compared.Write(command.OutOrStdout(), rows),
		registriesPageOf(rows).Write(run.Folder(f.out), registriesPage))
	fmt.Fprintln(command.ErrOrStderr(), filepath.Join(f.out, registriesPage))
	if f.page != "" {
		failed = append(failed, intoPage(f.page, rows))
	}
	return errors.Join(failed...)
}

// rows makes the runs of a contender that are missing, and measures all that there are. Its error says what is not
// among them.
func (f registriesFlags) rows(command *cobra.Command, c contender) ([]compared.Row, error) {
	var missing, all []scenarios.Job
	for _, name := range f.scenarios {
		scenario, err := scenarios.Find(name)
		if err == nil {
			scenario, err = c.fit(scenario)
		}
		if err != nil {
			return nil, err
		}
		for i := range uint64(f.seeds) {
			folder := folderOf(f.out, f.seed+i, append([]string{name}, c.words...)...)
			j := scenarios.Job{Scenario: scenario, Seed: f.seed + i, Folder: folder}
			if all = append(all, j); !measurable(folder) {
				missing = append(missing, j)
			}
		}
	}
	var failed []error
	if !f.left && len(missing) > 0 {
		failed = append(failed, c.play(command, missing))
	}
	var rows []compared.Row
	for _, j := range all {
		if !measurable(j.Folder) {
			continue
		}
		if len(rows) == 0 || rows[len(rows)-1].Scenario != j.Scenario.Name {
			rows = append(rows, compared.Row{Scenario: j.Scenario.Name, Registry: c.name})
		}
		if err := rows[len(rows)-1].Add(j.Folder); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", j, err))
		}
	}
	return rows, errors.Join(failed...)
}

// play makes runs of a contender.
func (c contender) play(command *cobra.Command, jobs []scenarios.Job) error {
	b, err := c.batch()
	if err != nil {
		return err
	}
	fmt.Fprintln(command.ErrOrStderr(), c.name)
	b.progress = newProgress(command.ErrOrStderr(), len(jobs))
	defer b.progress.close()
	var failed []error
	for _, o := range b.run(command.Context(), jobs) {
		if o.err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", o.job, o.err))
		}
	}
	return errors.Join(failed...)
}

// measurable reports whether a folder holds a run that came to its end and was judged.
func measurable(folder run.Folder) bool {
	result, err := reports.ReadResult(folder)
	return err == nil && result.Judged && result.Run.Interrupted == ""
}

// registriesPage is the file in OUT that shows the tables.
const registriesPage = "registries.html"

func registriesPageOf(rows []compared.Row) reports.TablesPage {
	page := reports.TablesPage{Title: "Registries side by side", Notes: compared.Legend(), Columns: compared.Columns()}
	for _, question := range compared.Questions() {
		table := reports.PageTable{Heading: question.Text}
		for _, row := range rows {
			if row.Scenario == question.Scenario && len(row.Outages) > 0 {
				table.Rows = append(table.Rows, reports.PageRow{
					Name: row.Registry, Link: filepath.Base(string(row.Folder)) + "/" + run.ReportFile,
					Cells: row.Cells(), Command: row.Command,
				})
			}
		}
		if len(table.Rows) > 0 {
			page.Tables = append(page.Tables, table)
		}
	}
	return page
}

// registriesBegin is the line in a page after which the table stands.
const registriesBegin = "<!-- table: muster registries --left --page docs/registries.md -->\n"

// intoPage puts rows into the table of a page.
func intoPage(page string, rows []compared.Row) error {
	place, err := placeIn(page, "--page", registriesBegin)
	if err != nil {
		return err
	}
	return place.write(compared.Update(place.table, rows) + "\n")
}
