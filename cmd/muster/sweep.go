package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/gofrs/flock"
	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
	"muster/sweep"
)

// sweepFlags are the flags of `muster sweep`.
type sweepFlags struct {
	seed  uint64
	seeds int
	jobs  int
	out   string
	variant
	node, next string
	// stopAfter is the number of new unexpected runs that ends the sweep; 0 means no limit.
	stopAfter int
	listen    string
	queue     queueFlags
}

const sweepHelp = `Runs scenarios with many seeds, on one computer or several, and counts each kind of failure.
The runs are identical to those of muster simulate. Only the shortest runs of each failure get a folder in OUT; for the
rest, verdicts and timings are kept. OUT/index.html, junit.xml and summary.md summarize all seeds so far.

The sweep starts a NATS server as its work queue, which stores the results in OUT/queue. Repeat the command to resume
after Ctrl-C, a crash or a full disk. You can add seeds or scenarios when you do. If muster or the nodes have changed,
the sweep starts over.

With --listen, or your own NATS server in --queue, other computers can join with muster worker. See docs/sweeps.md.

Exit codes: 0 every verdict is as the scenario expects; 1 one is not; 2 undecided, or it could not run.`

func newSweepCommand() *cobra.Command {
	var flags sweepFlags
	command := &cobra.Command{
		Use:   "sweep [SCENARIO...]",
		Short: "Run scenarios with thousands of seeds, on one computer or many",
		Long:  sweepHelp,
		Example: `  muster sweep leader-isolated calm --seeds 200
  muster sweep --seeds 10000 --stop-after 3        # the whole catalog, until three runs are not as expected
  muster sweep far-leader --seeds 1000 --defect consensus/ackBeforeCommit
  muster sweep calm --seeds 1000 --node ../other/registry
  muster sweep --seeds 100000 --listen 10.0.0.1:4222    # prints the command for other computers`,
		ValidArgsFunction: completeScenarios,
		RunE: func(command *cobra.Command, names []string) error {
			chosen, err := choose(names)
			if err != nil {
				return err
			}
			if chosen, err = flags.of(chosen, len(names) == 0); err != nil {
				return err
			}
			if err := errors.Join(flags.check(), checkNext(flags.next, chosen)); err != nil {
				return err
			}
			return flags.run(command, chosen)
		},
	}
	seedFlag(command, &flags.seed, 1, "the first seed")
	countFlag(command, &flags.seeds, "seeds", "", 100, "how many consecutive seeds")
	flags.jobs = runtime.NumCPU()
	command.Flags().VarP(number[int]{&flags.jobs, 0, "4"}, "jobs", "j",
		"how many runs to simulate in parallel on this computer; 0 leaves all to workers")
	command.Flags().StringVarP(&flags.out, "out", "o", "sweep", "`folder` for the results and the queue")
	flags.flagsOn(command)
	nodeFlags(command, &flags.node, &flags.next)
	countFlag(command, &flags.stopAfter, "stop-after", "", 0, "stop after this many new runs that are not as expected")
	command.Flags().StringVar(&flags.listen, "listen", "", "accept workers from other computers at `IP:PORT`")
	flags.queue.flagsOn(command, "a NATS server with JetStream to use as the queue")
	return command
}

// check returns an error for invalid or conflicting flags.
func (f *sweepFlags) check() error {
	switch {
	case f.listen != "" && f.queue.address != "":
		return errors.New("--listen is for the sweep's own queue, --queue or " + queueVariable +
			" names another: want one of them")
	case f.jobs == 0 && f.listen == "" && f.queue.address == "":
		return errors.New("--jobs 0 leaves all runs to other computers: " +
			"want --listen or --queue, so that they can join")
	}
	if host, _, err := net.SplitHostPort(f.listen); f.listen != "" && (err != nil || host == "") {
		return fmt.Errorf("--listen %q: want IP:PORT, such as 10.0.0.1:4222; 0.0.0.0 for all addresses", f.listen)
	}
	return nil
}

func (f *sweepFlags) run(command *cobra.Command, chosen []scenarios.Scenario) error {
	ctx, stop := context.WithCancelCause(command.Context())
	defer stop(nil)
	nodes, files, err := buildNodes(command, f.node, f.next)
	if err != nil {
		return err
	}
	programs, err := simulatedPrograms(command, "", "")
	if err != nil {
		return err
	}
	release, err := claimFolder(filepath.Join(f.out, "queue"))
	if err != nil {
		return fmt.Errorf("--out %s: %w", f.out, err)
	}
	defer release()
	// Runs in progress are kept next to the queue's data. Remove those that a killed sweep left.
	making := filepath.Join(f.out, "queue", "making")
	if err := errors.Join(os.RemoveAll(making), os.MkdirAll(making, 0o777)); err != nil {
		return err
	}
	defer os.RemoveAll(making)
	queue, closeQueue, err := f.open(ctx, command, stop)
	if err != nil {
		return err
	}
	defer closeQueue()
	defer endAtSecondSignal(command.ErrOrStderr())()
	m, err := newMaker(programs, queue, making, command.ErrOrStderr())
	if err != nil {
		return err
	}
	if f.node != "" {
		local := func(_ context.Context, name string) ([]byte, error) { return files[name], nil }
		theirs, err := m.load(ctx, nodes, local)
		if err != nil {
			return err
		}
		if chosen, err = playable(command, theirs, f.node, chosen); err != nil {
			return err
		}
	}
	tasks, err := tasksOf(chosen, nodes)
	if err != nil {
		return err
	}
	plan := sweep.Plan{Build: m.build, Groups: together(chosen, tasks), First: f.seed, Seeds: f.seeds, Files: files}
	t := newTally(command.ErrOrStderr(), f.out, len(tasks)*f.seeds, f.stopAfter)
	t.fetch = func(ctx context.Context, r run.Run) (run.Folder, error) {
		packed, err := queue.Kept(ctx, m.build, sweep.Job{Task: tasks[r.Scenario], Seed: r.Seed})
		if err != nil {
			return "", err
		}
		folder := f.folder(r)
		return folder, errors.Join(os.RemoveAll(string(folder)), unpackFolder(packed, string(folder)))
	}
	return t.end(command, f.sweep(ctx, plan, m, t))
}

// sweep runs a plan, together with the local workers and the progress reports.
func (f *sweepFlags) sweep(ctx context.Context, plan sweep.Plan, m *maker, t *tally) error {
	var beside sync.WaitGroup
	defer beside.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	beside.Go(func() { t.watch(ctx) })
	if f.jobs > 0 {
		beside.Go(func() {
			// An hour is ample for the sweep to start or fail.
			if err := m.queue.Work(ctx, m.worker(f.jobs, time.Hour)); err != nil {
				stop(err)
			}
		})
	}
	return m.queue.Sweep(ctx, plan, t.take)
}

// claimFolder locks a folder. Two sweeps in one folder would delete each other's runs.
func claimFolder(folder string) (release func() error, err error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, err
	}
	held := flock.New(filepath.Join(folder, "sweep.lock"))
	alone, err := held.TryLock()
	if err == nil && !alone {
		err = errors.New("another sweep is at work there: wait for it, or choose another folder")
	}
	return held.Unlock, err
}

// folder returns a run's folder in OUT, named as by muster simulate.
func (f *sweepFlags) folder(r run.Run) run.Folder {
	return folderOf(f.out, r.Seed, r.Scenario, f.protocol, f.profile, f.broken.short(),
		programName("node", f.node), programName("next", f.next))
}
