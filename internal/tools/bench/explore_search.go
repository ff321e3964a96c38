package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"muster/internal/harness/runs"
	"muster/internal/host/self"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/simulated"
)

// subject is a node with a bug. The bug is in its programs, or is a defect of its space.
type subject struct {
	name string
	// control holds the programs without the bug.
	programs, control *simulated.Programs
	space             explore.Space
}

// build returns the programs of a tree, with the probes that muster explore gives them.
func build(ctx context.Context, tree string) (*simulated.Programs, error) {
	programs, err := simulated.BuildPrograms(ctx, tree)
	if err != nil {
		return nil, err
	}
	return programs.Probed(ctx)
}

// withDefects returns a subject for each built-in defect, with the node of the work tree.
func withDefects(ctx context.Context, names []string) (subjects []subject, _ error) {
	for _, name := range names {
		if _, err := scenarios.FindDefect(name); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	programs, err := build(ctx, root)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		subjects = append(subjects, subject{name, programs, programs, explore.Space{Defects: []string{name}}})
	}
	return subjects, nil
}

// result is the outcome of one search.
type result struct {
	name string
	seed uint64
	runs int
	cpu  time.Duration
	// failure names what failed; empty if nothing did.
	failure string
}

// search searches until the first failure that needs the bug. It leaves its corpus in the output folder.
func (b *bench) search(ctx context.Context, s subject, seed uint64, unguided bool) (result, error) {
	r, folder := result{name: s.name, seed: seed}, filepath.Join(b.out, runs.Name(s.name))
	if err := os.RemoveAll(folder); err != nil {
		return r, err
	}
	search, err := explore.Open(folder, s.programs, explore.Options{Space: s.space, Seed: seed, Unguided: unguided})
	if err != nil {
		return r, err
	}
	defer search.Close()
	for rejected := 0; r.failure == ""; rejected++ {
		began := self.CPUTime() - r.cpu
		err = search.Run(ctx, func(p explore.Progress) bool {
			r.runs, r.cpu = p.Runs, self.CPUTime()-began
			return len(p.Findings) <= rejected && r.cpu < b.limit
		})
		found := search.Progress().Findings
		if err != nil || len(found) <= rejected || r.cpu > b.limit {
			break
		}
		if r.failure, err = b.attribute(ctx, s, found[rejected].Entry); err != nil {
			break
		}
	}
	fmt.Fprintf(os.Stderr, "%s, seed %d, guided %t: %s after %d runs, %.1f s\n",
		s.name, seed, !unguided, cmp.Or(r.failure, "nothing"), r.runs, r.cpu.Seconds())
	return r, err
}

// controlSeeds is the number of seeds with which a failing case must pass without the bug. One is too few, because a
// bug also changes the schedule of a run.
const controlSeeds = 3

// attribute names what failed in a run, or returns "" if the case also fails without the bug.
func (b *bench) attribute(ctx context.Context, s subject, failed explore.Entry) (string, error) {
	control, err := explore.Open(filepath.Join(b.out, "control"), s.control, explore.Options{})
	if err != nil {
		return "", err
	}
	defer control.Close()
	healthy := failed.Case
	healthy.Scenario.Cluster.Failpoints = nil
	for range controlSeeds {
		entry, err := control.Try(ctx, healthy)
		if err != nil {
			return "", err
		}
		if entry.Failure != nil {
			fmt.Fprintf(os.Stderr, "not counted, since it fails without the bug with seed %d: %s\n%s",
				healthy.Seed, entry.Failure.Reason, healthy.Scenario.Text())
			return "", nil
		}
		healthy.Seed++
	}
	return cmp.Or(string(failed.Failure.Property), "the clients exit"), nil
}
