package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
	"muster/tools/soak/generate"
)

// generated runs the generated scenarios.
func (s soak) generated(ctx context.Context, node *open.System) (*tally, error) {
	t := newTally(s.log)
	return t, each(ctx, s.jobs, s.scenarios, func(ctx context.Context, i int) error {
		folder := filepath.Join(s.out, "gen", generate.Name(s.seed, s.first+i))
		file := folder + ".yaml"
		if err := cmp.Or(os.RemoveAll(folder), os.MkdirAll(filepath.Dir(folder), 0o755)); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(generate.File(s.seed, s.first+i)), 0o644); err != nil {
			return err
		}
		result, err := simulate(ctx, node, file, run.Folder(folder))
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if t.add(folder, result) == passed && !s.keep {
			return errors.Join(os.RemoveAll(folder), os.Remove(file))
		}
		return nil
	})
}

// simulate runs a scenario file as muster simulate does, but writes no trace and no report.
func simulate(ctx context.Context, node *open.System, file string, folder run.Folder) (runner.Result, error) {
	read, err := scenarios.ReadFile(file)
	if err != nil {
		return runner.Result{}, err
	}
	scenario, _, err := fit.Adapt(node.Description, read[0])
	if err != nil {
		return runner.Result{}, err
	}
	scenario.Known = node.Spec.Known
	r := runner.Runner{System: node, Options: simulated.Options{Trace: trace.None}}
	result := r.One(ctx, scenarios.Job{Scenario: scenario, Seed: *scenario.Seed, Folder: folder})
	return result, cmp.Or(ctx.Err(), runner.DiskFull(result.Err))
}

// each calls do with 0 to count-1, up to jobs at a time. It stops at the first error, and returns it.
func each(ctx context.Context, jobs, count int, do func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(jobs)
	for i := range count {
		group.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return do(ctx, i)
		})
	}
	return group.Wait()
}
