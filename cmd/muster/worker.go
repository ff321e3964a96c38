package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"muster/sweep"
)

const workerHelp = `Takes work from the queue of a muster sweep that runs elsewhere, until that sweep is over. It has to be the same build
of muster, so that its runs are the same: one of another build is told so, and ends. The programs of a sweep with
--node come through the queue: a worker needs neither their sources nor Go.

Workers may come and go at any time. What one that was killed had begun is given to another after half a minute. With
Ctrl-C it gives its work back at once.

Exit codes: 0 the sweep is over; 2 there was none for as long as --wait says, or it could not work.`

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
		Args: noArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			if queue.address == "" {
				return errors.New("--queue: want the address of a sweep's queue, as muster sweep --listen prints it")
			}
			q, err := awaitQueue(command, queue, wait)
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
			m, err := newMaker(programs, q, into, command.ErrOrStderr())
			if err != nil {
				return err
			}
			err = q.Work(command.Context(), m.worker(jobs, wait))
			fmt.Fprintf(command.ErrOrStderr(), "runs made: %d\n", m.made)
			if command.Context().Err() != nil {
				return &statusError{exitFailed, errors.New("interrupted: what it had begun is left to others")}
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

// awaitQueue connects to a queue, and waits for one that is not there yet: workers may start before their sweep.
func awaitQueue(command *cobra.Command, at queueFlags, wait time.Duration) (*sweep.Queue, error) {
	ctx, stop := context.WithTimeout(command.Context(), max(wait, time.Second)) // --wait 0 still gets an attempt
	defer stop()
	for first := true; ; first = false {
		answered := sayIfSlow(command.ErrOrStderr(), fmt.Sprintf("the queue is silent; waiting for up to %v", wait))
		queue, err := sweep.ConnectContext(ctx, at.address, at.login)
		answered()
		if errors.Is(err, sweep.ErrRefused) && at.login.Credentials == "" {
			return nil, fmt.Errorf("%w; want nats://%s:PASSWORD@HOST:PORT: a sweep's own queue has the password in "+
				"that sweep's %s, or else in its OUT/queue/password", err, sweep.UserName, passwordVariable)
		}
		if !errors.Is(err, sweep.ErrUnreachable) || ctx.Err() != nil {
			return queue, err
		}
		if first {
			fmt.Fprintf(command.ErrOrStderr(), "%v; waiting for up to %v\n", err, wait)
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil, cmp.Or(command.Context().Err(), err)
		}
	}
}
