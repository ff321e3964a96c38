package main

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"muster/cmd/muster/simulate"
	"muster/internal/runner"
	"muster/internal/runner/system/source"
	"muster/internal/runner/variation"
	"muster/scenarios"
	"muster/sim/trace"
)

const simulateHelp = `Runs the named scenarios, or the whole catalog, on simulated machines and judges them.
A SCENARIO is a name, a group, a YAML or JSON file, or a folder of such files; those after the word "except" are left
out (see muster scenarios --help). The same build and seed give the same run, bit for bit; --verify checks that.

The catalog has four families: every-place, every-message, every-pair and every-change. Each makes its own runs by a
rule, stops after three failures, and keeps only those.

In the whole catalog, the scenarios and the families take turns, and each distinct failure is printed as it occurs.
After three of them, muster stops and names what it has not run, unless you give --all.

Each run leaves a folder OUT/SCENARIO-seedN. OUT also gets an index page and a JUnit file for all its runs, including
earlier ones. Options that change what is tested add a word to the folder's name, as in SCENARIO-grpc-seedN or
SCENARIO-neverExpire-seedN. With --node, it is SCENARIO-node-PROGRAM-HASH-seedN; HASH identifies the path.

After Ctrl-C or a full disk, finished runs are kept; a second Ctrl-C exits at once. Repeat the command to resume. It
skips finished runs of the same build, scenario and seed, unless you give --again. A second command on OUT waits.

--defect switches on a deliberate bug, to see what detects it. Try distro/skipSync with calm, liveness/neverExpire or
liveness/beatWrongInstance with silent-clients, or probe/neverProbe with servers-die. consensus/ackBeforeCommit needs a
few seeds of far-leader, since it depends on the timing of a write. muster scenarios --defects lists them all.

--as-nacos predicts a real Nacos cluster. muster's node elects leaders and recovers from cuts faster than Nacos on
purpose; with this flag it behaves as Nacos does, and is judged like it. A release after "=", or in the image's
tag of --settings, adds the known defects of that release. docs/reference/timings.md has its limits.

--settings reads the file that your server reads, such as application.properties or consul.hcl, or the compose file,
Kubernetes manifest, Helm values, env file or systemd unit that starts it. It takes the settings for timing and limits,
and none of its addresses, paths, commands or secrets (see docs/settings.md).

--node replaces muster's node with any main package that serves the Nacos Open API and accepts --addr IP:PORT,
--members IP:PORT,…, --data FOLDER and --insecure. Faults aimed at a role, such as the leader, need the node to log
its role (see docs/reference/conformance.md). The clients' history is judged even if it logs none.

--system tests any registry. The file says how its nodes start and what it promises, and names a small adapter for its
protocol (see docs/reference/system-files.md). The catalog adapts to the promises, and OUT/conformance.html
summarizes the result.

--registry runs a released server and its official client, and checks the guarantees that this server gives and
whatever a scenario file expects. It names what it does not judge, and the parts of Consul that it leaves out. The first
build takes a few minutes.

` + applicationsHelp + `

Runs with the same seed, cluster and load are identical until their first fault, so that prefix is simulated only once.
This does not affect the results; --alone turns it off.

--checkpoints saves the state of all machines every two simulated seconds, which speeds up the first muster replay
--until or muster fork. It takes several times as long, and about ten times the disk space.

The reported speed is simulated seconds per CPU second of the simulating thread. It excludes judging, reports and
muster's own garbage collection.

` + varyHelp + "\n\n" + againstHelp + "\n\n" + verdictExitCodes

const againstHelp = `--against runs the same cases on another build of the system, and compares what clients saw (see docs/ci.md). The
base is a git revision or a folder; for a released registry it is a version. Uncommitted changes and --defect count for
the new build only. The exit code is then 0 for the same, different or no worse, 1 for worse, and 2 for
undecided, which includes that no case has tested anything, or that no changed line ran.`

// simulateFlags holds the flags of muster simulate that also apply with --against.
type simulateFlags struct {
	spec  source.Spec
	seed  uint64
	seeds int
	out   string
	only  string
	again bool
	// compare takes the place of the simulation, if --against is given.
	compare func(chosen []scenarios.Scenario, jobs int) error
}

func newSimulateCommand() *cobra.Command {
	var f simulateFlags
	var r runner.Runner
	var axes variation.Axes
	var level string
	var all, alone, probe bool
	command := &cobra.Command{
		Use:         "simulate [SCENARIO...]",
		Short:       "Run scenarios on simulated machines, and judge them",
		Annotations: simulating,
		Long:        simulateHelp,
		Example: `  muster simulate
  muster simulate leader-isolated --seed 7
  muster simulate failover clocks except split     # two groups, without one scenario
  muster simulate except families                  # the catalog without one group
  muster simulate leader-isolated clock-skew --seeds 20 --jobs 4 --out sweep
  muster simulate silent-clients --defect liveness/neverExpire
  muster simulate far-leader --seeds 8 --defect consensus/ackBeforeCommit
  muster simulate leader-killed --protocol grpc    # Nacos 2.x clients instead of 1.x
  muster simulate crash-restart --profile nacos1   # nodes that behave like Nacos 1.4 instead of 2.5
  muster simulate leader-killed --vary cluster.nodes=3,5,7 --seeds 8
  muster simulate zone.json                        # your own scenario
  muster simulate leader-isolated --registry etcd  # real etcd servers under virtual time
  muster simulate --against main                   # is the work tree worse than main?
  muster simulate --verify                         # run everything twice and compare the traces
  muster simulate --system system.yaml             # your own registry
  muster simulate calm --node ../other/registry    # your own implementation of Nacos's API`,
		ValidArgsFunction: completeScenarios,
		RunE: func(command *cobra.Command, names []string) error {
			chosen, err := f.spec.FindScenarios(names)
			if err != nil {
				return err
			}
			if chosen, err = source.OnlyScenarios(chosen, f.only); err != nil {
				return fmt.Errorf("--only: %w", err)
			}
			if err := cmp.Or(checkRuns(len(chosen), f.seeds), axes.CheckRuns(len(chosen)*f.seeds)); err != nil {
				return err
			}
			if command.Flags().Changed("against") {
				return f.compare(chosen, r.Jobs)
			}
			if r.Options.Trace, err = trace.ParseLevel(level); err != nil {
				return fmt.Errorf("--trace: %w", err)
			}
			if last := r.Options.Last; last < 0 || last > 0 && r.Options.Trace != trace.Full {
				return fmt.Errorf("--trace-last needs a positive duration and --trace full; got %v and --trace %s",
					last, level)
			}
			var fitted []scenarios.Scenario
			r.System, fitted, err = axes.Prepare(command.Context(), f.spec, chosen, command.ErrOrStderr())
			if err != nil {
				return simulate.MarkUnstarted(command.Context(), f.out, chosen, err)
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			var jobs []scenarios.Job
			for _, s := range fitted {
				if probe {
					s = s.WithFailoverProbe()
				}
				first := *cmp.Or(given(command, "seed", &f.seed), s.Seed, &f.seed)
				for i := range uint64(f.seeds) {
					jobs = append(jobs, r.System.Job(f.out, s, first+i))
				}
			}
			r.Share = !alone
			b := newBatch(command, r)
			b.Resume = !f.again && !r.Verify && !r.Checkpoints
			b.IsCatalog = len(names) == 0 || names[0] == source.Except
			if !all && !command.Flags().Changed("vary") {
				b.MaxFailures = simulate.EnoughFailures
			}
			return b.Report(command.Context(), f.out, jobs)
		},
	}
	flags := command.Flags()
	seedFlag(command, &f.seed, 1, "the first seed; a scenario file may set its own default")
	countFlag(command, &f.seeds, "seeds", "", 1, "how many consecutive seeds")
	jobsFlag(command, &r.Jobs)
	flags.StringVarP(&f.out, "out", "o", "runs", "folder `OUT` for the run folders")
	flags.StringVar(&f.only, "only", "", "of a file with several scenarios, run only the one with this `name`")
	systemFlags(command, &f.spec)
	varyFlag(command, &axes)
	flags.BoolVar(&r.Verify, "verify", false, "simulate each run twice and report the first difference")
	flags.BoolVar(&all, "all", false, "run the whole catalog, however many failures it finds")
	flags.BoolVar(&f.again, "again", false, "repeat runs that are already finished")
	flags.StringVar(&level, "trace", trace.Normal.String(),
		"trace `level`: "+trace.LevelNames()+"; full adds packets, wake-ups and disk changes, and is compressed")
	flags.DurationVar(&r.Options.Last, "trace-last", 0,
		"with --trace full: keep only the end of the trace, such as its last 10s")
	flags.BoolVar(&alone, "alone", false, "simulate every run from its start, even if several begin identically")
	flags.BoolVar(&r.Checkpoints, "checkpoints", false, "save checkpoints for muster replay and fork")
	flags.BoolVar(&f.spec.Production, "production", false,
		"run built-in scenarios with production values, like your files, instead of settings that provoke bugs")
	flags.BoolVar(&probe, "failover-probe", false, "measure failover with steady writes, as --against does")
	f.addAgainst(command)
	completeFlag(command, "trace", levels()...)
	return command
}

// levels returns the names of the trace levels.
func levels() []string {
	var names []string
	for _, level := range trace.Levels() {
		names = append(names, level.String())
	}
	return names
}
