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
)

// catalogBatch is how many scenarios run before the measurement looks for a failure.
const catalogBatch = 16

// catalog counts the patches that fail any entry of the catalog, by the rule of refutes. One that fails none counts as
// missed only if the file NAME.yaml beside it shows its harm.
func (d *detector) catalog(ctx context.Context, changes []change) error {
	fmt.Print(markdown.Header("bug", "fails", "unexpected verdicts"))
	var caught, harmful int
	for _, c := range changes {
		var failure catalogFailure
		err := c.while(func() (err error) {
			failure, err = catalogTrial{d, c}.firstFailure(ctx)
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
		}
		fmt.Print(markdown.Row("`"+c.patch.Name()+"`", fails, failure.properties))
	}
	fmt.Printf("\nOf %d bugs with a shown harm, %d fail the catalog with seed %d.\n", harmful, caught, d.seed)
	return nil
}

// catalogTrial runs the catalog with one bug.
type catalogTrial struct {
	*detector
	bug change
}

// catalogFailure is a run that a bug makes fail. The zero value stands for none.
type catalogFailure struct {
	scenario, properties string
	// isOfFile is set if the scenario is the bug's own file.
	isOfFile bool
}

// firstFailure tries the scenarios, then the families, which cost more, and then the bug's file.
func (t catalogTrial) firstFailure(ctx context.Context) (catalogFailure, error) {
	log.Printf("running the catalog with %s", t.bug.name)
	var names []string
	for _, s := range scenarios.Catalog() {
		names = append(names, s.Name)
	}
	batches := slices.Collect(slices.Chunk(names, catalogBatch))
	for _, family := range scenarios.Families() {
		batches = append(batches, []string{family.Name})
	}
	for _, batch := range batches {
		results, err := t.withBug(ctx, t.seed, batch...)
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
	file := strings.TrimSuffix(string(t.bug.patch), ".patch") + ".yaml"
	for seed := t.seed; seed < t.seed+fileSeeds; seed++ {
		results, err := t.withBug(ctx, seed, file)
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

// withBug runs scenarios with the bug. It keeps only the last runs.
func (t catalogTrial) withBug(ctx context.Context, seed uint64, names ...string) ([]reports.Result, error) {
	out := filepath.Join(t.folder(t.bug), "with")
	if err := os.RemoveAll(out); err != nil {
		return nil, err
	}
	arguments := append([]string{fmt.Sprint("--seed=", seed)}, names...)
	results, _, err := t.simulate(ctx, t.bug, t.bug.changed, out, len(names), arguments...)
	return results, err
}

// confirm returns the failure of a run, if it has one that its scenario or file does not have without the bug.
func (t catalogTrial) confirm(ctx context.Context, broken reports.Result, argument string) (catalogFailure, error) {
	if _, fails := refutes(broken, nil); !fails {
		return catalogFailure{}, nil
	}
	// All bugs share this folder, so muster makes the run only once.
	out := filepath.Join(t.out, "_without", filepath.Base(string(broken.Folder)))
	controls, _, err := t.simulate(ctx, t.bug, t.bug.control, out, 1, fmt.Sprint("--seed=", broken.Run.Seed), argument)
	if err != nil {
		return catalogFailure{}, err
	}
	properties, counts := refutes(broken, controls)
	if !counts {
		return catalogFailure{}, t.seeOutput(t.bug, properties)
	}
	return catalogFailure{scenario: broken.Run.Scenario, properties: properties}, nil
}
