package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/cmd/muster/explore/discovery"
	"muster/internal/runner/findings"
	"muster/internal/runner/runs"
	"muster/model/markdown"
	"muster/model/run"
	"muster/model/stats"
	"muster/reports"
)

// knownBug is a bug of a released server or client.
type knownBug struct {
	name  string
	shows func(verdict.Verdict) bool
	// controls hold the arguments of muster with which no seed may fail. The number of seeds follows each.
	controls [][]string
}

func knownBugs() (all []knownBug) {
	const fixed = "@" + findings.FixedRelease
	for _, f := range findings.All() {
		bug := knownBug{name: f.Name, shows: f.Shows}
		if f.HasFix() {
			bug.controls = append(bug.controls, []string{"simulate", "--registry", f.Name + fixed, "--seeds"})
		}
		if slices.Contains(f.Scenario.Plan.Kinds(), run.KindPreempt) {
			unpreempted := []string{"simulate", "--registry", f.Name, "--preempt=false", "--seeds"}
			bug.controls = append(bug.controls, unpreempted)
		}
		all = append(all, bug)
	}
	for _, b := range discovery.All() {
		control := []string{"explore", "--registry", b.Name + fixed, "--for", "24h", "--runs"} // every seed must run
		all = append(all, knownBug{b.Name, b.Shows, [][]string{control}})
	}
	return all
}

// findings searches for each known bug several times, and then runs all those seeds in its controls.
func (b *bench) findings(ctx context.Context) (problems error) {
	fmt.Print(markdown.Header("bug", "searches:", "median seeds:", "CPU s of the failing run:", "controls"))
	for _, bug := range knownBugs() {
		if !b.only.MatchString(bug.name) {
			continue
		}
		if err := b.measureBug(ctx, bug); err != nil {
			problems = errors.Join(problems, fmt.Errorf("%s: %w", bug.name, err))
		}
	}
	return problems
}

// measureBug prints the row of a bug. Each search continues with the next unused seed.
func (b *bench) measureBug(ctx context.Context, bug knownBug) error {
	var lengths []uint64
	var costs []float64
	showsBug := func(r reports.Result) bool { return slices.ContainsFunc(r.Verdicts, bug.shows) }
	next := b.seed
	for range b.rounds {
		results, err := b.runsOf(ctx, bug, next, "explore", "--registry", bug.name, "--for", b.limit.String())
		at := slices.IndexFunc(results, showsBug)
		if at < 0 {
			return errors.Join(fmt.Errorf("not found from seed %d on", next), err)
		}
		found := results[at].Run
		lengths = append(lengths, found.Seed+1-next)
		costs = append(costs, found.Cost.CPU.Seconds())
		next = found.Seed + 1
	}
	seeds := int(next - b.seed)
	var failed, inconclusive int
	for _, control := range bug.controls {
		results, err := b.runsOf(ctx, bug, b.seed, append(control, fmt.Sprint(seeds))...)
		if err != nil {
			return err
		}
		for _, r := range results {
			if slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return v.Outcome == verdict.Violated }) {
				failed++
			} else if exit.ForRun(r.Run, r.Judged, r.Verdicts) != exit.OK {
				inconclusive++
			}
		}
	}
	tried := seeds * len(bug.controls)
	controls := fmt.Sprintf("of %d runs, %d failed and %d decided nothing", tried, failed, inconclusive)
	fmt.Print(markdown.Row("`"+bug.name+"`", b.rounds, stats.UpperMedian(lengths),
		fmt.Sprintf("%.1f", stats.UpperMedian(costs)), controls))
	if failed > 0 || 2*inconclusive > tried {
		return errors.New("in its controls, " + controls)
	}
	return nil
}

// runsOf runs muster from a seed on, in an empty folder, and returns the runs that it leaves.
func (b *bench) runsOf(ctx context.Context, bug knownBug, seed uint64, arguments ...string) ([]reports.Result, error) {
	out := filepath.Join(b.out, runs.Word(bug.name), runs.Word(fmt.Sprint(seed, arguments)))
	if err := os.RemoveAll(out); err != nil {
		return nil, err
	}
	command := exec.CommandContext(ctx, b.muster, append(arguments, "--seed", fmt.Sprint(seed), "--out", out)...)
	output, err := command.CombinedOutput()
	folders, _ := run.Find(out) // a search without a failure leaves none
	if err != nil && len(folders) == 0 {
		return nil, fmt.Errorf("%v: %w\n%s", command, err, output)
	}
	return reports.ReadResults(folders)
}
