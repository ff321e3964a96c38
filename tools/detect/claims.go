package main

import (
	"context"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/markdown"
	"muster/reports"
	"muster/tools/patches"
)

// claims runs each row's scenario without and with its bug. It fails unless every row counts.
func (d *detector) claims(ctx context.Context, changes []change) error {
	tree, err := patches.CopyHead(ctx, filepath.Join(d.out, "_changed"))
	if err != nil {
		return err
	}
	builds := map[patches.File][]row{}
	for _, c := range changes {
		for _, r := range append(c.row.controls(changes), c.row) {
			builds[r.bug.patch] = append(builds[r.bug.patch], r)
		}
	}
	runs := claimRuns{detector: d, tree: tree, results: map[string]reports.Result{}}
	for _, patch := range slices.Sorted(maps.Keys(builds)) {
		if patch == "" {
			err = runs.simulate(ctx, "_unpatched", builds[patch])
		} else {
			err = patch.While(tree, func() error { return runs.simulate(ctx, patch.Name(), builds[patch]) })
		}
		if err != nil {
			return err
		}
	}
	return runs.report(changes)
}

// controls returns the runs that must pass for a row to count. One is its scenario on the unchanged node. A patch that
// adds defects must also be harmless while they are off, for which the first scenario of the table stands.
func (r row) controls(table []change) []row {
	controls := []row{{scenario: r.scenario}}
	if patch := r.bug.patch; patch != "" && r.bug.defect != "" {
		controls = append(controls, row{scenario: table[0].row.scenario, bug: bug{name: patch.Name(), patch: patch}})
	}
	return controls
}

// runName names the scenario with its bug, and so the folder of its run.
func (r row) runName() string {
	if r.bug.name == "" {
		return r.scenario.Name + "-control" // a file cannot have a name of the catalog
	}
	return r.scenario.Name + "-with-" + strings.NewReplacer("/", "-", "@", "-").Replace(strings.ToLower(r.bug.name))
}

// claimRuns collects the runs of a table.
type claimRuns struct {
	*detector
	tree string
	// results are keyed by row.runName. cpu includes the builds.
	results map[string]reports.Result
	cpu     time.Duration
}

// simulate runs rows with one build of the tree. It passes them as files, because --defect knows only the built-in
// defects, and applies to all scenarios of a command.
func (runs *claimRuns) simulate(ctx context.Context, name string, rows []row) error {
	build := change{name: name}
	out := runs.folder(build)
	files := filepath.Join(out, "scenarios")
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	if err := os.MkdirAll(files, 0o777); err != nil {
		return err
	}
	written := map[string]bool{}
	for _, r := range rows {
		s := r.scenario
		s.Name = r.runName()
		if r.bug.defect != "" {
			s.Cluster = s.Cluster.With(r.bug.defect)
		}
		if err := os.WriteFile(filepath.Join(files, s.Name+".json"), []byte(s.Text()), 0o666); err != nil {
			return err
		}
		written[s.Name] = true
	}
	log.Printf("running the %d scenarios in %s", len(written), files)
	results, cpu, err := runs.detector.simulate(ctx, build, system{tree: runs.tree}, out, len(written), files,
		fmt.Sprint("--seed=", runs.seed))
	runs.cpu += cpu
	for _, result := range results {
		runs.results[result.Run.Scenario] = result
	}
	return err
}

// report prints the table, and returns an error that names the rows that do not count.
func (runs *claimRuns) report(table []change) error {
	fmt.Print(markdown.Header("scenario", "part of its claim", "bug", "unexpected verdicts"))
	var missed []string
	for _, c := range table {
		r := c.row
		var controls []reports.Result
		for _, control := range r.controls(table) {
			controls = append(controls, runs.results[control.runName()])
		}
		outcome, counts := refutes(runs.results[r.runName()], controls)
		if !counts {
			missed = append(missed, c.name)
			outcome = "*" + outcome + "*"
		}
		fmt.Print(markdown.Row("`"+r.scenario.Name+"`", r.part, "`"+r.bug.name+"`", outcome))
	}
	fmt.Printf("\nRows that count: %d of %d, with seed %d, in %s CPU s.\n",
		len(table)-len(missed), len(table), runs.seed, wholeSeconds(runs.cpu))
	if len(missed) > 0 {
		return fmt.Errorf("these rows do not count; %s has their runs:\n%s", runs.out, strings.Join(missed, "\n"))
	}
	return nil
}

// refutes is the rule for rows. It returns the properties by which a run with a bug refutes its scenario's claim, or
// why it does not. Assertions do not count, because other systems lack them. Nor does a run that has tested too little.
func refutes(broken reports.Result, controls []reports.Result) (outcome string, counts bool) {
	for _, control := range controls {
		if !passes(control) {
			return control.Run.Scenario + " does not pass without the bug", false
		}
	}
	var properties []string
	for _, v := range broken.Unexpected() {
		aboutClaim := v.Property != verdict.Asserted && v.Property != verdict.Exercised
		if aboutClaim && v.Outcome != verdict.Undecided {
			properties = append(properties, string(v.Property))
		}
	}
	switch {
	case len(properties) > 0:
		return strings.Join(properties, ", "), true
	case passes(broken):
		return "passes with the bug", false
	}
	return "only asserted, exercised or undecided", false
}

func passes(r reports.Result) bool { return r.ExitCode() == exit.OK }
