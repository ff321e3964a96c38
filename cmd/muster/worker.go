package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"muster/sweep"
)

const workerHelp = `Takes work from the queue of a muster sweep until that sweep is over. The worker must be the same
build of muster as the sweep, so that its runs are identical. Any other build exits with an error. The programs of a
sweep with --node arrive through the queue, so a worker needs neither their sources nor Go.

Workers may join and leave at any time. The work of a killed worker is reassigned after 30 seconds. On Ctrl-C a worker
returns its work at once.

Exit codes: 0 the sweep is over; 2 no sweep appeared within --wait, or the worker failed.`

func newWorkerCommand() *cobra.Command {
	var queue queueFlags
	var jobs int
	var wait time.Duration
	command := &cobra.Command{
		Use:   "worker",
		Short: "Join a sweep that runs on another computer",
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
				return &statusError{exitFailed, errors.New("interrupted: its unfinished work goes to other workers")}
			}
			return err
		},
	}
	queue.flagsOn(command, "the sweep's queue")
	jobsFlag(command, &jobs)
	command.Flags().DurationVar(&wait, "wait", 10*time.Minute,
		"how long to wait for a sweep to begin, or for a queue that does not answer")
	return command
}

// awaitQueue connects to a queue and retries for up to wait, since workers may start before their sweep.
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
