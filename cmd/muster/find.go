package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

type findFlags struct {
	seed   uint64
	seeds  int
	jobs   int
	out    string
	mended bool
	// release is the version to search in place of the one that is known to have the bug.
	release string
	// table is the page to write the table of all findings into; searches is of how many searches its figures are.
	table    string
	searches int
	// built are the programs that have been built so far.
	built map[findings.Build]*simulated.Programs
}

func newFindCommand() *cobra.Command {
	flags := findFlags{built: map[findings.Build]*simulated.Programs{}}
	command := &cobra.Command{
		Use:   "find [BUG | SERVER]",
		Short: "Find a bug again that a released server of other people has",
		Long: `Without BUG, lists the bugs that it knows: servers, what their users lost, and what mended it.

With one, it fetches the release that has the bug, builds it for simulated machines as it is, and runs a cluster of it
with its official client under faults, seed after seed, until something is lost: it says what, and how one knows. Then
it runs the same seeds on the build that mended the bug. The first time, building takes some minutes; after that a
find takes some seconds.

Each run that it tells of leaves a folder OUT/BUG-seedN, and OUT/BUG-mended-seedN of the other build, as muster simulate
leaves them: muster replay, trace and report read them.

--release searches another version of the server for the bug: yours, say.

With SERVER (etcd, nats or raft) it hunts for unknown bugs: it runs a current release under faults that each seed draws,
until any promise is broken.

Exit codes: 0 the bug was found, and was not there where it is mended; 1 it was not found, or was there too; 2 it could
not run. With --release or SERVER: 0 nothing was found; 1 something was.`,
		Example: `  muster find
  muster find nats#7564
  muster find nats#7564 --seed 4                   # begin with another seed
  muster find nats#7564 --seed 4 --mended          # only that seed, on the build that mended it
  muster find nats#7564 --release v2.12.1 --seeds 20
  muster find etcd --seeds 500                     # hunt in a current release`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			var names []string
			for _, f := range findings.All() {
				names = append(names, f.Name+"\t"+f.Lost)
			}
			for _, f := range findings.Hunts() {
				names = append(names, f.Name+"\tany bug of "+f.Has.String())
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(command *cobra.Command, arguments []string) error {
			if len(arguments) == 0 && flags.table == "" {
				return listFindings(command)
			}
			if flags.mended && flags.release != "" {
				return errors.New("--mended and --release each name the build to run: want one of them")
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			if len(arguments) == 0 {
				return flags.tabulate(command, flags.table, findings.All()...)
			}
			finding, err := findings.Find(arguments[0])
			if err != nil {
				return err
			}
			if flags.table != "" {
				return flags.tabulate(command, flags.table, finding)
			}
			return flags.find(command, finding)
		},
	}
	seedFlag(command, &flags.seed, 1, "the first seed")
	countFlag(command, &flags.seeds, "seeds", "", 100, "how many seeds to try at most")
	countFlag(command, &flags.jobs, "jobs", "j", runtime.NumCPU(), "how many runs to make at a time")
	command.Flags().StringVarP(&flags.out, "out", "o", "runs", "`folder` for the run folders")
	command.Flags().BoolVar(&flags.mended, "mended", false, "run the first seed only, on the build that mended the bug")
	command.Flags().StringVar(&flags.release, "release", "", "search another `version` of the server, such as v2.12.1")
	command.Flags().StringVar(&flags.table, "table", "",
		"measure BUG, or all bugs, for the table of `page`, such as docs/findings.md")
	countFlag(command, &flags.searches, "searches", "", 5, "with --table: how many searches for each bug")
	return command
}

// listFindings prints the bugs, two lines each.
func listFindings(command *cobra.Command) error {
	for _, f := range findings.All() {
		_, err := fmt.Fprintf(command.OutOrStdout(), "%-12s %s loses %s\n%12s mended: %s; %s\n",
			f.Name, f.Has, f.Lost, "", f.Mended, f.Source)
		if err != nil {
			return err
		}
	}
	for _, f := range findings.Hunts() {
		if _, err := fmt.Fprintf(command.OutOrStdout(), "%-12s hunts for any bug of %s\n", f.Name, f.Has); err != nil {
			return err
		}
	}
	return nil
}

// find searches for a bug and shows that it is gone where it is mended.
func (f findFlags) find(command *cobra.Command, finding findings.Finding) error {
	out := command.OutOrStdout()
	build := finding.Has
	switch {
	case f.mended && finding.IsHunt():
		return fmt.Errorf("--mended: %s is a server, and nothing is known to mend it: want a bug", finding.Name)
	case f.mended:
		f.seeds = 1
		attempts, err := f.try(command, finding, finding.Mended, false)
		if err != nil {
			return err
		}
		return f.conclude(command, finding, attempts)
	case f.release != "":
		build = finding.Release(f.release)
	}
	attempts, err := f.try(command, finding, build, true)
	if err != nil {
		return err
	}
	last := attempts[len(attempts)-1]
	if !last.found && (f.release != "" || finding.IsHunt()) {
		bug := finding.Name
		if finding.IsHunt() {
			bug = "a bug"
		}
		if !slices.ContainsFunc(attempts, func(a attempt) bool { return a.verdict.Outcome == checker.Holds }) {
			err := fmt.Errorf("nobody can tell whether %s has %s: with seed %d, %s (%s)",
				build, bug, last.seed, last.describe(), last.folder)
			return &statusError{exitFailed, err}
		}
		_, err := fmt.Fprintf(out, "Did not find %s in %s: %s.\n", bug, build, effortOf(attempts))
		return err
	}
	if !last.found {
		return unexpected("%s was not found with %d seeds from %d on; the last run is in %s",
			finding.Name, len(attempts), f.seed, last.folder)
	}
	story, _, err := checker.ReadStory(last.folder)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\n%s\n", last.verdict.Reason)
	for _, sentence := range story {
		fmt.Fprintf(out, "  %s\n", sentence.Text)
	}
	for _, evidence := range last.verdict.Evidence {
		fmt.Fprintf(out, "  %s\n", evidence.Text)
	}
	fmt.Fprintf(out, "  promised: %s\n  source:   %s\n  the run:  %s\n  again:    muster replay %s\n\n",
		last.verdict.Guarantee, finding.Source, last.folder.Path(run.ReportFile), last.folder)
	if finding.IsHunt() {
		return unexpected("%s breaks a promise with seed %d, after %s", build, last.seed, effortOf(attempts))
	}
	if f.release != "" {
		return unexpected("%s has %s", build, finding.Name)
	}
	f.seeds = len(attempts)
	if attempts, err = f.try(command, finding, finding.Mended, false); err != nil {
		return err
	}
	return f.conclude(command, finding, attempts)
}

// conclude prints whether the runs on the mended build kept the promise.
func (f findFlags) conclude(command *cobra.Command, finding findings.Finding, attempts []attempt) error {
	for _, a := range attempts {
		switch {
		case a.red():
			return unexpected("with seed %d, %s loses something, too: %s (%s)",
				a.seed, finding.Mended, a.verdict.Reason, a.folder)
		case a.verdict.Outcome != checker.Holds:
			err := fmt.Errorf("with seed %d, nobody can tell of %s: %s", a.seed, finding.Mended, a.verdict.Reason)
			return &statusError{exitFailed, err}
		}
	}
	seeds := "the same seeds lose"
	if len(attempts) == 1 {
		seeds = "the same seed loses"
	}
	_, err := fmt.Fprintf(command.OutOrStdout(), "On %s %s nothing.\n", finding.Mended, seeds)
	return err
}

// try makes a run for each seed, in order, several at a time, and returns those that it printed. A search ends with the
// first run that shows the bug, and keeps only that; a hunt keeps undecided runs, too.
func (f findFlags) try(
	command *cobra.Command, finding findings.Finding, build findings.Build, search bool,
) ([]attempt, error) {
	name := finding.Scenario.Name
	switch build {
	case finding.Has:
	case finding.Mended:
		name += "-mended"
	default:
		name += "-" + wordOf(build.Version)
	}
	out := command.OutOrStdout()
	fmt.Fprintf(out, "%s\n", build)
	programs := f.built[build]
	if programs == nil {
		var err error
		if programs, err = findingPrograms(command, finding, build); err != nil {
			return nil, err
		}
		f.built[build] = programs
	}
	var done []attempt
	for len(done) < f.seeds {
		together := make([]attempt, min(f.jobs, f.seeds-len(done)))
		var group errgroup.Group
		for i := range together {
			a := &together[i]
			a.seed = f.seed + uint64(len(done)+i)
			a.folder = run.Folder(filepath.Join(f.out, fmt.Sprintf("%s-seed%d", name, a.seed)))
			group.Go(func() error { return a.make(command.Context(), programs, finding, build) })
		}
		if err := group.Wait(); err != nil {
			return nil, err
		}
		for i, a := range together {
			done = append(done, a)
			fmt.Fprintf(out, "  seed %d: %s (%.1f CPU s)\n", a.seed, a.describe(), a.cost.Seconds())
			if !search {
				continue
			}
			if a.found {
				var err error
				for _, later := range together[i+1:] {
					err = errors.Join(err, os.RemoveAll(string(later.folder)))
				}
				return done, errors.Join(err, reports.WriteRun(command.Context(), a.folder))
			}
			if len(done) == f.seeds {
				break // there is something to look at
			}
			if a.verdict.Outcome != checker.Holds && finding.IsHunt() {
				continue // a cluster that never answers again leaves a verdict undecided
			}
			if err := os.RemoveAll(string(a.folder)); err != nil {
				return nil, err
			}
		}
	}
	if !search {
		for _, a := range done {
			if err := reports.WriteRun(command.Context(), a.folder); err != nil {
				return nil, err
			}
		}
	}
	return done, nil
}

// findingPrograms builds a server and its clients.
func findingPrograms(
	command *cobra.Command, finding findings.Finding, build findings.Build,
) (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	if scenarios.Packed(root) {
		return nil, errors.New("muster find builds programs of muster's sources, which this muster was packed without")
	}
	options, err := guestOptions(root)
	if err != nil {
		return nil, err
	}
	const slow = "building the server for simulated machines; the first time that takes some minutes …"
	defer sayIfSlow(command.ErrOrStderr(), slow)()
	return finding.Programs(command.Context(), build, root, options.Cache, command.ErrOrStderr())
}

// programsAsOf builds the programs of a run, from the sources as they are.
func programsAsOf(command *cobra.Command, before run.Run) (*simulated.Programs, error) {
	if finding, build, ok := findings.Of(before); ok {
		return findingPrograms(command, finding, build)
	}
	if name := simulated.RegistryOf(before); name != "" {
		return registryPrograms(command, name)
	}
	return simulatedPrograms(command, simulated.NodeOf(before), simulated.NextOf(before))
}
