package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"muster/internal/runner/revision"
	"muster/model/gocommand"
	"muster/model/markdown"
	"muster/model/stats"
)

// wait is something that a user waits for.
type wait struct {
	name, unit string
	// measure returns one sample.
	measure func(context.Context, *copyOfMuster) (float64, error)
	// warmUps is the number of samples that only fill caches. A wait without any takes minutes, and has one round.
	warmUps int
}

var waits = []wait{
	{name: "edit-node-simulate", unit: editUnit, measure: nodeEdit.cost(simulating), warmUps: 1},
	{name: "edit-node-explore", unit: editUnit, measure: nodeEdit.cost(exploring), warmUps: 1},
	{name: "edit-etcd-simulate", unit: editUnit, measure: etcdEdit.cost(simulating), warmUps: 1},
	{name: "edit-etcd-explore", unit: editUnit, measure: etcdEdit.cost(exploring), warmUps: 1},
	{name: "run-node", unit: "CPU s for 12 seeds", measure: plainRuns, warmUps: 2},
	{name: "run-etcd", unit: "CPU s", measure: runOf("etcd"), warmUps: 2},
	{name: "run-consul", unit: "CPU s", measure: runOf("consul"), warmUps: 2},
	{name: "run-nats", unit: "CPU s", measure: runOf("nats"), warmUps: 2},
	{name: "catalog", unit: "CPU s", measure: catalog},
	{name: "first-consul", unit: "CPU s", measure: firstRunOf("consul")},
}

// The commands whose cost is measured.
var (
	simulating = []string{"simulate", "leader-isolated"}
	exploring  = []string{"explore", "--runs", "1"}
)

// waiting measures each wait with HEAD and, in alternating rounds, with the revisions among the arguments. It prints
// the medians and ranges. It has no limits, because the figures depend on the computer.
func (b *bench) waiting(ctx context.Context) error {
	if err := os.RemoveAll(b.out); err != nil {
		return err
	}
	var copies []*copyOfMuster
	columns := []string{"wait", "unit"}
	for i, name := range append([]string{"HEAD"}, b.arguments...) {
		c, err := newCopyOfMuster(ctx, name, filepath.Join(b.out, fmt.Sprint("_", i)))
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		copies, columns = append(copies, c), append(columns, name+":")
	}
	fmt.Print(markdown.Header(columns...))
	for _, w := range waits {
		if !b.only.MatchString(w.name) {
			continue
		}
		samples, err := w.sample(ctx, copies, b.rounds)
		if err != nil {
			return fmt.Errorf("%s: %w", w.name, err)
		}
		cells := []any{w.name, w.unit}
		for _, s := range samples {
			cells = append(cells, fmt.Sprintf("%.2f (%.2f to %.2f)", stats.Median(s), slices.Min(s), slices.Max(s)))
		}
		fmt.Print(markdown.Row(cells...))
	}
	return nil
}

// sample returns the samples of each copy.
func (w wait) sample(ctx context.Context, copies []*copyOfMuster, rounds int) ([][]float64, error) {
	if rounds < 1 || w.warmUps == 0 {
		rounds = 1
	}
	samples := make([][]float64, len(copies))
	for round := -w.warmUps; round < rounds; round++ {
		for i, c := range copies {
			value, err := w.measure(ctx, c)
			if err != nil {
				return nil, err
			}
			if round >= 0 {
				samples[i] = append(samples[i], value)
			}
		}
	}
	return samples, nil
}

// runOf measures a whole command that simulates a released server.
func runOf(registry string) func(context.Context, *copyOfMuster) (float64, error) {
	return func(ctx context.Context, c *copyOfMuster) (float64, error) {
		cpu, err := c.run(ctx, slices.Concat(simulating, []string{"--registry", registry}))
		return cpu.Seconds(), err
	}
}

// plainRuns measures a command that simulates muster's node, with the same scenario file in every revision.
func plainRuns(ctx context.Context, c *copyOfMuster) (float64, error) {
	file, err := filepath.Abs("tools/bench/plain.yaml")
	if err != nil {
		return 0, err
	}
	cpu, err := c.run(ctx, []string{"simulate", file, "--seeds", "12"})
	return cpu.Seconds(), err
}

// catalog measures a command that simulates a revision's catalog, after one that builds the programs.
func catalog(ctx context.Context, c *copyOfMuster) (float64, error) {
	if _, err := c.run(ctx, simulating); err != nil {
		return 0, err
	}
	cpu, err := c.run(ctx, []string{"simulate"})
	return cpu.Seconds(), err
}

// firstRunOf is like runOf, with empty caches. Only the modules have been downloaded, unless this is the first call.
func firstRunOf(registry string) func(context.Context, *copyOfMuster) (float64, error) {
	return func(ctx context.Context, c *copyOfMuster) (float64, error) {
		empty, err := os.MkdirTemp(c.folder, "empty-")
		if err != nil {
			return 0, err
		}
		defer os.RemoveAll(empty)
		cold := *c
		cold.variables = cachesIn(empty, filepath.Join(empty, "go-build"))
		return runOf(registry)(ctx, &cold)
	}
}

// copyOfMuster is a revision of muster that has been built in a folder of its own.
type copyOfMuster struct {
	folder, tree string
	// variables give it its own cache of programs. Two revisions would replace each other's.
	variables []string
}

func newCopyOfMuster(ctx context.Context, name, folder string) (*copyOfMuster, error) {
	found, err := revision.Find(ctx, ".", name)
	if err != nil {
		return nil, err
	}
	c := &copyOfMuster{folder: folder}
	if c.tree, err = found.Copy(ctx, filepath.Join(folder, "tree")); err != nil {
		return nil, err
	}
	goCache, err := gocommand.Output(gocommand.New(ctx, "", nil, "env", "GOCACHE"))
	if err != nil {
		return nil, err
	}
	c.variables = cachesIn(filepath.Join(folder, "cache"), goCache)
	_, err = c.cpuOf(ctx, c.tree, "make", "build/muster")
	return c, err
}

// cachesIn returns the variables that place muster's cache, on Linux, and Go's. They also drop the flags of make.
func cachesIn(musters, goCache string) []string {
	return []string{"XDG_CACHE_HOME=" + musters, "GOCACHE=" + goCache, gocommand.NoFlags, "MAKEFLAGS="}
}

// run runs a command of muster with one job and no earlier results, and returns its CPU time.
func (c *copyOfMuster) run(ctx context.Context, arguments []string) (time.Duration, error) {
	out := filepath.Join(c.folder, "runs")
	if err := os.RemoveAll(out); err != nil {
		return 0, err
	}
	return c.cpuOf(ctx, c.tree, filepath.Join(c.tree, "build", "muster"),
		slices.Concat(arguments, []string{"--jobs", "1", "--out", out})...)
}

// cpuOf runs a program in dir, and returns the CPU time of it and its children.
func (c *copyOfMuster) cpuOf(ctx context.Context, dir, program string, arguments ...string) (time.Duration, error) {
	command := exec.CommandContext(ctx, program, arguments...)
	command.Dir = dir
	command.Env = append(command.Environ(), c.variables...)
	if output, err := command.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("%v: %w\n%s", command, err, output)
	}
	return cpuTime(command.ProcessState), nil
}
