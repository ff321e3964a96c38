//go:build !lean

package main

import (
	"runtime"

	"github.com/spf13/cobra"

	"muster/cmd/muster/sweep"
)

const sweepHelp = `Runs scenarios with many seeds, on one computer or several, and counts each kind of failure.
The runs are identical to those of muster simulate. For each kind of failure, only the shortest runs get a folder
in OUT. For all other runs, only the verdicts and timings are kept.
OUT/index.html, junit.xml and summary.md summarize all seeds so far.

The sweep starts a NATS server as its work queue, which stores the results in OUT/queue. Repeat the command to resume
after Ctrl-C, a crash or a full disk. You can add seeds or scenarios when you do. If muster or the tested programs
have changed, the sweep starts over.

With --listen, or your own NATS server in --queue, other computers can join with muster worker. See
docs/reference/sweeps.md. Your own --provider and --consumer run only on this computer.

` + verdictExitCodes

func newSweepCommand() *cobra.Command {
	var s sweep.Sweep
	command := &cobra.Command{
		Use:         "sweep [SCENARIO...]",
		Short:       "Run scenarios with thousands of seeds, on one computer or many",
		Annotations: simulating,
		Long:        sweepHelp,
		Example: `  muster sweep leader-isolated calm --seeds 200
  muster sweep --seeds 10000 --stop-after 3        # the whole catalog, until three runs have unexpected results
  muster sweep far-leader --seeds 1000 --defect consensus/ackBeforeCommit
  muster sweep calm --seeds 1000 --node ../other/registry
  muster sweep leader-killed --registry etcd@3.5.7
  muster sweep --registry raft --seeds 5000        # random faults on hashicorp/raft
  muster sweep --seeds 100000 --listen 10.0.0.1:4222    # prints the command for other computers`,
		ValidArgsFunction: completeScenarios,
		RunE: func(command *cobra.Command, names []string) (err error) {
			if s.Scenarios, err = s.Spec.FindScenarios(names); err != nil {
				return err
			}
			s.Version, s.Stdout, s.Stderr = version(), command.OutOrStdout(), command.ErrOrStderr()
			s.Verbose = isVerbose(command)
			defer endAtSecondSignal(s.Stderr)()
			return s.Run(command.Context())
		},
	}
	seedFlag(command, &s.Seed, 1, "the first seed")
	countFlag(command, &s.Seeds, "seeds", "", 100, "how many consecutive seeds")
	s.Jobs = runtime.NumCPU()
	command.Flags().VarP(number[int]{&s.Jobs, 0, "4"}, "jobs", "j",
		"how many runs to simulate in parallel on this computer; 0 leaves all runs to other computers")
	command.Flags().Lookup("jobs").DefValue = onePerCPU
	command.Flags().StringVarP(&s.Out, "out", "o", "sweep", "folder `OUT` for the results and the queue")
	systemFlags(command, &s.Spec)
	preemptFlag(command, &s.Spec, "of a store")
	countFlag(command, &s.StopAfter, "stop-after", "", 0,
		"stop after this many unexpected results; those of earlier commands do not count")
	command.Flags().StringVar(&s.Listen, "listen", "", "accept workers from other computers at `IP:PORT`")
	queueFlags(command, &s.Queue, "a NATS server with JetStream to use as the queue")
	return command
}
