package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/runs"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/explanation"
	"muster/model/markdown"
	"muster/model/run"
	"muster/scenarios"
	"muster/tools/patches"
)

// explain ranks each bug. It keeps the bug's run and explanation, and resumes from there.
func (b *bench) explain(ctx context.Context) error {
	fmt.Print(markdown.Header("bug", "rank:", "first suspect", "evidence", "runs:", "CPU s:"))
	var defects, known explanation.Share
	for _, bug := range bugs {
		if !b.only.MatchString(bug.name) {
			continue
		}
		e, err := b.explanationOf(ctx, bug)
		if err != nil {
			return fmt.Errorf("%s: %w", bug.name, err)
		}
		rank, place, first := bug.rank(e.Lines), "–", ""
		hit := rank > 0 && rank <= explanation.Top
		if bug.scenario == "" {
			known.Add(hit)
		} else {
			defects.Add(hit)
		}
		if rank > 0 {
			place = fmt.Sprint(rank)
		}
		if len(e.Lines) > 0 {
			first = "`" + functionOf(e.Lines[0]) + "`"
		}
		fmt.Print(markdown.Row("`"+bug.name+"`", place, first, e.Grade(), e.Runs.Of, wholeSeconds(e.CPU)))
	}
	if defects.Of+known.Of == 0 {
		return fmt.Errorf("no bug's name matches %q", b.only)
	}
	fmt.Printf("\nAmong the first five: %v deliberate and %v known bugs, or %.0f %%. The budget was %v.\n",
		defects, known, 100*float64(defects.Count+known.Count)/float64(defects.Of+known.Of), b.limit)
	return nil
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

// explanationOf returns the explanation of a bug's first failing seed.
func (b *bench) explanationOf(ctx context.Context, bug bug) (e explanation.Explanation, _ error) {
	folder := run.Folder(filepath.Join(b.out, b.limit.String(), runs.Word(bug.name)))
	if folder.ReadJSON(explanation.File, &e) == nil {
		return e, nil
	}
	var spec source.Spec
	measure := func() error {
		if err := bug.provoke(ctx, spec, folder); err != nil {
			return err
		}
		_, err := outputOf("", b.muster, "explain", string(folder), "--guess", "--budget", b.limit.String())
		if err != nil {
			return err
		}
		return folder.ReadJSON(explanation.File, &e)
	}
	if !bug.isPatch() {
		err := measure()
		return e, err
	}
	patch, err := filepath.Abs(filepath.Join(patches.Folder, "regressions", bug.name))
	if err != nil {
		return e, err
	}
	tree, err := patches.CopyHead(ctx, filepath.Join(b.out, "tree"))
	if err != nil {
		return e, err
	}
	if spec.Node, err = filepath.Abs(filepath.Join(tree, "cmd", "registry")); err == nil {
		err = patches.File(patch).While(tree, measure)
	}
	return e, err
}

// provoke leaves the run of the first seed that shows the bug in a folder.
func (b bug) provoke(ctx context.Context, spec source.Spec, folder run.Folder) error {
	const maxSeeds = 60
	if b.scenario == "" {
		spec.Finding = b.name
	}
	on, err := open.New(ctx, spec, os.Stderr)
	if err != nil {
		return err
	}
	spec = on.Spec
	for seed := uint64(1); seed <= maxSeeds; seed++ {
		job := scenarios.Job{Seed: seed, Folder: folder}
		shows := func(v verdict.Verdict) bool { return v.Outcome == verdict.Violated && !v.AsExpected() }
		if finding, _, ok := spec.Bug(); ok {
			job.Scenario, shows = finding.Drawn(seed), finding.Shows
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
	all, err := scenarios.ReadFile(filepath.Join("tools", "bench", "testdata", b.scenario+".json"))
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
