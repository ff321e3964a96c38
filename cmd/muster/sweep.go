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
	// stopAfter is after how many new runs that are not as expected it ends; 0: never.
	stopAfter int
	listen    string
	queue     queueFlags
}

const sweepHelp = `Runs scenarios with many seeds, on this computer and on others, and says what went wrong how often.
Runs are those of muster simulate, bit for bit. Only of the shortest runs that show a failure is there a folder in
OUT; of all others the verdicts and times are kept. OUT/index.html, junit.xml and summary.md sum up all seeds, and are
updated while it runs.

Work goes through a queue, a NATS server that is started along, which keeps what is done in OUT/queue. So the same
command goes on where it stopped, however it did: with Ctrl-C, by a crash, by a full disk. More seeds or scenarios may
be asked for then. After a change of muster or of the nodes all is made anew.

With --listen, or a NATS server of your own in --queue, other computers help: muster worker. docs/sweeps.md tells how.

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
  muster sweep --seeds 100000 --listen 10.0.0.1:4222    # it prints how other computers can help`,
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
	countFlag(command, &flags.seeds, "seeds", "", 100, "how many seeds, counted on from the first")
	flags.jobs = runtime.NumCPU()
	command.Flags().VarP(number[int]{&flags.jobs, 0, "4"}, "jobs", "j",
		"how many runs to make at a time on this computer; 0 leaves them to others")
	command.Flags().StringVarP(&flags.out, "out", "o", "sweep", "`folder` for the results, and for going on")
	flags.flagsOn(command)
	nodeFlags(command, &flags.node, &flags.next)
	countFlag(command, &flags.stopAfter, "stop-after", "", 0, "end after so many new runs that are not as expected")
	command.Flags().StringVar(&flags.listen, "listen", "",
		"`IP:PORT` at which workers on other computers reach the queue (otherwise none do)")
	flags.queue.flagsOn(command, "a NATS server with JetStream to use as the queue")
	return command
}

// check returns an error for flags that do not go together.
func (f *sweepFlags) check() error {
	switch {
	case f.listen != "" && f.queue.address != "":
		return errors.New("--listen is for the queue that is started along, --queue or " + queueVariable +
			" names another: want one of them")
	case f.jobs == 0 && f.listen == "" && f.queue.address == "":
		return errors.New("--jobs 0 leaves all runs to other computers: want --listen or --queue, so that they can join")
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
	// The queue keeps results in OUT. Runs that are being made lie beside it, and what a killed sweep left of them goes.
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
		theirs, err := m.load(ctx, nodes, func(_ context.Context, name string) ([]byte, error) { return files[name], nil })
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

// sweep runs a plan, with this computer's workers and the reports on its progress beside it.
func (f *sweepFlags) sweep(ctx context.Context, plan sweep.Plan, m *maker, t *tally) error {
	var beside sync.WaitGroup
	defer beside.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	beside.Go(func() { t.watch(ctx) })
	if f.jobs > 0 {
		beside.Go(func() {
			// It waits for longer than the sweep takes to begin, or to say that it cannot.
			if err := m.queue.Work(ctx, m.worker(f.jobs, time.Hour)); err != nil {
				stop(err)
			}
		})
	}
	return m.queue.Sweep(ctx, plan, t.take)
}

// claimFolder makes sure that no other sweep of this computer works in a folder, which would lose its runs.
func claimFolder(folder string) (release func() error, err error) {
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return nil, err
	}
	held := flock.New(filepath.Join(folder, "sweep.lock"))
	alone, err := held.TryLock()
	if err == nil && !alone {
		err = errors.New("another sweep is at work there: wait for its end, or choose another folder")
	}
	return held.Unlock, err
}

// folder returns where a run's folder lies in OUT, named as muster simulate would name it.
func (f *sweepFlags) folder(r run.Run) run.Folder {
	return folderOf(f.out, r.Seed, r.Scenario, f.protocol, f.profile, f.broken.short(),
		programName("node", f.node), programName("next", f.next))
}
