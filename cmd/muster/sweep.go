package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/gofrs/flock"
	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/reports"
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
	// stopAfter is after how many runs that are not as expected it ends; 0: never.
	stopAfter int
	listen    string
	queue     queueFlags
}

const sweepHelp = `Runs scenarios with many seeds, on this computer and on others, and says what went wrong how often.
Runs are those of muster simulate, bit for bit. Only of the shortest runs that show a failure is there a folder in
OUT; of all others the verdicts are kept.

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
			if err := flags.check(); err != nil {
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
	countFlag(command, &flags.stopAfter, "stop-after", "", 0, "end after so many runs that are not as expected")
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
	return nil
}

func (f *sweepFlags) run(command *cobra.Command, chosen []scenarios.Scenario) error {
	ctx, stop := context.WithCancelCause(command.Context())
	defer stop(nil)
	tasks, err := tasksOf(chosen)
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
	m, err := newMaker(programs, queue, making)
	if err != nil {
		return err
	}
	worked := make(chan struct{})
	go func() {
		defer close(worked)
		if f.jobs == 0 {
			return
		}
		// It waits for longer than the sweep takes to begin, or to say that it cannot.
		if err := queue.Work(ctx, m.worker(f.jobs, 5*time.Minute)); err != nil {
			stop(err)
		}
	}()
	t := &tally{to: command.ErrOrStderr(), total: len(tasks) * f.seeds, began: time.Now(), stopAfter: f.stopAfter}
	plan := sweep.Plan{Build: m.build, Groups: together(chosen, tasks), First: f.seed, Seeds: f.seeds}
	swept := queue.Sweep(ctx, plan, t.take)
	stop(nil)
	<-worked
	t.say()
	f.fetch(command, queue, m.build, chosen, tasks, t)
	return t.end(command, f.out, swept)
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

// tasksOf writes scenarios down for workers that need not know them.
func tasksOf(chosen []scenarios.Scenario) ([]sweep.Task, error) {
	var tasks []sweep.Task
	for _, s := range chosen {
		text, err := s.JSON()
		if err != nil {
			return nil, err
		}
		tasks = append(tasks, sweep.Task(text))
	}
	return tasks, nil
}

// mostTogether is how many scenarios a piece of work has at most: so few that a catalog keeps many workers busy.
const mostTogether = 8

// together groups the tasks of scenarios that begin alike.
func together(chosen []scenarios.Scenario, tasks []sweep.Task) [][]sweep.Task {
	var jobs []scenarios.Job
	for _, s := range chosen {
		jobs = append(jobs, scenarios.Job{Scenario: s})
	}
	var groups [][]sweep.Task
	for _, family := range scenarios.Families(jobs, mostTogether) {
		var group []sweep.Task
		for _, i := range family {
			group = append(group, tasks[i])
		}
		groups = append(groups, group)
	}
	return groups
}

// open connects to the queue that the flags name, or starts one. If that ends, the sweep does.
func (f *sweepFlags) open(ctx context.Context, command *cobra.Command, stop context.CancelCauseFunc) (
	queue *sweep.Queue, closeQueue func(), err error) {
	if f.queue.address != "" {
		queue, err := sweep.Connect(f.queue.address, f.queue.login)
		if err != nil {
			return nil, nil, err
		}
		return queue, queue.Close, nil
	}
	listen := f.listen
	if listen == "" {
		listen = "127.0.0.1:0"
	} else if host, _, err := net.SplitHostPort(listen); err != nil || host == "" {
		return nil, nil, fmt.Errorf("--listen %q: want IP:PORT, such as 10.0.0.1:4222; 0.0.0.0 for all addresses", listen)
	}
	program, err := queueProgram(ctx, command.ErrOrStderr())
	if err != nil {
		return nil, nil, err
	}
	server, err := sweep.Start(ctx, program, filepath.Join(f.out, "queue"), listen)
	if err != nil {
		return nil, nil, err
	}
	if queue, err = sweep.Connect(server.Address, sweep.Login{}); err != nil {
		server.Close()
		return nil, nil, err
	}
	if f.listen != "" {
		fmt.Fprintf(command.ErrOrStderr(), "workers on other computers join with: muster worker --queue %s\n",
			fromElsewhere(server.Address))
	}
	closing := make(chan struct{})
	go func() {
		select {
		case <-server.Ended():
			stop(server.Err())
		case <-closing:
		}
	}()
	return queue, func() {
		close(closing)
		queue.Close()
		server.Close()
	}, nil
}

// fromElsewhere returns how other computers call a queue that may listen at all addresses of this one.
func fromElsewhere(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}
	name, err := os.Hostname()
	if ip, notIP := netip.ParseAddr(parsed.Hostname()); err == nil && notIP == nil && ip.IsUnspecified() {
		parsed.Host = net.JoinHostPort(name, parsed.Port())
	}
	return parsed.String()
}

// queueProgram builds the queue's server, or finds it where muster was packed.
func queueProgram(ctx context.Context, progress io.Writer) (string, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return "", err
	}
	into, err := scenarios.BuildFolder(root)
	if err != nil {
		return "", err
	}
	program := filepath.Join(into, "queue")
	defer sayIfSlow(progress,
		"building the queue from which workers take runs; the first time that takes a minute or two …")()
	return program, scenarios.BuildProgram(ctx, root, "./cmd/queue", program)
}

// fetch puts the folders of the shortest runs that show a failure into OUT, named as muster simulate would name them.
func (f *sweepFlags) fetch(
	command *cobra.Command, queue *sweep.Queue, build sweep.Build,
	chosen []scenarios.Scenario, tasks []sweep.Task, t *tally,
) {
	ctx, stop := context.WithTimeout(context.WithoutCancel(command.Context()), time.Minute)
	defer stop()
	var missing []error
	for _, failure := range t.failures.List() {
		for _, seen := range failure.Shortest {
			r := seen.Run.Run
			i := slices.IndexFunc(chosen, func(s scenarios.Scenario) bool { return s.Name == r.Scenario })
			folder := f.folder(r)
			if slices.Contains(t.folders, folder) {
				continue
			}
			packed, err := queue.Kept(ctx, build, sweep.Job{Task: tasks[i], Seed: r.Seed})
			if err == nil {
				err = errors.Join(os.RemoveAll(string(folder)), unpackFolder(packed, string(folder)))
			}
			if err != nil {
				missing = append(missing, fmt.Errorf("%s seed %d: %w", r.Scenario, r.Seed, err))
				continue
			}
			t.folders = append(t.folders, folder)
		}
	}
	if len(missing) > 0 {
		fmt.Fprintf(command.ErrOrStderr(), "some runs that are not as expected left no folder: %v\n", errors.Join(missing...))
	}
}

// folder returns where a run's folder lies in OUT.
func (f *sweepFlags) folder(r run.Run) run.Folder {
	return folderOf(f.out, r.Seed, r.Scenario, f.protocol, f.profile, f.broken.short())
}

// tally counts the results of a sweep and says how it stands.
type tally struct {
	to        io.Writer
	total     int
	stopAfter int
	began     time.Time
	said      time.Time

	results  []reports.Result
	earlier  int
	failures reports.Failures
	failed   int
	// folders are those of the runs that stand for the failures.
	folders []run.Folder
}

// take counts a result. It returns false if the sweep is to end.
func (t *tally) take(r sweep.Result) bool {
	result := readResult(r)
	t.results = append(t.results, result)
	if r.Earlier {
		t.earlier++
	}
	fresh, _ := t.failures.Add(result)
	for _, failure := range fresh {
		fmt.Fprintf(t.to, "%s seed %d: %s\n", result.Run.Scenario, result.Run.Seed, failure)
	}
	if !result.AsExpected() {
		t.failed++
	}
	if !r.Earlier && time.Since(t.said) > tellAgain {
		t.say()
	}
	return t.stopAfter == 0 || t.failed < t.stopAfter
}

// readResult returns what a worker handed in, or what there is to say in its place.
func readResult(r sweep.Result) reports.Result {
	var s swept
	none := r.GivenUp
	if none == "" {
		err := json.Unmarshal(r.Content, &s)
		if err == nil {
			return s.result()
		}
		none = "a result that cannot be read: " + err.Error()
	}
	scenario, _ := scenarios.Parse(json.RawMessage(r.Task)) // this sweep wrote it
	return resultOf(outcome{job: scenarios.Job{Scenario: scenario, Seed: r.Seed}, err: errors.New(none)})
}

// say says in a line how far the sweep is, and when it will be done if it goes on like this.
func (t *tally) say() {
	t.said = time.Now()
	made, left := len(t.results)-t.earlier, t.total-len(t.results)
	line := fmt.Sprintf("%d of %d runs", len(t.results), t.total)
	if t.earlier > 0 {
		line += fmt.Sprintf(", %d of them from earlier", t.earlier)
	}
	if made > 0 {
		each := time.Since(t.began) / time.Duration(made)
		line += fmt.Sprintf("; %.1f a minute", time.Minute.Seconds()/each.Seconds())
		if left > 0 {
			toGo := each * time.Duration(left)
			line += fmt.Sprintf(", %v to go, until %s", toGo.Round(time.Second), time.Now().Add(toGo).Format("Jan 2 15:04"))
		}
	}
	fmt.Fprintf(t.to, "%s; %d not as expected\n", line, t.failed)
}

// end writes what there is to say in the end, and returns the error with which the command ends.
func (t *tally) end(command *cobra.Command, out string, swept error) error {
	if len(t.folders) > 0 {
		if err := reports.WriteSweepIndex(context.WithoutCancel(command.Context()), out, t.folders,
			len(t.results), t.failed, t.failures.List()); err != nil {
			return err
		}
	}
	if len(t.results) > 0 {
		t.summarise(command.OutOrStdout())
		if err := writeSweepJUnit(out, t.results); err != nil { // about all runs, not only those that left a folder
			return err
		}
	}
	if len(t.folders) > 0 {
		fmt.Fprintln(command.OutOrStdout(), filepath.Join(out, reports.IndexFile))
	}
	if command.Context().Err() != nil {
		return &statusError{exitFailed, fmt.Errorf("interrupted: %d of %d runs finished; the same command goes on",
			len(t.results), t.total)}
	}
	if swept != nil {
		return fmt.Errorf("%w; %d of %d runs finished, the same command goes on", swept, len(t.results), t.total)
	}
	if status := statusOf(t.results...); status != exitAsExpected {
		return &statusError{code: status}
	}
	return nil
}

// summarise says what went wrong in how many runs.
func (t *tally) summarise(to io.Writer) {
	for _, failure := range t.failures.List() {
		shortest := failure.Shortest[0].Run
		fmt.Fprintf(to, "%d of %d runs: %s\n  shortest: %s\n", failure.Runs, len(t.results), failure, shortest.Run.Replay)
	}
	fmt.Fprintf(to, "%d runs, %d not as expected\n", len(t.results), t.failed)
}
