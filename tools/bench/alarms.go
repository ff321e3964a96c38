package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/cmd/muster/compare"
	"muster/internal/runner/runs"
	"muster/model/markdown"
	"muster/model/run"
	"muster/model/stats"
	"muster/reports"
)

// perRow is the number of comparisons in each row of the table.
const perRow = 200

// rowRisk is the probability with which chance may break the limit of one row. One of the 7 rows with a limit then
// breaks it in about 1 of 100 measurements.
const rowRisk = 0.01 / 7

// maxErrors is the number of wrong comparisons that a row may have, if the comparison errs at the rate that it claims.
//
// The comparisons of a row share their runs, but their count is binomial all the same. Each draws its seeds afresh,
// and deals them to the two sides at random. The tests rest on that symmetry alone, so their rate holds for any pool.
var maxErrors = stats.MaxByChance(perRow, regression.FalseAlarm, rowRisk)

// detectionRate is the share of comparisons that are required to confirm a large regression. It is a goal, and the
// lowest rate that has been measured. Unlike the rate of false alarms, it depends on the pool.
const detectionRate = 0.95

// minConfirmed is the number of comparisons of a row that must confirm a large regression: the binomial limit for
// detectionRate.
var minConfirmed = perRow - stats.MaxByChance(perRow, 1-detectionRate, rowRisk)

// outcomes counts the comparisons of a row.
type outcomes map[regression.Outcome]int

// fewAlarms is the limit for equal builds.
func fewAlarms(count outcomes) error {
	if worse := count[regression.Worse]; worse > maxErrors {
		return fmt.Errorf("%d are worse, but chance explains at most %d", worse, maxErrors)
	}
	return nil
}

// fewMisses is the limit for a large regression, which must not pass, and may only rarely stay undecided.
func fewMisses(count outcomes) error {
	if missed := count[regression.NoWorse]; missed > maxErrors {
		return fmt.Errorf("%d are no worse, but at most %d may be", missed, maxErrors)
	}
	if worse := count[regression.Worse]; worse < minConfirmed {
		return fmt.Errorf("%d are worse, but at least %d must be", worse, minConfirmed)
	}
	return nil
}

// seedCounts are numbers of seeds for the base and for the changed build.
var seedCounts = [][2]int{{1, 1}, {3, 3}, {5, 5}, {6, 6}, {8, 8}, {12, 12}, {12, 4}, {4, 12}, {20, 3}, {20, 6}}

// pool holds the real runs of one build: each of some scenarios with each of some seeds.
type pool struct {
	scenarios []string
	seeds     []uint64
	results   map[poolKey]reports.Result
}

type poolKey struct {
	scenario string
	seed     uint64
}

// alarms draws comparisons from pools of real runs, and counts their outcomes. It fails if a build is too often worse
// than itself, or a regression is too often missed.
func (b *bench) alarms(ctx context.Context) error {
	const seeds = 26 // the largest of seedCounts
	sound, err := b.fill("sound", seeds, "", "calm", "clock-skew", "crash-restart", "far-leader", "flapping-leader",
		"leader-isolated", "leader-killed", "node-paused", "power-cut", "split")
	if err != nil {
		return err
	}
	broken, err := b.fill("broken", 3, "consensus/ackBeforeCommit", "far-leader")
	if err != nil {
		return err
	}
	flaky := sound.with(broken)
	slow, err := b.fill("slow", 12, "consensus/patientElections", "leader-killed", "split")
	if err != nil {
		return err
	}
	const finished, shared, sequential = "finished runs, other seeds", "finished runs, shared seeds", "sequential"
	fmt.Print(markdown.Header("base and change", "comparison", "worse:", "undecided:", "no worse:"))
	var failed []error
	for i, row := range []struct {
		builds, comparison string
		base, changed      *pool
		counts             [][2]int
		draw               func(drawing, context.Context) (regression.Outcome, error)
		// limit is nil for a row that is only measured.
		limit func(outcomes) error
	}{
		{"the node, twice", finished, sound, sound, seedCounts, drawing.otherSeeds, fewAlarms},
		{"the node, twice", shared, sound, sound, seedCounts, drawing.sharedSeeds, fewAlarms},
		{"the node, twice", sequential, sound, sound, [][2]int{{13, 13}}, drawing.sequential, fewAlarms},
		{"a flaky node, twice", finished, flaky, flaky, seedCounts, drawing.otherSeeds, fewAlarms},
		// A failure with a seed that the base passes is worse without a test, so nothing limits this row.
		{"a flaky node, twice", shared, flaky, flaky, seedCounts, drawing.sharedSeeds, nil},
		{"a flaky node, twice", sequential, flaky, flaky, [][2]int{{13, 13}}, drawing.sequential, fewAlarms},
		{"slower elections", finished, sound, slow, [][2]int{{8, 8}}, drawing.otherSeeds, fewMisses},
		{"slower elections", sequential, sound, slow, [][2]int{{12, 12}}, drawing.sequential, fewMisses},
	} {
		name := row.builds + ": " + row.comparison
		if !b.only.MatchString(name) {
			continue
		}
		random, count := rand.New(rand.NewPCG(b.seed, uint64(i))), outcomes{}
		for n := range perRow {
			d := newDrawing(random, row.base, row.changed, row.counts[n%len(row.counts)], b.out)
			outcome, err := row.draw(d, ctx)
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			count[outcome]++
		}
		worse, undecided := count[regression.Worse], count[regression.Undecided]
		fmt.Print(markdown.Row(row.builds, row.comparison, worse, undecided, count[regression.NoWorse]))
		if row.limit == nil {
			continue
		}
		if err := row.limit(count); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", name, err))
		}
	}
	return errors.Join(failed...)
}

// fill returns a pool of the node with a defect, or with none if that is empty. muster reuses the runs that it has
// already made in the pool's folder.
func (b *bench) fill(name string, seeds uint64, defect string, scenarios ...string) (*pool, error) {
	out := filepath.Join(b.out, name)
	command := slices.Concat([]string{b.muster, "simulate"}, scenarios, b.arguments, []string{
		"--failover-probe", "--trace", "none", "--seed", fmt.Sprint(b.seed), "--seeds", fmt.Sprint(seeds), "--out", out,
	})
	if defect != "" {
		command = append(command, "--defect", defect)
	}
	_, err := outputOf(".", command...)
	if failed, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || failed.ExitCode() != exit.Unexpected) {
		return nil, err
	}
	folders, err := runs.Find([]string{out})
	if err != nil {
		return nil, err
	}
	results, err := reports.ReadResults(folders)
	p := &pool{scenarios: scenarios, results: map[poolKey]reports.Result{}}
	for _, r := range results {
		p.results[poolKey{r.Run.Scenario, r.Run.Seed}] = r
	}
	for i := range seeds {
		p.seeds = append(p.seeds, b.seed+i)
	}
	return p, err
}

// with returns the pool of a build that behaves like another one in the few runs that the other's pool has.
func (p *pool) with(other *pool) *pool {
	mixed := &pool{scenarios: p.scenarios, seeds: p.seeds, results: maps.Clone(p.results)}
	for _, scenario := range other.scenarios {
		for _, seed := range other.seeds {
			key := poolKey{scenario, seed}
			r := other.results[key]
			r.Run = p.results[key].Run // which names no defect
			mixed.results[key] = r
		}
	}
	return mixed
}

// drawing is one comparison: some scenarios, and different seeds for each build.
type drawing struct {
	random                  *rand.Rand
	base, changed           *pool
	scenarios               []string
	baseSeeds, changedSeeds []uint64
	// folder is for the baseline files.
	folder string
}

func newDrawing(random *rand.Rand, base, changed *pool, counts [2]int, folder string) drawing {
	d := drawing{random: random, base: base, changed: changed, folder: folder}
	d.scenarios = shuffled(random, changed.scenarios)[:1+random.IntN(len(changed.scenarios))]
	d.changedSeeds = shuffled(random, changed.seeds)[:counts[1]]
	d.baseSeeds = slices.DeleteFunc(shuffled(random, base.seeds), func(seed uint64) bool {
		return slices.Contains(d.changedSeeds, seed)
	})[:counts[0]]
	return d
}

func shuffled[T any](random *rand.Rand, values []T) []T {
	values = slices.Clone(values)
	random.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	return values
}

// take returns the runs of the drawn scenarios with some seeds.
func (d drawing) take(from *pool, seeds []uint64) (results []reports.Result) {
	for _, scenario := range d.scenarios {
		for _, seed := range seeds {
			results = append(results, from.results[poolKey{scenario, seed}])
		}
	}
	return results
}

// otherSeeds compares finished runs that have no seed in common.
func (d drawing) otherSeeds(ctx context.Context) (regression.Outcome, error) {
	return d.finished(ctx, d.take(d.base, d.baseSeeds), d.take(d.changed, d.changedSeeds))
}

// sharedSeeds imitates a harmless change. The changed build gets the base's seeds, as far as they go. A drawn share of
// its runs are those of the base, and the others are as different as with another seed.
func (d drawing) sharedSeeds(ctx context.Context) (regression.Outcome, error) {
	changed, identical := d.take(d.changed, d.changedSeeds), d.random.Float64()
	for i, r := range changed {
		if at := slices.Index(d.changedSeeds, r.Run.Seed); at < len(d.baseSeeds) {
			changed[i].Run.Seed = d.baseSeeds[at]
			if d.random.Float64() < identical {
				changed[i] = d.base.results[poolKey{r.Run.Scenario, d.baseSeeds[at]}]
			}
		}
	}
	return d.finished(ctx, d.take(d.base, d.baseSeeds), changed)
}

// finished runs muster compare. In a quarter of the comparisons of a build with itself, some runs are missing.
func (d drawing) finished(ctx context.Context, base, changed []reports.Result) (regression.Outcome, error) {
	ragged := d.base == d.changed && d.random.IntN(4) == 0
	var paths []string
	for i, results := range [][]reports.Result{base, changed} {
		if ragged {
			results = shuffled(d.random, results)[len(results)/10:]
		}
		text, err := json.Marshal(reports.NewSet(results))
		name := fmt.Sprintf("side%d.json", i+1)
		if err := errors.Join(err, run.Folder(d.folder).WriteFile(name, text)); err != nil {
			return "", err
		}
		paths = append(paths, filepath.Join(d.folder, name))
	}
	err := compare.Comparison{Base: paths[0], Changed: paths[1], Stdout: io.Discard, Stderr: os.Stderr}.Run(ctx)
	if err == nil {
		return regression.NoWorse, nil
	}
	switch failed, ok := errors.AsType[*exit.Error](err); {
	case ok && failed.Code == exit.Unexpected:
		return regression.Worse, nil
	case ok:
		return regression.Undecided, nil
	}
	return "", err
}

// sequential pairs the seeds of both builds, and feeds the pairs to the test of --against. All scenarios go through
// them in the same order. Each gets up to four, and more while it is suspect.
func (d drawing) sequential(context.Context) (regression.Outcome, error) {
	var test regression.Sequential
	used := map[string]int{}
	add := func(scenario string) {
		at := used[scenario]
		sample := func(r reports.Result) regression.Sample {
			r.Run.Seed = uint64(at)
			return regression.NewSample(r.Run, r.Verdicts, r.Figures)
		}
		used[scenario]++
		test.Add(scenario, sample(d.base.results[poolKey{scenario, d.baseSeeds[at]}]),
			sample(d.changed.results[poolKey{scenario, d.changedSeeds[at]}]))
	}
	for range 1 + d.random.IntN(4) {
		for _, scenario := range d.scenarios {
			add(scenario)
		}
	}
	for test.Outcome() != regression.Worse {
		wanted := slices.DeleteFunc(test.Wanted(), func(name string) bool { return used[name] == len(d.baseSeeds) })
		if len(wanted) == 0 {
			break
		}
		add(wanted[0])
	}
	return test.Outcome(), nil
}
