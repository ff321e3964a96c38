package main

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"muster/internal/exit"
	"muster/internal/runs"
	"muster/model/run"
	"muster/reports"
)

func newCompareCommand() *cobra.Command {
	var write string
	var messages bool
	command := &cobra.Command{
		Use:   "compare BASELINE CURRENT",
		Short: "Check whether verdicts or figures got worse, and where two runs of one seed diverge",
		Long: `Compares two sets of runs. Each is a folder of run folders or a baseline file. The output is Markdown:
every verdict that changed, and every figure that got worse or better, with its statistic.

The false alarm rate is at most 1 in 100 comparisons, so detecting a change takes several runs. For one or two
scenarios use eight on each side (muster simulate --seeds 8). For the whole catalog use six against a baseline of
twenty. With fewer, it prints how many more it needs, and still detects a regression that many scenarios share.

If each side is a single run of the same scenario and seed, it also shows them side by side: what was changed, where
they diverged, and the result. This works for a run and one of its forks, too. --messages decodes what the machines
of both runs sent, and adds the first messages that differ in substance. Once both are decoded, the flag is not needed.

--write saves one set as a baseline file instead. The file is small enough to commit.

Exit codes: 0 nothing got worse; 1 something did, or a verdict that is not in the baseline fails; 2 some runs could
not be read (they are listed, and the rest are compared).`,
		Example: `  muster compare before after                      # folders of muster simulate --out
  muster compare --messages before/split-seed7 after/split-seed7
  muster compare baseline.json runs > changes.md
  muster compare --write baseline.json runs`,
		Args: func(command *cobra.Command, arguments []string) error {
			switch {
			case write != "" && len(arguments) != 1:
				return fmt.Errorf("muster compare --write wants one set of runs, not %d, for example:\n%s",
					len(arguments), command.Example)
			case write == "":
				two := needs(2, 2, "two sets of runs, BASELINE and CURRENT: folders that hold runs, or baseline files")
				return two(command, arguments)
			}
			return nil
		},
		RunE: func(command *cobra.Command, arguments []string) error {
			if write != "" {
				folders, err := runs.Find(arguments)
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
			var sideBySide string
			if pair, ok := pairAt(arguments); ok && unread == nil {
				if messages {
					if err := decodePair(command, pair); err != nil {
						return err
					}
				}
				if sideBySide, err = pairInWords(command.Context(), pair); err != nil {
					fmt.Fprintf(command.ErrOrStderr(), "the runs cannot be shown side by side: %v\n", err)
				} else {
					shortenForPair(&comparison)
				}
			} else if messages {
				return errors.Join(errNoPair, unread)
			}
			if err := comparison.WriteMarkdown(command.OutOrStdout()); err != nil {
				return err
			}
			linkFailures(command.OutOrStdout(), arguments[1])
			if unread != nil {
				return fmt.Errorf("compared without the runs that cannot be read:\n%w", unread)
			}
			fmt.Fprint(command.OutOrStdout(), sideBySide)
			if comparison.Regressed() {
				return &exit.Error{Code: exit.Unexpected}
			}
			return nil
		},
	}
	command.Flags().StringVar(&write, "write", "", "save the given runs as this baseline `file` instead of comparing")
	command.Flags().BoolVar(&messages, "messages", false,
		"for two runs of one seed: decode their messages, and compare them too")
	command.MarkFlagsMutuallyExclusive("write", "messages")
	return command
}

// linkFailures writes Markdown links to the reports in a folder: for each scenario, its first unexpected run.
func linkFailures(w io.Writer, path string) {
	folders, err := runs.Find([]string{path})
	if err != nil {
		return // a baseline file has no reports
	}
	var links []string
	linked := map[string]bool{}
	for _, folder := range folders {
		if r, err := reports.ReadResult(folder); err == nil && r.Judged && !r.AsExpected() && !linked[r.Run.Scenario] {
			linked[r.Run.Scenario] = true
			page := url.URL{Path: filepath.ToSlash(folder.Path(run.ReportFile))}
			links = append(links, fmt.Sprintf("[%s, seed %s](%s)", r.Run.Scenario, r.Seed(), &page))
		}
	}
	if len(links) > 0 {
		fmt.Fprintf(w, "\nReports of failing runs: %s\n", strings.Join(links, ", "))
	}
}
