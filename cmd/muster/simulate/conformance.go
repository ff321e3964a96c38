package simulate

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// writeConformance writes the conformance report of a batch on a registry, and prints its path. It covers only the
// batch's runs of the catalog, because earlier runs in out may have tested other sources or promises. A single scenario
// gets none, so that repeating one run does not replace the report of the whole catalog.
func (b Batch) writeConformance(out string, results []reports.Result, notRun []run.Omission) error {
	on := b.Runner.System
	if on == nil || on.Server.ID == "" {
		return nil
	}
	results = slices.DeleteFunc(slices.Clone(results), func(r reports.Result) bool {
		s, err := scenarios.Parse(r.Run.Details)
		isBuiltIn := runs.InCatalog(s) || runs.IsTrial(s) // a family's folder has the run of a trial
		return err != nil || !isBuiltIn || r.Run.Varied.Study != "" || s.Applications.Any()
	})
	if !slices.ContainsFunc(results, func(r reports.Result) bool { return r.Run.Scenario != results[0].Run.Scenario }) {
		return nil
	}
	name := cmp.Or(on.Spec.Node, strings.Replace(on.Server.ID, "@", " ", 1)) + ", " + results[0].Run.Stage
	tested := []reports.Tested{{Name: name, Results: results, NotRun: notRun}}
	if err := reports.WriteConformance(out, tested); err != nil {
		return err
	}
	_, err := fmt.Fprintln(b.Stdout, filepath.Join(out, reports.ConformanceFile))
	return err
}
