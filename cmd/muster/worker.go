//go:build !lean

package main

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"muster/cmd/muster/sweep"
)

const workerHelp = `Takes work from the queue of a muster sweep until that sweep is over. The worker must be the same
build of muster as the sweep, so that its runs are identical. A different build exits with an error.
The programs for --node or --registry arrive through the queue, so a worker needs neither their sources nor Go.

Workers may join and leave at any time. The work of a killed worker is reassigned after 30 seconds. On Ctrl-C a worker
hands its unfinished work back at once.

Exit codes: 0 the sweep is over; 2 no sweep appeared within --wait, or the worker failed.`

func newWorkerCommand() *cobra.Command {
	var queue sweep.Queue
	var jobs int
	var wait time.Duration
	command := &cobra.Command{
		Use:         "worker",
		Short:       "Join a sweep that runs on another computer",
		Annotations: simulating,
		Long:        workerHelp,
		Example: `  muster worker --queue nats://muster:PASSWORD@10.0.0.1:4222    # as muster sweep --listen prints it
  MUSTER_QUEUE=tls://nats.example.com muster worker --queue-creds muster.creds --jobs 8`,
		Args: noArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			if queue.Address == "" {
				return errors.New("--queue is required: give the address that muster sweep --listen prints")
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			return sweep.Join(command.Context(), queue, jobs, wait, version(), command.ErrOrStderr())
		},
	}
	queueFlags(command, &queue, "the sweep's queue")
	jobsFlag(command, &jobs)
	command.Flags().DurationVar(&wait, "wait", 10*time.Minute,
		"how long to wait for a sweep to begin, or for a queue that does not answer")
	return command
}
