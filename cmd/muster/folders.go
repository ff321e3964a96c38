package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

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
		Args: wants(1, 0, "run folders, or folders that hold some"),
		RunE: func(command *cobra.Command, paths []string) error {
			var results []reports.Result
			broken := withRuns(command.Context(), paths, func(folder run.Folder) error {
				result, err := judge(command.Context(), folder)
				if err == nil {
					results = append(results, result)
				}
				return err
			})
			if len(results) == 0 {
				return broken
			}
			err := summarise(command.OutOrStdout(), results)
			if broken != nil {
				return &statusError{worse(exitFailed, statusOf(results...)), broken}
			}
			return err
		},
	}
}

func newReportCommand() *cobra.Command {
	var markdown, messages bool
	var around moment
	var linked string
	command := &cobra.Command{
		Use:   "report RUN_FOLDER...",
		Short: "Rewrite the reports of runs without judging them again",
		Example: `  muster report runs/leader-isolated-seed7
  muster report runs                               # all of them, and the index page
  muster report --messages runs/split-seed7        # with decoded messages in its timeline
  muster report --markdown runs > summary.md       # a table instead, for the summary of a CI job`,
		Args: wants(1, 0, "run folders, or folders that hold some"),
		RunE: func(command *cobra.Command, paths []string) error {
			if markdown || linked != "" {
				return writeMarkdown(command.OutOrStdout(), paths, linked)
			}
			return withRuns(command.Context(), paths, func(folder run.Folder) error {
				if messages || command.Flags().Changed("around") {
					if err := decodeMessages(command, folder, &around); err != nil {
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
		"replay simulated runs and add the decoded messages between machines to their timelines")
	command.Flags().Var(&around, "around", "like --messages, but only those around this true time (for large runs)")
	command.MarkFlagsMutuallyExclusive("markdown", "messages")
	command.MarkFlagsMutuallyExclusive("markdown", "around")
	return command
}

// withRuns calls do for each run at or below paths. If the only path is a folder of runs, it then rewrites that
// folder's index page and JUnit file. It continues past missing and failing runs, and returns their errors.
func withRuns(ctx context.Context, paths []string, do func(run.Folder) error) error {
	folders, err := foldersAt(paths)
	broken := []error{err}
	var done []run.Folder
	for _, folder := range folders {
		if err := do(folder); err != nil {
			broken = append(broken, err)
			continue
		}
		done = append(done, folder)
	}
	if len(paths) == 1 && len(done) > 0 && folders[0] != run.Folder(filepath.Clean(paths[0])) {
		broken = append(broken, writeOverview(ctx, paths[0], done))
	}
	return errors.Join(broken...)
}
