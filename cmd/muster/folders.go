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
		Short: "Judge runs again from what they left",
		Long: `Has today's checkers judge old runs again, simulated or live, and makes their reports anew. A folder that holds
run folders stands for all of them; its index page and JUnit file are made anew, too.`,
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
		Short: "Make the reports of runs anew, without judging them again",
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
	command.Flags().BoolVar(&markdown, "markdown", false,
		"write a table of the runs as Markdown, and leave their reports as they are")
	command.Flags().StringVar(&linked, "link", "",
		"with --markdown, the `address` under which the folder of runs is to be seen, for links to reports")
	command.Flags().BoolVar(&messages, "messages", false,
		"replay simulated runs, and put the messages between machines into their timelines, decoded")
	command.Flags().Var(&around, "around", "as --messages, for a run with too many: those around this true time")
	command.MarkFlagsMutuallyExclusive("markdown", "messages")
	command.MarkFlagsMutuallyExclusive("markdown", "around")
	return command
}

// withRuns does something with each run at or below some paths. If there is one path, of a folder that holds runs and
// is none itself, it makes the folder's index page and JUnit file anew. The error is about runs that are missing or
// failed; it does the others all the same.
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
