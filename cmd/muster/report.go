package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// report runs the jobs with a progress display, then prints the table and writes the overview.
func (b *batch) report(command *cobra.Command, out string, jobs []scenarios.Job) error {
	if err := os.MkdirAll(out, 0o777); err != nil {
		return err
	}
	ctx := command.Context()
	outcomes, rest := b.kept(ctx, jobs)
	if len(outcomes) > 0 {
		fmt.Fprintf(command.ErrOrStderr(),
			"%d of %d runs were finished already, by this build: kept (--again repeats them)\n",
			len(outcomes), len(jobs))
	}
	b.progress = newProgress(command.ErrOrStderr(), len(rest))
	outcomes = inOrder(jobs, append(outcomes, b.run(ctx, rest)...))
	b.progress.close()

	var folders []run.Folder
	var results []reports.Result
	var failed []error
	status := exitAsExpected
	for _, o := range outcomes {
		status = worse(status, o.status())
		if o.err != nil && !o.endedEarly() { // the table already shows early ends
			failed = append(failed, fmt.Errorf("%s: %w", o.job, o.err))
		}
		if o.result.Judged {
			folders = append(folders, o.job.Folder)
			results = append(results, o.result)
		}
	}
	if len(results) > 0 {
		if err := reports.Table(command.OutOrStdout(), results, isTerminal(command.OutOrStdout())); err != nil {
			return err
		}
		if err := writeOverview(context.WithoutCancel(ctx), out, folders); err != nil && b.full == nil {
			return err
		}
		if err := printSkipped(command.OutOrStdout(), folders); err != nil {
			return err
		}
		fmt.Fprintf(command.OutOrStdout(), "%s\n", filepath.Join(out, reports.IndexFile))
	}
	if b.full != nil {
		return &statusError{exitFailed, fmt.Errorf(
			"the disk is full: %d of %d runs finished; make room, and the same command goes on with the rest (%w)",
			len(results), len(jobs), diskFullCause(b.full))}
	}
	if err := ctx.Err(); err != nil {
		return &statusError{exitFailed,
			fmt.Errorf("interrupted: %d of %d runs finished%s", len(results), len(jobs), unfinishedNote(jobs))}
	}
	if status != exitAsExpected {
		return &statusError{status, errors.Join(failed...)}
	}
	return nil
}

// unfinishedNote returns a message suffix about the unfinished runs that left a folder, or "" if there are none.
func unfinishedNote(jobs []scenarios.Job) string {
	var left []run.Folder
	for _, j := range jobs {
		if r, err := j.Folder.ReadRun(); err == nil && r.Interrupted != "" {
			left = append(left, j.Folder)
		}
	}
	if len(left) == 0 {
		return ""
	}
	return fmt.Sprintf("; unfinished runs kept in %s: %d; %s shows how far the first came",
		filepath.Dir(string(left[0])), len(left), run.CommandLine("muster", "check", string(left[0])))
}
