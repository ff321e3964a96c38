//go:build !lean

package main

import (
	"github.com/spf13/cobra"

	"muster/cmd/muster/stored"
	"muster/internal/runner/runs"
)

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
				return stored.WriteMarkdown(command.OutOrStdout(), paths, linked)
			}
			decoded := given(command, "around", &around)
			if messages {
				decoded = &around
			}
			return stored.RewriteReports(command.Context(), paths, decoded, command.OutOrStdout(),
				command.ErrOrStderr())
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
