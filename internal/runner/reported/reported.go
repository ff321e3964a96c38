// Package reported leaves runs with their reports. It is apart from package runner, so that users' Go tests do not link
// the libraries that draw pages.
package reported

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/renameio/v2"

	"muster/internal/runner"
	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

// WriteReport writes the page of a judged run, even if ctx has ended; see runner.Result.WithGrace.
func WriteReport(ctx context.Context, result *runner.Result) {
	if !result.Judged {
		return
	}
	ctx, cancel := result.WithGrace(ctx)
	defer cancel()
	var err error
	if result.Input != nil {
		err = reports.WriteRunOf(ctx, *result.Input)
	} else {
		err = reports.WriteRun(ctx, result.Job.Folder)
	}
	if errors.Is(err, context.Canceled) {
		err = fmt.Errorf("stopped early; the verdicts are saved, and %s writes the report",
			run.CommandLine("muster", "report", string(result.Job.Folder)))
	}
	if err != nil {
		result.Err = errors.Join(result.Err, fmt.Errorf("writing the report of %s: %w", result.Job.Folder, err))
	}
}

// RunAndSave runs a scenario from a search, and leaves an ordinary run folder with its report. The scenario goes
// into a file beside the folder, for muster simulate. A scenario of the catalog gets no file; its replay command names
// it.
func RunAndSave(ctx context.Context, on *open.System, j scenarios.Job) runner.Result {
	if len(j.Scenario.Known.Failures) == 0 {
		j.Scenario.Known = on.Spec.Known
	}
	text := j.Scenario.Text()
	hasFile := !runs.InCatalog(j.Scenario)
	if hasFile {
		j.Scenario.File = string(j.Folder) + runs.ScenarioExtension
		j.Scenario.SharesFile = false
		j.Scenario.Command = "simulate"
	}
	result := runner.Runner{System: on, Options: simulated.Options{Trace: trace.Normal}, Done: WriteReport}.One(ctx, j)
	if result.Err == nil && hasFile {
		result.Err = renameio.WriteFile(j.Scenario.File, []byte(text), 0o666)
	}
	return result
}
