package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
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
		Use:   "find [BUG]",
		Short: "Find a bug again that a released server of other people has",
		Long: `Without BUG, lists the bugs that it knows: servers, what their users lost, and what mended it.

With one, it fetches the release that has the bug, builds it for simulated machines as it is, and runs a cluster of it
with its official client under faults, seed after seed, until something is lost: it says what, and how one knows. Then
it runs the same seeds on the build that mended the bug. The first time, building takes some minutes; after that a
find takes some seconds.

Each run that it tells of leaves a folder OUT/BUG-seedN, and OUT/BUG-mended-seedN of the other build, as muster simulate
leaves them: muster replay, trace and report read them.

--release searches another version of the server for the bug: yours, say.

Exit codes: 0 the bug was found, and was not there where it is mended; 1 it was not found, or was there too; 2 it could
not run. With --release: 0 it was not found; 1 that release has it.`,
		Example: `  muster find
  muster find nats#7564
  muster find nats#7564 --seed 4                   # begin with another seed
  muster find nats#7564 --seed 4 --mended          # only that seed, on the build that mended it
  muster find nats#7564 --release v2.12.1 --seeds 20`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			var names []string
			for _, f := range findings.All() {
				names = append(names, f.Name+"\t"+f.Lost)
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
				return flags.tabulate(command, flags.table)
			}
			finding, err := findings.Find(arguments[0])
			if err != nil {
				return err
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
		"without BUG: search for all, and write the table of `page` anew, such as docs/findings.md")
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
	return nil
}

// attempt is one run of a search.
type attempt struct {
	seed   uint64
	folder run.Folder
	cost   time.Duration
	// verdict of the property that the bug breaks.
	verdict checker.Verdict
	// interrupted is why the run did not come to its end.
	interrupted error
}

func (a attempt) red() bool { return a.verdict.Outcome == checker.Violated }

// find searches for a bug and shows that it is gone where it is mended.
func (f findFlags) find(command *cobra.Command, finding findings.Finding) error {
	out := command.OutOrStdout()
	build := finding.Has
	switch {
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
	if !last.red() && f.release != "" {
		if !slices.ContainsFunc(attempts, func(a attempt) bool { return a.verdict.Outcome == checker.Holds }) {
			err := fmt.Errorf("nobody can tell whether %s has %s: with seed %d, %s (%s)",
				build, finding.Name, last.seed, last.describe(), last.folder)
			return &statusError{exitFailed, err}
		}
		_, err := fmt.Fprintf(out, "%s was not found in %s, with %d seeds from %d on.\n",
			finding.Name, build, len(attempts), f.seed)
		return err
	}
	if !last.red() {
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
	fmt.Fprintf(out, "  promised: %s\n  reported: %s\n  the run:  %s\n  again:    muster replay %s\n\n",
		last.verdict.Guarantee, finding.Source, last.folder.Path(run.ReportFile), last.folder)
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
// first run that shows the bug, and keeps only that.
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
			group.Go(func() error { return a.make(command.Context(), programs, finding.On(build), finding.Property) })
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
			if a.red() {
				var err error
				for _, later := range together[i+1:] {
					err = errors.Join(err, os.RemoveAll(string(later.folder)))
				}
				return done, errors.Join(err, reports.WriteRun(command.Context(), a.folder))
			}
			if len(done) == f.seeds {
				break // there is something to look at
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

// make makes and judges the run. That it was cut short is no error, unless whoever asked for it has stopped it.
func (a *attempt) make(
	ctx context.Context, programs *simulated.Programs, scenario scenarios.Scenario, property checker.Property,
) error {
	stage := simulated.New(programs, simulated.Options{Trace: trace.Normal})
	r, err := drive(ctx, stage, scenarios.Job{Scenario: scenario, Seed: a.seed, Folder: a.folder})
	if err != nil && (ctx.Err() != nil || r.Interrupted == "") {
		return err
	}
	a.interrupted, a.cost = err, r.Cost.CPU
	verdicts, _, err := checker.JudgeFolder(ctx, a.folder)
	if i := slices.IndexFunc(verdicts, func(v checker.Verdict) bool { return v.Property == property }); i >= 0 {
		a.verdict = verdicts[i]
	}
	return err
}

// describe returns in a few words how a run ended.
func (a attempt) describe() string {
	if a.interrupted != nil {
		return "ended early: " + strings.SplitN(a.interrupted.Error(), "\n", 2)[0]
	}
	return fmt.Sprintf("%s %s", a.verdict.Property, a.verdict.Outcome)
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
