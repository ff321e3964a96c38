//go:build !lean

package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"muster/cmd/muster/compare"
	"muster/reports/terminal"
)

func newCompareCommand() *cobra.Command {
	var c compare.Comparison
	var write string
	command := &cobra.Command{
		Use:         "compare BASE CHANGED",
		SuggestFor:  []string{"diff"},
		Short:       "Check whether verdicts or measurements got worse, or where two runs diverge",
		Annotations: simulating,
		Long: `Compares two sets of runs. Each set is a folder of runs or a baseline file. The result is worse, no worse
or undecided. Each regression gets a sentence, worst harm to clients first. Except on a terminal, it prints Markdown.

To keep false alarms below 1 in 100, muster needs several runs on each side to confirm a change: eight for one or two
scenarios (muster simulate --seeds 8). A large change that the runs cannot confirm is undecided, and muster prints the
commands that decide it. "No worse" says what size of change would have been noticed. A new failure with a seed that
passed in the base is worse without such a test, so a flaky base causes more false alarms.

If each side is a single run of the same scenario, the result may also be the same or different. muster then shows where
the runs diverge, how their inputs differ, and how they end. Either side may be a file from muster run --trace; then
only the traces are compared. The command lines of programs are not compared. Only a full trace is sure to show the very
first difference, so --full-trace repeats the runs up to there. --messages keeps what it has decoded for next time.

--write saves one set as a baseline file instead. The file is small enough to commit.

Exit codes: 0 the same, different or no worse; 1 worse, which includes a new failure with a simulated seed that BASE
passes; 2 undecided, which includes other new failures that are not confirmed, sets without a common scenario that has
tested anything, a scenario that CHANGED was asked for and lacks, and runs that could not be read (they are listed, and
the rest are compared).`,
		Example: `  muster compare before after                      # two folders written by muster simulate --out
  muster compare --messages before/split-seed7 after/split-seed7
  muster compare --full-trace --fail-on-difference runs/calm-seed1 again/calm-seed1
  muster compare one.trace two.trace
  muster compare baseline.json runs > changes.md
  muster compare --write baseline.json runs`,
		Args: func(command *cobra.Command, arguments []string) error {
			switch {
			case write != "" && len(arguments) != 1:
				return fmt.Errorf("muster compare --write needs one set of runs, not %d, for example:\n%s",
					len(arguments), command.Example)
			case write == "":
				return needs(2, 2, "two folders of runs, baseline files or trace files")(command, arguments)
			}
			return nil
		},
		RunE: func(command *cobra.Command, arguments []string) error {
			if write != "" {
				return compare.WriteBaseline(command.OutOrStdout(), write, arguments[0])
			}
			c.Base, c.Changed = arguments[0], arguments[1]
			c.Stdout, c.Stderr = command.OutOrStdout(), command.ErrOrStderr()
			c.Text = terminal.Is(c.Stdout)
			return c.Run(command.Context())
		},
	}
	command.Flags().StringVar(&write, "write", "", "save the given runs as this baseline `file` instead of comparing")
	command.Flags().BoolVar(&c.Messages, "messages", false,
		"for two single runs: also decode and compare their messages")
	command.Flags().BoolVar(&c.FullTrace, "full-trace", false,
		"for two single runs: repeat them with full traces, to find their very first difference")
	command.Flags().BoolVar(&c.FailOnDifference, "fail-on-difference", false,
		"for two single runs or traces: exit with 1 if they differ, even if that is no worse")
	command.Flags().StringVarP(&c.Out, "out", "o", "",
		"also write a page, the Markdown and a JUnit file into this `folder`")
	for _, name := range []string{"out", "messages", "full-trace", "fail-on-difference"} {
		command.MarkFlagsMutuallyExclusive("write", name)
	}
	return command
}
