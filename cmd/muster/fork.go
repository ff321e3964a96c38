package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

type forkFlags struct {
	at    moment
	seed  uint64
	seeds int
	jobs  int
	out   string
}

func newForkCommand() *cobra.Command {
	var flags forkFlags
	command := &cobra.Command{
		Use:   "fork RUN_FOLDER",
		Short: "Continue a simulated run from a given moment with other seeds, and judge the results",
		Long: `Repeats a run up to a moment and continues from there with other seeds. Each continuation is a future.
Futures differ in everything random: packets, disks, the programs' random numbers, and the times and victims of the
remaining faults.

Each future gets a complete run folder, named after the original run and its own seed: runs/leader-isolated-seed7
gives OUT/leader-isolated-seed7-seed8, and so on. OUT also gets an index page and a JUnit file. A future can be
replayed and forked like any other run.

The run is repeated from its last checkpoint before the moment, or from the start if it has none (see muster replay
--checkpoints). On the way, a checkpoint is saved every two simulated seconds.`,
		Example: `  muster fork runs/leader-isolated-seed7 --at 20s --seeds 50
  muster fork runs/leader-isolated-seed7 --at 20s --seed 31 --out again
  muster fork futures/leader-isolated-seed7-seed8 --at 30s --seeds 5    # futures of one of those futures`,
		Args: wants(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if !command.Flags().Changed("at") {
				return errors.New(
					"want --at, the time at which to fork, for example --at 20s")
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			return flags.make(command, run.Folder(filepath.Clean(arguments[0])))
		},
	}
	command.Flags().Var(&flags.at, "at", "the true time at which to fork")
	seedFlag(command, &flags.seed, 0, "the first future's seed (default: the run's seed plus 1)")
	countFlag(command, &flags.seeds, "seeds", "", 1, "how many futures")
	jobsFlag(command, &flags.jobs)
	command.Flags().StringVarP(&flags.out, "out", "o", "futures", "`folder` for the run folders")
	return command
}

func (f forkFlags) make(command *cobra.Command, folder run.Folder) error {
	before, err := runAt(folder)
	if err != nil {
		return fmt.Errorf("%s: no run to fork: %w", folder, err)
	}
	if err := errors.Join(replayable(before), f.check(before)); err != nil {
		return fmt.Errorf("%s: %w", folder, err)
	}
	if err := folder.Intact(before); err != nil {
		return err
	}
	programs, err := programsOf(command, before)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "muster-fork-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	jobs, err := f.jobsOf(command, folder, before)
	if err != nil {
		return err
	}
	trunk, err := f.trunk(command, programs, folder, before, run.Folder(scratch))
	if err != nil {
		return err
	}
	stage := trunk.Stage().(*simulated.Stage)
	defer stage.Close()
	stage.Rest()
	b := batch{past: &past{play: trunk}, parallel: f.jobs}
	return errors.Join(b.report(command, f.out, jobs), trunk.Abandon())
}

// trunk returns the original run, paused at the fork time.
func (f forkFlags) trunk(
	command *cobra.Command, programs *simulated.Programs, folder run.Folder, before run.Run, scratch run.Folder,
) (*scenarios.Play, error) {
	traveller, err := simulated.NewTraveller(programs, folder)
	switch {
	case err == nil:
		trunk, journey, err := traveller.Relive(command.Context(), f.at.Duration, scratch)
		if journey.Refused != nil {
			fmt.Fprintln(command.ErrOrStderr(), checkpointWarning(journey))
		}
		return trunk, err
	case !errors.Is(err, simulated.ErrOtherBuild):
		return nil, err
	}
	fmt.Fprintf(command.ErrOrStderr(), "%v: forking the run as the current build makes it\n", err)
	trunk, err := simulated.Again(command.Context(), programs, before,
		simulated.Options{Trace: simulated.TraceLevelOf(before)}, scratch)
	if err != nil {
		return nil, err
	}
	trunk.KnownAs(folder)
	if err := trunk.To(command.Context(), f.at.Duration); err != nil {
		return nil, errors.Join(err, trunk.Stage().Close())
	}
	return trunk, nil
}

// jobsOf returns one job for each requested future.
func (f forkFlags) jobsOf(command *cobra.Command, folder run.Folder, before run.Run) ([]scenarios.Job, error) {
	scenario, err := scenarios.Parse(before.Details)
	if err != nil {
		return nil, err
	}
	first := f.seed
	if !command.Flags().Changed("seed") {
		first = before.Seed + 1
	}
	itself, err := filepath.Abs(string(folder)) // resolves "." to a name
	if err != nil {
		return nil, err
	}
	var jobs []scenarios.Job
	for i := range uint64(f.seeds) {
		seed := first + i
		jobs = append(jobs, scenarios.Job{
			Scenario: scenario, Seed: seed, Folder: folderOf(f.out, seed, filepath.Base(itself)),
		})
	}
	return jobs, nil
}

func (f forkFlags) check(before run.Run) error {
	switch {
	case before.Fork != nil && f.at.Duration <= before.Fork.At:
		return fmt.Errorf("--at %v: until %s it is the run with seed %d: fork that",
			&f.at, inSeconds(before.Fork.At), before.Fork.Seed)
	case f.at.Duration <= 0 || f.at.Duration >= before.Lasted:
		return fmt.Errorf("--at %v: want a time after 0 and before %s, the run's end", &f.at, inSeconds(before.Lasted))
	}
	return nil
}

// past is a paused run that several workers fork.
type past struct {
	mutex sync.Mutex
	play  *scenarios.Play
}

// future forks the run for a job and plays the fork to its end.
func (p *past) future(ctx context.Context, j scenarios.Job) error {
	p.mutex.Lock()
	play, err := p.play.Fork(j.Scenario, j.Seed, j.Folder)
	p.mutex.Unlock()
	if err != nil {
		return err
	}
	_, err = play.End(ctx)
	return errors.Join(err, play.Stage().Close())
}
