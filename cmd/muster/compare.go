package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"muster/reports"
)

func newCompareCommand() *cobra.Command {
	var write string
	command := &cobra.Command{
		Use:   "compare BASELINE CURRENT",
		Short: "Say whether verdicts or figures got worse, and where two runs of one seed parted",
		Long: `Compares two sets of runs: each a folder that holds run folders, or a baseline file. Writes Markdown: every verdict
that changed, every figure that got worse or better, and the statistic that says so. Like compared with like raises a
false alarm in 1 of 100 comparisons at most. So it takes runs to tell a change from chance: eight on each side for one
or two scenarios (muster simulate --seeds 8), six against a baseline of twenty for the whole catalog. With fewer it says
how many more it wants, and still finds what is worse in many scenarios at once.

If each side is one run, of the same scenario and seed, it goes on to set them side by side: what was changed, where
their behaviour parted, and what it came to. A run and one of its futures will do, too.

With --write it makes a baseline file of one set instead, small enough to be kept in a repository.

Exit codes: 0 nothing got worse; 1 something did, or a verdict fails that the baseline does not have; 2 runs could not be
read: they are named, and the others compared.`,
		Example: `  muster compare before after                      # folders of muster simulate --out
  muster compare before/split-seed7 after/split-seed7
  muster compare baseline.json runs > changes.md
  muster compare --write baseline.json runs`,
		Args: func(command *cobra.Command, arguments []string) error {
			switch {
			case write != "" && len(arguments) != 1:
				return fmt.Errorf("muster compare --write wants one set of runs, not %d, for example:\n%s",
					len(arguments), command.Example)
			case write == "":
				two := wants(2, 2, "two sets of runs, BASELINE and CURRENT: folders that hold runs, or baseline files")
				return two(command, arguments)
			}
			return nil
		},
		RunE: func(command *cobra.Command, arguments []string) error {
			if write != "" {
				folders, err := foldersAt(arguments)
				if err != nil {
					return err
				}
				if err := reports.WriteBaseline(write, folders); err != nil {
					return err
				}
				runs := "1 run"
				if len(folders) != 1 {
					runs = fmt.Sprintf("%d runs", len(folders))
				}
				_, err = fmt.Fprintf(command.OutOrStdout(), "%s: baseline of %s\n", write, runs)
				return err
			}
			baseline, baselineLacks := reports.ReadSet(arguments[0])
			current, currentLacks := reports.ReadSet(arguments[1])
			unread := errors.Join(baselineLacks, currentLacks)
			if unread != nil && (len(baseline.Scenarios) == 0 || len(current.Scenarios) == 0) {
				return unread
			}
			comparison, err := reports.Compare(baseline, current, reports.CompareOptions{})
			if err != nil {
				return err
			}
			if err := comparison.WriteMarkdown(command.OutOrStdout()); err != nil {
				return err
			}
			if unread != nil {
				return fmt.Errorf("compared without the runs that cannot be read:\n%w", unread)
			}
			if pair, ok := pairAt(arguments); ok {
				err := reports.WritePair(command.Context(), command.OutOrStdout(), pair[0], pair[1],
					traceParting(pair)...)
				if err != nil {
					fmt.Fprintf(command.ErrOrStderr(), "the runs cannot be set side by side: %v\n", err)
				}
			}
			if comparison.Regressed() {
				return &statusError{code: exitUnexpected}
			}
			return nil
		},
	}
	command.Flags().StringVar(&write, "write", "", "make this baseline `file` of the given runs instead of comparing")
	return command
}
