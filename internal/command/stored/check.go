// Package stored implements the commands that only work on stored runs: muster check, report and prune.
package stored

import (
	"context"
	"errors"
	"io"

	"muster/internal/command/simulate"
	"muster/internal/results/exit"
	"muster/model/run"
	"muster/reports"
)

// Check judges the runs at or below paths, rewrites their reports, and prints the table of verdicts. The error has the
// exit code of the worst verdict or failure.
func Check(ctx context.Context, paths []string, out io.Writer) error {
	var results []reports.Result
	failed := simulate.EachRun(ctx, paths, func(folder run.Folder) error {
		result, err := simulate.Check(ctx, folder)
		if err == nil {
			results = append(results, result)
		}
		return err
	})
	if len(results) == 0 {
		return failed
	}
	code, err := simulate.Table(out, results)
	failed = errors.Join(failed, err)
	return exit.With(exit.Worse(code, exit.Code(failed)), failed)
}
