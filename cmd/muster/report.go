package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/internal/command/simulate"
	"muster/internal/command/trace"
	"muster/internal/engine/exit"
	"muster/internal/engine/runs"
	"muster/model/run"
	"muster/reports"
)

func newCheckCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "check RUN_FOLDER...",
		Short: "Judge existing runs again",
		Long: `Judges existing runs, simulated or live, with the current checkers and rewrites their reports. Given a
folder of runs, it judges all of them and also rewrites the index page and the JUnit file.`,
		Example: `  muster check runs/leader-isolated-seed7
  muster check runs`,
		Args: needs(1, 0, "run folders, or folders of runs"),
		RunE: func(command *cobra.Command, paths []string) error {
			var results []reports.Result
			failed := simulate.EachRun(command.Context(), paths, func(folder run.Folder) error {
				result, err := simulate.Check(command.Context(), folder)
				if err == nil {
					results = append(results, result)
				}
				return err
			})
			if len(results) == 0 {
				return failed
			}
			code, err := simulate.Table(command.OutOrStdout(), results)
			failed = errors.Join(failed, err)
			return exit.With(exit.Worse(code, exit.Code(failed)), failed)
		},
	}
}

func newReportCommand() *cobra.Command {
	var markdown, messages bool
	var around runs.Moment
	var linked string
	command := &cobra.Command{
		Use:   "report RUN_FOLDER...",
		Short: "Rewrite the reports of runs without judging them again",
		Long: `Rewrites the HTML report of each run from its stored verdicts, and prints the report's path. Given a folder
of runs, it rewrites all their reports, the index page and the JUnit file.`,
		Example: `  muster report runs/leader-isolated-seed7
  muster report runs                               # all of them, and the index page
  muster report --messages runs/split-seed7        # with decoded messages in its timeline
  muster report --markdown runs > summary.md       # a table instead, for the summary of a CI job`,
		Args: needs(1, 0, "run folders, or folders of runs"),
		RunE: func(command *cobra.Command, paths []string) error {
			if markdown || linked != "" {
				return writeMarkdown(command.OutOrStdout(), paths, linked)
			}
			return simulate.EachRun(command.Context(), paths, func(folder run.Folder) error {
				if messages || command.Flags().Changed("around") {
					err := trace.DecodeMessages(command.Context(), folder, around, command.ErrOrStderr())
					if err != nil {
						return fmt.Errorf("messages of %s: %w", folder, err)
					}
				}
				if err := reports.WriteRun(command.Context(), folder); err != nil {
					return fmt.Errorf("report of %s: %w", folder, err)
				}
				fmt.Fprintln(command.OutOrStdout(), folder.Path(run.ReportFile))
				return nil
			})
		},
	}
	command.Flags().BoolVar(&markdown, "markdown", false, "print a Markdown table of the runs instead")
	command.Flags().StringVar(&linked, "link", "", "with --markdown: base `URL` of the runs, for links to reports")
	command.Flags().BoolVar(&messages, "messages", false,
		"replay simulated runs, and add the decoded messages of their first two minutes to their timelines")
	momentFlag(command, &around, "around", "like --messages, but decode the two minutes before and after this time since the run began")
	command.MarkFlagsMutuallyExclusive("markdown", "messages")
	command.MarkFlagsMutuallyExclusive("markdown", "around")
	return command
}

// writeMarkdown writes a table of the runs at paths. Links are relative to the parent folder of the first run.
// Unreadable runs are left out and named in the error.
func writeMarkdown(w io.Writer, paths []string, linked string) error {
	folders, missing := runs.Find(paths)
	results, unread := reports.ReadResults(folders)
	if len(results) == 0 {
		return errors.Join(missing, unread)
	}
	return errors.Join(reports.WriteMarkdown(w, results, filepath.Dir(string(folders[0])), linked), missing, unread)
}
