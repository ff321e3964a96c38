package main

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/compared"
	"muster/scenarios/live"
)

type registriesFlags struct {
	liveFlags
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
		Long: `Runs the same scenarios live on each of the registries, or on all, and says in a table for how long clients could not
register or read, how long the dead were listed, who was missing, and what was lost.

A run takes one to three minutes, by how long the registry takes to start, and there is one for each registry, scenario
and seed. Those that are in OUT already are kept, so that the command goes on where it was stopped.

` + registryTable(),
		Example: `  muster registries
  muster registries etcd zookeeper --scenario leader-killed --seeds 3
  muster registries --left --page docs/registries.md    # write the table of what is there into a page`,
		ValidArgsFunction: cobra.FixedCompletions(registryNames(), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(command *cobra.Command, names []string) error {
			defer outliveReaders()()
			if len(names) == 0 {
				names = registryNames()
			}
			return flags.run(command, names)
		},
	}
	var asked []string
	for _, question := range compared.Questions() {
		asked = append(asked, question.Scenario)
	}
	seedFlag(command, &flags.seed, 1, "the first seed")
	countFlag(command, &flags.seeds, "seeds", "", 1, "how many seeds, counted on from the first")
	command.Flags().StringSliceVar(&flags.scenarios, "scenario", asked, "the `SCENARIOS` to run")
	command.Flags().
		StringVarP(&flags.out, "out", "o", filepath.Join("runs", "registries"), "`folder` for the run folders")
	command.Flags().
		BoolVar(&flags.left, "left", false, "make no runs, and measure those that earlier calls left in OUT")
	command.Flags().StringVar(&flags.page, "page", "",
		"put the rows into the table of this `FILE` as well, between its marks")
	return command
}

func (f registriesFlags) run(command *cobra.Command, names []string) error {
	var rows []compared.Row
	var failed []error
	for _, name := range names {
		made, err := f.rows(command, name)
		rows = append(rows, made...)
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", name, err))
		}
		if command.Context().Err() != nil {
			break
		}
	}
	if len(rows) == 0 {
		return errors.Join(append(failed, fmt.Errorf("there are no runs in %s to put into a table", f.out))...)
	}
	if err := compared.Write(command.OutOrStdout(), rows); err != nil {
		return err
	}
	if f.page != "" {
		failed = append(failed, intoPage(f.page, rows))
	}
	return errors.Join(failed...)
}

// rows makes the runs of one registry that are missing, and measures all that there are. Its error says what is not
// among them.
func (f registriesFlags) rows(command *cobra.Command, name string) ([]compared.Row, error) {
	release, err := releaseOf(command, name, false)
	if err != nil {
		return nil, err
	}
	var failed []error
	var missing, all []scenarios.Job
	for _, name := range f.scenarios {
		scenario, err := scenarios.Find(name)
		if err == nil {
			scenario, err = live.ForRegistry(scenario, release)
		}
		if err != nil {
			failed = append(failed, err)
			continue
		}
		for i := range f.seeds {
			one := f.liveFlags
			one.seed += uint64(i)
			j := scenarios.Job{
				Scenario: scenario, Seed: one.seed, Folder: one.folder(scenario.Name, release.Facts().Name, nil),
			}
			if all = append(all, j); !whole(j.Folder, release) {
				missing = append(missing, j)
			}
		}
	}
	if !f.left && len(missing) > 0 {
		failed = append(failed, f.play(command, name, missing))
	}
	var rows []compared.Row
	for _, j := range all {
		if whole(j.Folder, release) {
			rows, err = measured(rows, j, release)
			failed = append(failed, err)
		}
	}
	return rows, errors.Join(failed...)
}

// play makes runs on a registry, one after the other.
func (f registriesFlags) play(command *cobra.Command, name string, jobs []scenarios.Job) error {
	release, err := releaseOf(command, name, false)
	if err != nil {
		return err
	}
	if err := live.Refuses(command.Context(), release, f.loopback); err != nil {
		return err
	}
	removeLeftovers(command.ErrOrStderr())
	if release, err = releaseOf(command, name, true); err != nil {
		return err
	}
	b, err := f.foreignBatch(command, release)
	if err != nil {
		return err
	}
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

// measured adds what a run left to the rows, the last of which may be about its scenario.
func measured(rows []compared.Row, j scenarios.Job, release *live.Release) ([]compared.Row, error) {
	outage, err := compared.Measure(j.Folder)
	if err != nil {
		return rows, fmt.Errorf("%s: %w", j, err)
	}
	made, err := j.Folder.ReadRun()
	if err != nil {
		return rows, fmt.Errorf("%s: %w", j, err)
	}
	if last := len(rows) - 1; last < 0 || rows[last].Scenario != j.Scenario.Name {
		rows = append(rows, compared.Row{
			Scenario: j.Scenario.Name, Registry: release.Facts().Name + " " + release.Version, Command: made.Replay,
		})
	}
	row := &rows[len(rows)-1]
	row.Outages, row.Loads = append(row.Outages, outage), append(row.Loads, made.Options[live.OptionLoad])
	return rows, nil
}

// whole reports whether a folder holds a run on a release that came to its end.
func whole(folder run.Folder, release *live.Release) bool {
	made, err := folder.ReadRun()
	return err == nil && made.Interrupted == "" && made.Versions[release.Facts().Name] == release.Version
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
