package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
	"muster/sweep"
)

// queueVariable is the environment variable that --queue comes from where it is not given: an address may have a
// password in it, and everybody on a computer sees command lines.
const queueVariable = "MUSTER_QUEUE"

// queueFlags say where a queue is.
type queueFlags struct {
	address string
	login   sweep.Login
}

func (f *queueFlags) flagsOn(command *cobra.Command, usage string) {
	command.Flags().StringVar(&f.address, "queue", os.Getenv(queueVariable),
		usage+": `nats://NAME:PASSWORD@HOST:PORT` (otherwise what "+queueVariable+" says)")
	command.Flags().Lookup("queue").DefValue = "" // help is no place for a password
	command.Flags().StringVar(&f.login.Credentials, "queue-creds", "", "NATS credentials `file` for it")
	command.Flags().StringVar(&f.login.Authority, "queue-ca", "", "`file` with the certificates of who vouches for it")
}

const workerHelp = `Takes work from the queue of a muster sweep that runs elsewhere, until that sweep is over. It has to be the same build
of muster, so that its runs are the same: one of another build is told so, and ends.

Workers may come and go at any time. What one that was killed had begun is given to another after half a minute. With
Ctrl-C it gives its work back at once.

Exit codes: 0 the sweep is over, or there was none; 2 it could not work.`

func newWorkerCommand() *cobra.Command {
	var queue queueFlags
	var jobs int
	var wait time.Duration
	command := &cobra.Command{
		Use:   "worker",
		Short: "Make runs for a sweep that another computer began",
		Long:  workerHelp,
		Example: `  muster worker --queue nats://muster:PASSWORD@10.0.0.1:4222    # as muster sweep --listen prints it
  MUSTER_QUEUE=tls://nats.example.com muster worker --queue-creds muster.creds --jobs 8`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if queue.address == "" {
				return errors.New("--queue: want the address of a sweep's queue, as muster sweep --listen prints it")
			}
			q, err := sweep.Connect(queue.address, queue.login)
			if err != nil {
				return err
			}
			defer q.Close()
			programs, err := simulatedPrograms(command, "", "")
			if err != nil {
				return err
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			into, err := os.MkdirTemp("", "muster-worker-")
			if err != nil {
				return err
			}
			defer os.RemoveAll(into)
			m, err := newMaker(programs, q, into)
			if err != nil {
				return err
			}
			err = q.Work(command.Context(), m.worker(jobs, wait))
			fmt.Fprintf(command.ErrOrStderr(), "runs made: %d\n", m.made)
			if command.Context().Err() != nil {
				return &statusError{exitFailed, errors.New("interrupted: what it had begun is left to others")}
			}
			if errors.Is(err, sweep.ErrNoSweep) {
				fmt.Fprintln(command.ErrOrStderr(), err)
				return nil
			}
			return err
		},
	}
	queue.flagsOn(command, "the sweep's queue")
	countFlag(command, &jobs, "jobs", "j", runtime.NumCPU(), "how many runs to make at a time")
	command.Flags().DurationVar(&wait, "wait", 10*time.Minute,
		"how long to wait for a sweep to begin, or for a queue that does not answer")
	return command
}

// maker makes the runs of a sweep and hands in what there is to say of each.
type maker struct {
	newStage func(trace.Level) scenarios.Stage
	build    sweep.Build
	queue    *sweep.Queue
	// into is the folder for runs that are being made.
	into string

	mutex sync.Mutex
	// failures are those of the runs made here. Folders of the shortest that show one go to the queue, and so those of the
	// shortest of the whole sweep do.
	failures reports.Failures
	made     int
}

func newMaker(programs *simulated.Programs, queue *sweep.Queue, into string) (*maker, error) {
	build, err := buildOf(programs)
	if err != nil {
		return nil, err
	}
	return &maker{newStage: simulatedStages(programs, 0), build: build, queue: queue, into: into}, nil
}

// buildOf names what runs depend on besides scenario and seed.
func buildOf(programs *simulated.Programs) (sweep.Build, error) {
	hash, err := programs.Build()
	return sweep.Build{Hash: hash, Name: "muster " + version() + " for " + runtime.GOOS + "/" + runtime.GOARCH}, err
}

// worker returns what takes so many pieces of work at a time.
func (m *maker) worker(parallel int, wait time.Duration) sweep.Worker {
	return sweep.Worker{Build: m.build, Parallel: parallel, Wait: wait, Do: m.do}
}

// do makes the runs of a piece, those that begin alike together.
func (m *maker) do(ctx context.Context, jobs []sweep.Job, handIn func(int, []byte) error) error {
	folder, err := os.MkdirTemp(m.into, "piece-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	var runs []scenarios.Job
	for i, job := range jobs {
		scenario, err := scenarios.Parse(json.RawMessage(job.Task))
		if err != nil {
			return err
		}
		runs = append(runs, scenarios.Job{
			Scenario: scenario, Seed: job.Seed, Folder: run.Folder(filepath.Join(folder, strconv.Itoa(i))),
		})
	}
	b := batch{newStage: m.newStage, level: trace.Normal, parallel: 1, shared: true, pageless: true}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	for _, family := range b.families(runs) {
		b.together(ctx, runs, family, func(i int, o outcome) {
			switch {
			case ctx.Err() != nil && o.err != nil: // cut short
			case noRoom(o.err):
				stop(fmt.Errorf("the disk is full: %w", roomless(o.err)))
			default:
				if err := m.handIn(ctx, jobs[i], o, func(content []byte) error { return handIn(i, content) }); err != nil {
					stop(err)
				}
			}
		})
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}

// handIn says what became of a run. Its folder is kept if it shows something that no shorter run has shown.
func (m *maker) handIn(ctx context.Context, job sweep.Job, o outcome, handIn func([]byte) error) error {
	defer os.RemoveAll(string(o.job.Folder))
	result := resultOf(o)
	m.mutex.Lock()
	m.made++
	_, worthKeeping := m.failures.Add(result)
	m.mutex.Unlock()
	if _, err := os.Stat(string(o.job.Folder)); err == nil && worthKeeping {
		if result.Judged {
			if err := reports.WriteRun(context.WithoutCancel(ctx), o.job.Folder); err != nil {
				return fmt.Errorf("report of %s: %w", o.job, err)
			}
		}
		packed, err := packFolder(string(o.job.Folder))
		if err != nil {
			return err
		}
		if err := m.queue.Keep(ctx, m.build, job, packed); err != nil {
			return err
		}
	}
	var content bytes.Buffer
	if err := json.NewEncoder(&content).Encode(sweptOf(result)); err != nil {
		return err
	}
	return handIn(content.Bytes())
}

// resultOf returns a run's result, which also says so if there is none.
func resultOf(o outcome) reports.Result {
	result := o.result
	if o.err != nil && result.Run.Interrupted == "" {
		result.Run.Interrupted = o.err.Error()
	}
	if result.Run.Scenario == "" { // it left nothing that could be judged
		s := o.job.Scenario
		result.Run.Scenario, result.Run.Seed, result.Run.Stage = s.Name, o.job.Seed, scenarios.StageSimulated
		result.Run.Profile = string(s.Profiles[0])
		if s.Load.Protocol != model.HTTP {
			result.Run.Protocol = string(s.Load.Protocol)
		}
		result.Run.Replay = scenarios.ReplayCommand(scenarios.StageSimulated, s, o.job.Seed)
	}
	return result
}

// swept is a result as the queue has it: what sums up many runs, and of one that is not as expected what went wrong.
type swept struct {
	Run      run.Run            `json:"run"`
	Judged   bool               `json:"judged"`
	Verdicts []checker.Verdict  `json:"verdicts"`
	Story    []checker.Sentence `json:"story,omitempty"`
}

func sweptOf(r reports.Result) swept {
	s := swept{
		Run: run.Run{
			Scenario: r.Run.Scenario, Seed: r.Run.Seed, Stage: r.Run.Stage, Profile: r.Run.Profile, Protocol: r.Run.Protocol,
			Lasted: r.Run.Lasted, Interrupted: r.Run.Interrupted, Options: r.Run.Options, Replay: r.Run.Replay, Cost: r.Run.Cost,
		},
		Judged: r.Judged,
	}
	for _, v := range r.Verdicts {
		if v.AsExpected() {
			v = checker.Verdict{Property: v.Property, Outcome: v.Outcome, Expected: v.Expected}
		} else {
			s.Story = r.Story
		}
		s.Verdicts = append(s.Verdicts, v)
	}
	return s
}

// result returns what summaries want to know.
func (s swept) result() reports.Result {
	return reports.Result{Run: s.Run, Judged: s.Judged, Verdicts: s.Verdicts, Story: s.Story}
}
