// Command benchexplain counts how often muster explain ranks the function with a bug among its first five.
//
//	benchexplain [-budget 2m] [-only NAME] MUSTER FOLDER
//
// It keeps each bug's run and explanation in FOLDER, and resumes from there. Run it in the root of the repository.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/internal/base/explanation"
	"muster/internal/harness/runner"
	"muster/internal/harness/runs"
	"muster/internal/harness/system"
	"muster/internal/tools/patches"
	"muster/model/run"
	"muster/scenarios"
)

var (
	budget = flag.Duration("budget", 2*time.Minute, "the CPU `time` for each explanation")
	only   = flag.String("only", "", "measure only the bugs whose names contain this `text`")
)

func main() {
	log.SetFlags(0)
	if flag.Parse(); flag.NArg() != 2 {
		log.Fatal("usage: benchexplain [flags] MUSTER FOLDER")
	}
	fmt.Print("| bug | rank | first suspect | evidence | runs | CPU s |\n|---|--:|---|---|--:|--:|\n")
	var defects, known explanation.Share
	for _, b := range bugs {
		if !strings.Contains(b.name, *only) {
			continue
		}
		e, err := b.explain(context.Background(), flag.Arg(0), flag.Arg(1))
		if err != nil {
			log.Fatalf("%s: %v", b.name, err)
		}
		rank := b.rank(e.Lines)
		if hit := rank > 0 && rank <= explanation.Top; b.scenario == "" {
			known.Add(hit)
		} else {
			defects.Add(hit)
		}
		fmt.Print(row(b.name, rank, e))
	}
	if defects.Of+known.Of == 0 {
		log.Fatalf("no bug's name contains %q", *only)
	}
	fmt.Printf("\nAmong the first five: %v deliberate and %v known bugs, or %.0f %%. The budget was %v.\n",
		defects, known, 100*float64(defects.Count+known.Count)/float64(defects.Of+known.Of), *budget)
}

func row(name string, rank int, e explanation.Explanation) string {
	place, first := "–", ""
	if rank > 0 {
		place = fmt.Sprint(rank)
	}
	if len(e.Lines) > 0 {
		first = "`" + functionOf(e.Lines[0]) + "`"
	}
	return fmt.Sprintf("| `%s` | %s | %s | %s | %d | %.0f |\n",
		name, place, first, e.Grade(), e.Runs.Of, e.CPU.Seconds())
}

// rank returns the position of the first of the bug's functions, from 1, or else 0.
func (b bug) rank(lines []explanation.Suspect) int {
	return 1 + slices.IndexFunc(lines, func(s explanation.Suspect) bool {
		return slices.Contains(strings.Fields(b.functions), functionOf(s))
	})
}

func functionOf(s explanation.Suspect) string {
	folder, _, _ := strings.Cut(path.Base(path.Dir(s.File)), "@")
	return folder + "." + s.Function
}

// explain returns the explanation of the bug's first failing seed.
func (b bug) explain(ctx context.Context, muster, out string) (e explanation.Explanation, _ error) {
	folder := run.Folder(filepath.Join(out, budget.String(), runs.Word(b.name)))
	if folder.ReadJSON(explanation.File, &e) == nil {
		return e, nil
	}
	var spec system.Spec
	measure := func() error {
		if err := b.provoke(ctx, spec, folder); err != nil {
			return err
		}
		command := exec.CommandContext(ctx, muster, "explain", string(folder), "--budget", budget.String())
		if output, err := command.CombinedOutput(); err != nil {
			return fmt.Errorf("%w\n%s", err, output)
		}
		return folder.ReadJSON(explanation.File, &e)
	}
	if !b.isPatch() {
		err := measure()
		return e, err
	}
	patch, err := filepath.Abs(filepath.Join(patches.Folder, "regressions", b.name))
	if err != nil {
		return e, err
	}
	tree, err := patches.Copy(ctx, filepath.Join(out, "tree"))
	if err != nil {
		return e, err
	}
	if spec.Node, err = filepath.Abs(filepath.Join(tree, "cmd", "registry")); err == nil {
		err = patches.Patch(patch).While(tree, measure)
	}
	return e, err
}

// provoke leaves the run of the first seed that shows the bug in a folder.
func (b bug) provoke(ctx context.Context, spec system.Spec, folder run.Folder) error {
	const maxSeeds = 60
	if b.scenario == "" {
		spec.Finding = b.name
	}
	spec, err := spec.Resolve()
	if err != nil {
		return err
	}
	on, err := system.Open(ctx, spec, os.Stderr)
	if err != nil {
		return err
	}
	for seed := uint64(1); seed <= maxSeeds; seed++ {
		job := scenarios.Job{Seed: seed, Folder: folder}
		shows := func(v checker.Verdict) bool { return v.Outcome == checker.Violated && !v.AsExpected() }
		if finding, build, ok := spec.Bug(); ok {
			job.Scenario, shows = finding.On(build, seed), finding.Shows
		} else if job.Scenario, err = b.defective(); err != nil {
			return err
		}
		result := runner.Runner{System: on}.One(ctx, job)
		if result.Err != nil || slices.ContainsFunc(result.Verdicts, shows) {
			return result.Err
		}
	}
	return errors.New("no seed shows it")
}

// defective returns the scenario of a defect or a patch.
func (b bug) defective() (scenarios.Scenario, error) {
	all, err := scenarios.ReadFile(filepath.Join("internal", "tools", "benchexplain", "testdata", b.scenario+".json"))
	if err != nil {
		return scenarios.Scenario{}, err
	}
	s := all[0]
	if !b.isPatch() {
		s.Cluster = s.Cluster.With(b.name)
	}
	return s, nil
}

func (b bug) isPatch() bool { return path.Ext(b.name) == ".patch" }
