//go:build !lean

package main

import (
	"errors"

	"github.com/spf13/cobra"

	tracecmd "muster/cmd/muster/trace"
)

func newTraceCommand() *cobra.Command {
	var t tracecmd.Trace
	command := &cobra.Command{
		Use:   "trace RUN",
		Short: "Show what happened in a run",
		Long: `Prints a simulated run's trace, one record per line: the time since the run began, the machine, and the event.
RUN is a run folder or a file from muster run --trace. The default trace records faults, connections, program
output, and boots and exits. A run made with --trace full also records packets, wake-ups and disk changes.

--kind selects groups of records (machine, fault, console, net, disk) or single kinds, such as retransmit. --machine
selects the records in which a machine is the actor or the peer.

--messages prints the messages between machines instead, one per line, with the time at which each was sent. If the run
folder does not have them yet, muster replays the run and decodes the two minutes before and after --from. These replace
any messages that were decoded earlier, in the folder and in its report. The line of an answer names its request, when
that was sent, and how much later the answer was sent.

--instance prints the life of one instance instead, from the history of a simulated or a live run: each call about it,
the silences and stops of its client, the faults, and each change of what a node or a subscriber listed of it. A call
stands at the time it was sent, and a change at the time a client saw it. A series of successful heartbeats takes one
line, except with --json. Give the instance's address, or the name of its client or provider.

--delays prints only the delays of goroutines: up to 20 one by one, and more as a table of sites.`,
		Example: `  muster simulate leader-isolated --seed 7 --trace full
  muster trace runs/leader-isolated-seed7 --machine n2 --from 12s --to 13s --kind net
  muster trace runs/leader-isolated-seed7 --kind fault
  muster trace runs/leader-isolated-seed7 --instance 10.1.0.4:8080 --from 10s
  muster trace runs/preempted-seed1 --delays
  muster trace runs/leader-isolated-seed7 --messages --machine n2 --from 12s --to 13s --bodies`,
		Args: needs(1, 1, "a run folder or a trace file"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if command.Flags().Changed("instance") && t.Instance == "" {
				return errors.New("--instance needs the address of an instance, such as 10.1.0.4:8080")
			}
			t.Path, t.Stdout, t.Stderr = arguments[0], command.OutOrStdout(), command.ErrOrStderr()
			return t.Run(command.Context())
		},
	}
	selectionFlags(command, &t.Selection)
	command.Flags().BoolVar(&t.Messages, "messages", false, "print the decoded messages between machines instead")
	command.Flags().BoolVar(&t.Bodies, "bodies", false, "like --messages, but also print each message's body")
	command.Flags().BoolVar(&t.Delays, "delays", false, "print the delays of goroutines instead")
	command.Flags().StringVar(&t.Instance, "instance", "", "print the life of the instance at this `address` instead")
	for _, other := range []string{"kind", "messages", "bodies", "delays"} {
		command.MarkFlagsMutuallyExclusive("instance", other)
	}
	for _, other := range []string{"kind", "messages", "bodies", "json"} {
		command.MarkFlagsMutuallyExclusive("delays", other)
	}
	command.MarkFlagsMutuallyExclusive("kind", "messages")
	command.MarkFlagsMutuallyExclusive("kind", "bodies")
	return command
}

// selectionFlags adds the flags that select and format trace records.
func selectionFlags(command *cobra.Command, s *tracecmd.Selection) {
	flags := command.Flags()
	flags.StringSliceVar(&s.Machines, "machine", nil, "print only records that involve these `machines`")
	flags.StringSliceVar(&s.Kinds, "kind", nil,
		"print only these `kinds` of record: machine, fault, console, net, disk, or a single kind such as retransmit")
	momentFlag(command, &s.From, "from", "print records from this time since the run began")
	momentFlag(command, &s.To, "to", "print records up to this time since the run began")
	flags.BoolVar(&s.JSON, "json", false, "print records as JSON lines")
	completeFlag(command, "kind", "machine", "fault", "console", "net", "disk")
}
