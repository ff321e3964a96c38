package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/markdown"
	"muster/reports"
	"muster/scenarios"
	"muster/tools/patches"
)

// catalogBatch is how many scenarios run before the measurement looks for a failure.
const catalogBatch = 8

// catalog counts the bugs of a table that fail any scenario of the catalog, by the rule of refutes. A bug that fails
// none counts as missed only if the file NAME.yaml beside its patch shows its harm.
func (d *detector) catalog(ctx context.Context, changes []change) error {
	changed, err := patches.CopyHead(ctx, filepath.Join(d.out, "_changed"))
	if err != nil {
		return err
	}
	control, err := patches.CopyHead(ctx, filepath.Join(d.out, "_control"))
	if err != nil {
		return err
	}
	fmt.Print(markdown.Header("bug", "written against", "fails", "unexpected verdicts"))
	var caught, caughtByOwn, harmful int
	for _, c := range changes {
		trial := catalogTrial{detector: d, bug: change{name: c.row.bug.name}, changed: changed, control: control}
		var failure catalogFailure
		err := c.row.bug.patch.While(changed, func() (err error) {
			failure, err = trial.firstFailure(ctx, c.row)
			return err
		})
		if err != nil {
			return err
		}
		fails := "`" + failure.scenario + "`"
		switch {
		case failure.scenario == "":
			fails = "*no harm is shown*"
		case failure.isOfFile:
			fails = "*only its own file*"
			harmful++
		default:
			harmful++
			caught++
			if failure.scenario == c.row.scenario.Name {
				caughtByOwn++
			}
		}
		fmt.Print(markdown.Row("`"+c.row.bug.name+"`", "`"+c.row.scenario.Name+"`", fails, failure.properties))
	}
	fmt.Printf("\nOf %d bugs with a shown harm, %d fail the catalog with seed %d, and %d their own scenario.\n",
		harmful, caught, d.seed, caughtByOwn)
	return nil
}

// catalogTrial runs scenarios with one bug. changed and control are the trees with and without it.
type catalogTrial struct {
	*detector
	bug              change
	changed, control string
}

// catalogFailure is a run that a bug makes fail. The zero value stands for none.
type catalogFailure struct {
	scenario, properties string
	// isOfFile is set if the scenario is the bug's own file.
	isOfFile bool
}

// firstFailure tries the scenario of a row, then the rest of the catalog, and then the bug's file.
func (t catalogTrial) firstFailure(ctx context.Context, r row) (catalogFailure, error) {
	log.Printf("running the catalog with %s", t.bug.name)
	var rest []string
	for _, s := range scenarios.Catalog() {
		if s.Name != r.scenario.Name {
			rest = append(rest, s.Name)
		}
	}
	batches := slices.AppendSeq([][]string{{r.scenario.Name}}, slices.Chunk(rest, catalogBatch))
	for _, batch := range batches {
		results, err := t.simulate(ctx, t.changed, t.seed, batch...)
		if err != nil {
			return catalogFailure{}, err
		}
		for _, broken := range results {
			if failure, err := t.confirm(ctx, broken, broken.Run.Scenario); err != nil || failure.scenario != "" {
				return failure, err
			}
		}
	}
	// A change of the workload moves the seeds with which a file shows a rare harm.
	const fileSeeds = 8
	file := strings.TrimSuffix(string(r.bug.patch), ".patch") + ".yaml"
	for seed := t.seed; seed < t.seed+fileSeeds; seed++ {
		results, err := t.simulate(ctx, t.changed, seed, file)
		if err != nil {
			return catalogFailure{}, err
		}
		if failure, err := t.confirm(ctx, results[0], file); err != nil || failure.scenario != "" {
			failure.isOfFile = true
			return failure, err
		}
	}
	return catalogFailure{}, nil
}

// confirm returns the failure of a run, if it has one that its scenario or file does not have without the bug.
func (t catalogTrial) confirm(ctx context.Context, broken reports.Result, argument string) (catalogFailure, error) {
	if _, fails := refutes(broken, nil); !fails {
		return catalogFailure{}, nil
	}
	controls, err := t.simulate(ctx, t.control, broken.Run.Seed, argument)
	if err != nil {
		return catalogFailure{}, err
	}
	properties, counts := refutes(broken, controls)
	if !counts {
		return catalogFailure{}, t.seeOutput(t.bug, properties)
	}
	return catalogFailure{scenario: broken.Run.Scenario, properties: properties}, nil
}

// simulate runs scenarios on the node of a tree. It keeps only the last runs of each tree.
func (t catalogTrial) simulate(
	ctx context.Context, tree string, seed uint64, names ...string,
) ([]reports.Result, error) {
	out := filepath.Join(t.folder(t.bug), "with")
	if tree == t.control {
		out = filepath.Join(t.folder(t.bug), "without")
	}
	if err := os.RemoveAll(out); err != nil {
		return nil, err
	}
	arguments := append([]string{fmt.Sprint("--seed=", seed)}, names...)
	results, _, err := t.detector.simulate(ctx, t.bug, system{tree: tree}, out, len(names), arguments...)
	return results, err
}
