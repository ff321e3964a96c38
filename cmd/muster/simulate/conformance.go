package simulate

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"muster/cmd/muster/compared"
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
	if err := WriteConformance(out, []reports.Tested{{Name: name, Results: results, NotRun: notRun}}); err != nil {
		return err
	}
	_, err := fmt.Fprintln(b.Stdout, filepath.Join(out, reports.ConformanceFile))
	return err
}

// WriteConformance measures the failover times of systems whose runs are directly in out, and writes their conformance
// report there.
func WriteConformance(out string, systems []reports.Tested) error {
	columns := compared.Columns()
	failover := reports.TablesPage{
		Title: "Failover times", Notes: compared.Legend(), Columns: columns[1 : len(columns)-1],
	}
	for _, question := range compared.Questions() {
		table := reports.PageTable{Heading: question.Scenario}
		for _, system := range systems {
			var row compared.Row
			for _, r := range system.Results {
				if r.Run.Scenario != question.Scenario || r.Run.Ending().Kind != run.Completed {
					continue
				}
				if err := row.Add(r.Folder); err != nil && !errors.Is(err, compared.ErrNotMeasured) {
					return fmt.Errorf("measuring %s: %w", r.Folder, err)
				}
			}
			if row.Folder != "" {
				table.Rows = append(table.Rows, reports.PageRow{
					Name: system.Name, Link: filepath.Base(string(row.Folder)) + "/" + run.ReportFile,
					Cells: row.Cells(),
				})
			}
		}
		if len(table.Rows) > 0 {
			failover.Tables = append(failover.Tables, table)
		}
	}
	return reports.WriteConformance(out, systems, failover)
}
