// Command benchexplain counts how often muster explain ranks the function with a bug among its first five.
//
//	benchexplain [-budget 2m] [-only NAME] [-page docs/explain.md] MUSTER FOLDER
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
	"muster/internal/engine/explanation"
	"muster/internal/engine/runner"
	"muster/internal/engine/runs"
	"muster/internal/engine/system"
	"muster/internal/host/page"
	"muster/model/run"
	"muster/scenarios"
)

var (
	budget = flag.Duration("budget", 2*time.Minute, "the CPU `time` for each explanation")
	only   = flag.String("only", "", "measure only the bugs whose names contain this `text`, and leave the page alone")
	file   = flag.String("page", "", "the Markdown `file` for the table")
)

func main() {
	log.SetFlags(0)
	if flag.Parse(); flag.NArg() != 2 {
		log.Fatal("usage: benchexplain [flags] MUSTER FOLDER")
	}
	table := "| bug | rank | first suspect | says weak | runs | CPU s |\n|---|--:|---|---|--:|--:|\n"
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
		table += row(b.name, rank, e)
		fmt.Print(row(b.name, rank, e))
	}
	if defects.Of+known.Of == 0 {
		log.Fatalf("no bug's name contains %q", *only)
	}
	total := fmt.Sprintf("\nAmong the first five: %v defects and %v known bugs, or %.0f %%. The budget was %v.\n",
		defects, known, 100*float64(defects.Count+known.Count)/float64(defects.Of+known.Of), *budget)
	if fmt.Print(total); *file != "" && *only == "" {
		if err := page.Replace(*file, "explain", table+total); err != nil {
			log.Fatal(err)
		}
	}
}

func row(name string, rank int, e explanation.Explanation) string {
	place, first, weak := "–", "", "no"
	if rank > 0 {
		place = fmt.Sprint(rank)
	}
	if len(e.Lines) > 0 {
		first = "`" + functionOf(e.Lines[0]) + "`"
	}
	if len(e.Doubts) > 0 {
		weak = "yes"
	}
	return fmt.Sprintf("| `%s` | %s | %s | %s | %d | %.0f |\n", name, place, first, weak, e.Runs.Of, e.CPU.Seconds())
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
	if err := b.provoke(ctx, folder); err != nil {
		return e, err
	}
	output, err := exec.CommandContext(ctx, muster, "explain", string(folder), "--budget", budget.String()).
		CombinedOutput()
	if err != nil {
		return e, fmt.Errorf("%w\n%s", err, output)
	}
	err = folder.ReadJSON(explanation.File, &e)
	return e, err
}

// provoke leaves the run of the first seed that shows the bug in a folder.
func (b bug) provoke(ctx context.Context, folder run.Folder) error {
	const mostSeeds = 60
	var spec system.Spec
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
	for seed := uint64(1); seed <= mostSeeds; seed++ {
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

// defective returns a defect's scenario.
func (b bug) defective() (scenarios.Scenario, error) {
	for _, name := range []string{"defects.json", "races.json"} {
		all, err := scenarios.ReadFile(filepath.Join("scenarios", "testdata", name))
		if err != nil {
			return scenarios.Scenario{}, err
		}
		if i := slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == b.scenario }); i >= 0 {
			return all[i], nil
		}
	}
	s, err := scenarios.Find(b.scenario)
	if err != nil {
		return s, err
	}
	s.Cluster = s.Cluster.With(b.name)
	return s.As(s.Profiles[0])
}
