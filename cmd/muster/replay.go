//go:build !lean

package main

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/cmd/muster/replay"
	tracecmd "muster/cmd/muster/trace"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/sim"
	"muster/sim/trace"
)

func newReplayCommand() *cobra.Command {
	var keep, level string
	var until runs.Moment
	var selection tracecmd.Selection
	var checkpoints bool
	var question sim.Question
	var prints []string
	command := &cobra.Command{
		Use:         "replay RUN_FOLDER",
		Short:       "Repeat a simulated run bit for bit, or ask its programs about any moment",
		Annotations: simulating,
		Long: `Repeats a run and compares the two traces bit for bit. It uses the scenario and seed stored in the run
folder, even if the catalog has changed since. The simulated programs are built from the current sources.

If you have edited them, the replay follows the run's recorded delays, and ignores what the programs print. It says
whether the run stayed the same, or when it first differed, and which verdicts have changed. So you can see a fix take
effect.

--print prints Go expressions each time that a line is about to run, with the time and the machine. FILE is a path, or
the end of one, in a simulated program or one of its dependencies. No file is changed. --from, --to and --machine
select what is printed. The replay then says whether the run stayed the same.

--until shows the state at a moment instead: the machines, each node's view of the cluster, faults, connections, the
latest output, and the clients' pending operations. With --stacks, it prints the goroutines of machines, and how long
each has waited. With --request, it sends an HTTP request to a machine and prints the answer. The request comes from
that machine itself, so no partition stops it, and it is sent in a fork that is thrown away.

--from without --print shows the trace from a moment on, for one second or up to --to. It has full detail, even if the
run kept only the default trace.

The first use of --until or --from simulates from the start, unless the run was made with muster simulate --checkpoints.
It saves a few checkpoints of some MB each, the last just before the moment. After that, the same build of muster starts
from the nearest checkpoint. --checkpoints saves one for every two simulated seconds; muster prune deletes them.

The run of a Go test is repeated with go test, always from its start. Run muster in the test's module.

Exit codes: 0 the run stayed the same, or the moment was shown; 1 the runs differ (the first difference is printed); 2
the run could not be repeated.`,
		Example: `  muster replay runs/leader-isolated-seed7
  muster replay runs/leader-isolated-seed7 --out again        # also keep the new run
  muster replay runs/leader-isolated-seed7 --until 34.2s      # the state of all machines at 34.2 s
  muster replay runs/leader-isolated-seed7 --until 34.2s --stacks n3
  muster replay runs/leader-isolated-seed7 --until 34.2s --request n3:8848/nacos/v1/ns/operator/metrics
  muster replay runs/split-seed1 --print 'table.go:74: k, r.Version' --from 15s --to 18s --machine n3
  muster replay runs/leader-isolated-seed7 --from 16s --to 16.5s --machine n2 --kind net`,
		Args: needs(1, 1, "the folder of a simulated run"),
		RunE: func(command *cobra.Command, arguments []string) error {
			if err := checkReplayFlags(command, checkpoints); err != nil {
				return err
			}
			defer endAtSecondSignal(command.ErrOrStderr())()
			folder := run.Folder(filepath.Clean(arguments[0]))
			inspection := tracecmd.Inspection{
				Folder: folder, Trace: given(command, "from", &selection), Until: given(command, "until", &until),
				Question: question, Checkpoints: checkpoints,
				Stdout: command.OutOrStdout(), Stderr: command.ErrOrStderr(),
			}
			inspects := inspection.Trace != nil || inspection.Until != nil || checkpoints
			if inspects && len(prints) == 0 {
				var err error
				if inspection.Level, err = trace.ParseLevel(level); err != nil {
					return fmt.Errorf("--trace: %w", err)
				}
				return inspection.Run(command.Context())
			}
			if err := selection.Check(); err != nil {
				return err
			}
			report, err := replay.Comparison{
				Original: folder, Keep: run.Folder(keep), Stdout: command.OutOrStdout(), Stderr: command.ErrOrStderr(),
				Prints: sim.Prints{
					Lines: prints, Machines: selection.Machines,
					From: selection.From.Duration, To: selection.To.Duration,
				},
			}.Run(command.Context())
			if err == nil {
				fmt.Fprintf(command.OutOrStdout(), "%s: %s\n", folder, report)
			}
			return err
		},
	}
	flags := command.Flags()
	flags.StringVarP(&keep, "out", "o", "", "keep the new run in this `folder`")
	momentFlag(command, &until, "until", "show the state at this time since the run began")
	flags.StringSliceVar(&question.Stacks, "stacks", nil, "with --until, print the goroutines of these `machines`")
	flags.StringVar(&question.Request, "request", "",
		"with --until, send this HTTP `request`: '[METHOD ]MACHINE:PORT/PATH[ BODY]'")
	flags.StringArrayVar(&prints, "print", nil,
		"print values whenever a line runs: `'FILE:LINE: EXPRESSIONS'`; may be repeated")
	flags.BoolVar(&checkpoints, "checkpoints", false,
		"save checkpoints of the whole run, to speed up --until and --from")
	flags.StringVar(&level, "trace", trace.Full.String(), "trace `level` for --from: "+trace.LevelNames())
	completeFlag(command, "trace", levels()...)
	selectionFlags(command, &selection)
	return command
}

// checkReplayFlags returns an error for flags that conflict, or that would have no effect.
func checkReplayFlags(command *cobra.Command, checkpoints bool) error {
	set := command.Flags().Changed
	for _, name := range []string{"stacks", "request"} {
		if set(name) && !set("until") {
			return fmt.Errorf("--%s needs a moment, such as --until 17.1s", name)
		}
	}
	if set("request") && command.Flag("request").Value.String() == "" {
		return errors.New("--request needs a machine, a port and a path, such as n3:8080/debug/vars")
	}
	if set("print") {
		for _, name := range []string{"until", "out", "checkpoints", "kind", "json", "trace"} {
			if set(name) {
				return fmt.Errorf("--print cannot be combined with --%s; it takes --from, --to and --machine", name)
			}
		}
		return nil
	}
	switch {
	case set("from") && set("until"):
		return errors.New("--from cannot be combined with --until; use --to to end the range")
	case set("out") && (set("from") || set("until") || checkpoints):
		return errors.New("--out cannot be combined with --from, --until or --checkpoints, which leave no new run")
	case set("from"):
		return nil
	}
	for _, name := range []string{"to", "machine", "kind", "json", "trace"} {
		if set(name) {
			return fmt.Errorf("--%s needs --from", name)
		}
	}
	return nil
}
