package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest"
	"muster/sim/trace"
)

type simulateFlags struct {
	seed      uint64
	seedGiven bool // or else a scenario's own seed comes first
	seeds     int
	jobs      int
	out       string
	verify    bool
	variant
	trace       string
	node        string
	next        string
	registry    string        // NAME or NAME@VERSION of a third-party registry, or empty
	last        time.Duration // how much of the end of a full trace to keep; 0 keeps all
	alone       bool          // do not share the common prefix of runs
	checkpoints bool
	again       bool // repeat finished runs
}

const simulateHelp = `Runs the named scenarios, or the whole catalog, on simulated machines and judges them.
A SCENARIO is a name or a .json file (see muster scenarios --help). The same seed gives the same run, bit for bit;
--verify checks that.

Each run leaves a folder OUT/SCENARIO-seedN. OUT also gets an index page and a JUnit file for all its runs, including
earlier ones. Variants get their own folders: SCENARIO-grpc-seedN, SCENARIO-nacos1-seedN, SCENARIO-neverExpire-seedN,
SCENARIO-node-PROGRAM-HASH-seedN and SCENARIO-next-PROGRAM-HASH-seedN, where HASH identifies the program's path.

After Ctrl-C or a full disk, finished and partial runs are kept; a second Ctrl-C exits at once. Repeat the command to
resume. It skips finished runs of the same build, scenario and seed, unless you give --again.

--defect switches on a deliberate bug, to see what detects it. Try distro/skipSync with calm, liveness/neverExpire or
liveness/beatWrongInstance with silent-clients, or probe/neverProbe with servers-die. consensus/ackBeforeCommit needs a
few seeds of far-leader, since it depends on the timing of a write. muster scenarios --defects lists them all.

--node replaces muster's node with any main package that serves the Nacos Open API and accepts --addr IP:PORT,
--members IP:PORT,…, --data FOLDER and --insecure. Faults aimed at a role, such as the leader, need the node to log
its role (see docs/your-registry.md). What clients see is judged either way.

--registry runs a released server and its official client, both unmodified, and judges only what it promises. The
first build takes a few minutes.

Runs with the same seed, cluster and load are identical until their first fault, so that prefix is simulated only once.
This does not affect the results; --alone turns it off.

--checkpoints saves the world every two simulated seconds, which speeds up the first muster replay --until or muster
fork. It doubles the run time and takes about ten times the disk space.

The reported speed is simulated seconds per CPU second of the simulating thread. It excludes judging, reports and
muster's own garbage collection.

Exit codes: 0 every verdict is as the scenario expects; 1 one is not; 2 undecided, or it could not run.`

func newSimulateCommand() *cobra.Command {
	var flags simulateFlags
	command := &cobra.Command{
		Use:   "simulate [SCENARIO...]",
		Short: "Run scenarios on simulated machines, and judge them",
		Long:  simulateHelp,
		Example: `  muster simulate
  muster simulate leader-isolated --seed 7
  muster simulate leader-isolated clock-skew --seeds 20 --jobs 4 --out sweep
  muster simulate silent-clients --defect liveness/neverExpire
  muster simulate far-leader --seeds 8 --defect consensus/ackBeforeCommit
  muster simulate leader-killed --protocol grpc    # 2.x clients instead of 1.x
  muster simulate crash-restart --profile nacos1   # nodes that behave like Nacos 1.4 instead of 2.5
  muster simulate zone.json                        # your own scenario
  muster simulate leader-isolated --registry etcd  # real etcd servers under virtual time
  muster simulate --verify                         # every run twice, traces compared
  muster simulate calm --node ../other/registry    # your own registry`,
		ValidArgsFunction: completeScenarios,
		RunE: func(command *cobra.Command, names []string) error {
			flags.seedGiven = command.Flags().Changed("seed")
			chosen, err := choose(names)
			if err != nil {
				return err
			}
			if chosen, err = flags.of(chosen, len(names) == 0); err != nil {
				return err
			}
			if flags.registry != "" {
				if chosen, err = flags.fit(command, chosen, len(names) == 0); err != nil {
					return err
				}
			}
			if err := checkNext(flags.next, chosen); err != nil {
				return err
			}
			if flags.last < 0 || flags.last > 0 && flags.trace != trace.Full.String() {
				return fmt.Errorf("--trace-last %v with --trace %s: want a positive duration, with --trace full",
					flags.last, flags.trace)
			}
			level, err := trace.ParseLevel(flags.trace)
			if err != nil {
				return fmt.Errorf("--trace: %w", err)
			}
			programs, err := flags.programs(command)
			if err != nil {
				return err
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			if flags.node != "" {
				if chosen, err = playable(command, programs, flags.node, chosen); err != nil {
					return err
				}
			}
			b := batch{
				newStage: simulatedStages(programs, flags.last), level: level, parallel: flags.jobs,
				shared: !flags.alone && !flags.checkpoints, verify: flags.verify, checkpoints: flags.checkpoints,
			}
			if !flags.again && !flags.verify && !flags.checkpoints {
				b.keeps = func(ctx context.Context, j scenarios.Job) bool {
					return finished(ctx, programs, j, simulated.Options{Trace: level, Last: flags.last})
				}
			}
			return b.report(command, flags.out, flags.plan(chosen))
		},
	}
	seedFlag(command, &flags.seed, 1, "the first seed; if left out, a scenario's own comes before the default")
	countFlag(command, &flags.seeds, "seeds", "", 1, "how many consecutive seeds")
	jobsFlag(command, &flags.jobs)
	command.Flags().StringVarP(&flags.out, "out", "o", "runs", "`folder` for the run folders")
	flags.flagsOn(command)
	command.Flags().BoolVar(&flags.verify, "verify", false, "simulate each run twice and report the first difference")
	command.Flags().BoolVar(&flags.again, "again", false, "repeat runs that are already finished")
	command.Flags().StringVar(&flags.trace, "trace", trace.Normal.String(),
		"trace `level`: "+trace.LevelNames()+" (adds packets, wake-ups and disks; compressed)")
	command.Flags().DurationVar(&flags.last, "trace-last", 0, "with --trace full: keep only this much of the end")
	command.Flags().BoolVar(&flags.alone, "alone", false, "boot a cluster for every run; share no common prefix")
	command.Flags().BoolVar(&flags.checkpoints, "checkpoints", false, "save checkpoints for muster replay and fork")
	registryFlag(command, &flags.registry, guestRegistryNames())
	nodeFlags(command, &flags.node, &flags.next)
	completeFlag(command, "trace", levels()...)
	return command
}

// programs builds the guests that the flags ask for.
func (f simulateFlags) programs(command *cobra.Command) (*simulated.Programs, error) {
	if f.registry != "" {
		return registryPrograms(command, f.registry)
	}
	return simulatedPrograms(command, f.node, f.next)
}

// nodeFlags adds --node and --node-next.
func nodeFlags(command *cobra.Command, node, next *string) {
	command.Flags().StringVar(node, "node", "", "main `package` of a registry to run instead of muster's node")
	command.Flags().StringVar(next, "node-next", "",
		"main `package` that nodes are upgraded to (default: muster's node under another name)")
}

// checkNext returns an error if --node-next is set but no scenario upgrades nodes.
func checkNext(next string, chosen []scenarios.Scenario) error {
	if next != "" && !slices.ContainsFunc(chosen, upgrades) {
		return errors.New(
			"--node-next is for scenarios that upgrade nodes, and none of these does: want one such as rolling-upgrade")
	}
	return nil
}

// upgrades reports whether a scenario upgrades nodes to another build.
func upgrades(s scenarios.Scenario) bool { return slices.Contains(s.Plan.Kinds(), run.KindUpgrade) }

// plan lists the runs that the flags ask for.
func (f simulateFlags) plan(chosen []scenarios.Scenario) []scenarios.Job {
	var jobs []scenarios.Job
	for _, s := range chosen {
		first := f.seed
		if !f.seedGiven && s.Seed != nil {
			first = *s.Seed
		}
		for i := range f.seeds {
			seed := first + uint64(i)
			folder := folderOf(f.out, seed, s.Name, f.protocol, f.profile, f.broken.short(), wordOf(f.registry),
				programName("node", f.node), programName("next", f.next))
			jobs = append(jobs, scenarios.Job{Scenario: s, Seed: seed, Folder: folder})
		}
	}
	return jobs
}

// programName returns the part of a run folder's name that identifies a package, or "" for none. It includes a hash of
// the path, because base names such as "server" are common.
func programName(place, pack string) string {
	if pack == "" {
		return ""
	}
	pack = absolutePackage(pack)
	sum := sha256.Sum256([]byte(pack))
	return fmt.Sprintf("%s-%s-%x", place, wordOf(filepath.Base(pack)), sum[:3])
}

// wordOf replaces the characters that are unsafe in a folder name with hyphens.
func wordOf(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '_' {
			return r
		}
		return '-'
	}, text)
}

// simulatedPrograms builds muster's guests. If not empty, node is the package that replaces muster's node, and next the
// package that nodes are upgraded to.
func simulatedPrograms(command *cobra.Command, node, next string) (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	// Build the user's packages first: they are quicker to build and more likely to fail.
	var nodeBuilt, nextBuilt guest.Program
	if node != "" {
		if nodeBuilt, err = namedGuest(command, "--node", node); err != nil {
			return nil, err
		}
	}
	if next != "" {
		if nextBuilt, err = namedGuest(command, "--node-next", next); err != nil {
			return nil, err
		}
	}
	built := sayIfSlow(command.ErrOrStderr(), "loading the programs for simulated machines; new ones are built first …")
	programs, err := simulated.BuildPrograms(command.Context(), root)
	built()
	if err != nil {
		return nil, err
	}
	if node != "" {
		if err := programs.UseNode(command.Context(), absolutePackage(node), nodeBuilt); err != nil {
			return nil, err
		}
	}
	if next != "" {
		programs.UseNext(absolutePackage(next), nextBuilt)
	}
	return programs, nil
}

func namedGuest(command *cobra.Command, flag, pack string) (guest.Program, error) {
	err := checkGuests(command.Context(), command.ErrOrStderr(), pack)
	if err != nil {
		return guest.Program{}, fmt.Errorf("%s: %w", flag, err)
	}
	built, err := buildGuest(command.Context(), command.ErrOrStderr(), pack)
	if err != nil {
		return guest.Program{}, fmt.Errorf("%s: %w", flag, err)
	}
	return built, nil
}

// absolutePackage returns the absolute path of a package folder. It returns an import path unchanged.
func absolutePackage(pack string) string {
	if _, err := os.Stat(pack); err != nil {
		return pack
	}
	path, err := filepath.Abs(pack)
	if err != nil {
		return pack
	}
	return path
}

// simulatedStages returns a constructor of simulated stages that share programs. If last is not zero, full traces keep
// only that much of their end.
func simulatedStages(programs *simulated.Programs, last time.Duration) func(trace.Level) scenarios.Stage {
	return func(level trace.Level) scenarios.Stage {
		return simulated.New(programs, simulated.Options{Trace: level, Last: last})
	}
}
