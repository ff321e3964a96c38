package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"muster/internal/base/markdown"
	"muster/scenarios"
	"muster/scenarios/explore"
)

// interruptible returns a measurement that prints the table of some searches. After an interrupt, the table has what
// was measured until then.
func interruptible(measure func(*bench, context.Context, []string) (string, error)) measurement {
	return func(b *bench, ctx context.Context) error {
		if b.searches < 1 || b.limit <= 0 {
			return errors.New("-searches and -limit must be positive")
		}
		ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
		defer stop()
		table, err := measure(b, ctx, b.arguments)
		fmt.Print(table)
		return err
	}
}

// bugs searches once for each patch in a folder. The node is that of HEAD.
func (b *bench) bugs(ctx context.Context, folders []string) (string, error) {
	if len(folders) != 1 {
		return "", errors.New("bugs needs one folder with patches")
	}
	all, err := patchesIn(folders[0])
	if err != nil {
		return "", err
	}
	tree, err := copyHead(ctx, filepath.Join(b.out, "tree"))
	if err != nil {
		return "", err
	}
	control, err := build(ctx, tree)
	if err != nil {
		return "", err
	}
	var results []result
	for i, patch := range all {
		if err := patch.While(tree, func() error {
			patched, err := build(ctx, tree)
			if err != nil {
				return err
			}
			r, err := b.search(ctx, subject{patch.Name(), patched, control, explore.Space{}}, b.seed+uint64(i), false)
			if err == nil {
				results = append(results, r)
			}
			return err
		}); err != nil {
			return b.table("bug", results), err
		}
	}
	return b.table("bug", results), nil
}

// defects searches once for each defect that can violate a property.
func (b *bench) defects(ctx context.Context, names []string) (string, error) {
	if len(names) == 0 {
		for _, d := range scenarios.Defects() {
			if d.Violates() {
				names = append(names, d.Name)
			}
		}
	}
	subjects, err := withDefects(ctx, names)
	var results []result
	for i := 0; err == nil && i < len(subjects); i++ {
		var r result
		if r, err = b.search(ctx, subjects[i], b.seed+uint64(i), false); err == nil {
			results = append(results, r)
		}
	}
	return b.table("defect", results), err
}

// table has a row for each search.
func (b *bench) table(heading string, results []result) string {
	table, found := markdown.Header(heading, "seed:", "first failure", "runs:", "CPU s:"), 0
	for _, r := range results {
		if r.failure == "" {
			r.failure = "*not found*"
		} else {
			found++
		}
		table += markdown.Row("`"+r.name+"`", r.seed, r.failure, r.runs, wholeSeconds(r.cpu))
	}
	return table + fmt.Sprintf("\nFound: %d of %d. A search gave up after %v of CPU time.\n",
		found, len(results), b.limit)
}
