// Package explain implements muster explain. It runs the scenarios that the engine's package explain asks for, and
// stores the result in the run folder.
package explain

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"muster/checker"
	"muster/internal/command/shrink"
	"muster/internal/command/simulate"
	"muster/internal/command/trace"
	"muster/internal/engine/cases"
	"muster/internal/engine/coverage"
	"muster/internal/engine/explain"
	"muster/internal/engine/explanation"
	"muster/internal/engine/runs"
	"muster/internal/host/cpu"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// Request holds the options of muster explain.
type Request struct {
	// Folder holds the failing run. Reduced, beside it, receives the reduced one.
	Folder, Reduced run.Folder
	// Property is the violated one. If it is empty, it is the first that was violated unexpectedly.
	Property checker.Property
	// Budget limits the CPU time after the programs are loaded.
	Budget time.Duration
	// Packages selects the code whose lines are ranked.
	Packages       coverage.Packages
	Stdout, Stderr io.Writer
}

// Run explains the failure, prints the result and rewrites the run's report.
func (r Request) Run(ctx context.Context) error {
	before, err := runs.Read(r.Folder)
	if err != nil {
		return err
	}
	if before.Options[run.OptionTest] != "" {
		return r.showTest(ctx, before)
	}
	failure, err := shrink.OpenFailure(ctx, r.Folder, r.Property, "explain", r.Stderr)
	if err != nil {
		return err
	}
	s, err := newSubject(ctx, failure, r.Packages, string(r.Reduced)+runs.ScenarioExtension)
	if err != nil {
		return err
	}
	began := cpu.Used()
	result, err := explain.Explain(ctx, s, explain.Options{
		Code: &s.code, Budget: r.Budget, Progress: func(stage string) {
			fmt.Fprintf(r.Stderr, "%3.0f CPU s: %s …\n", (cpu.Used() - began).Seconds(), stage)
		},
	})
	if err := errors.Join(err, s.forks.Close()); err != nil {
		return err
	}
	job := scenarios.Job{Scenario: cases.Scenario(result.Case), Seed: before.Seed, Folder: r.Reduced}
	reduced := simulate.RunAndSave(ctx, failure.System, job)
	if reduced.Err != nil {
		return reduced.Err
	}
	around := runs.Moment{Duration: min(result.Shown, reduced.Run.Lasted)}
	messages, err := trace.Messages(ctx, r.Reduced, around, around.Duration, r.Stderr)
	if ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		result.Doubts = append(result.Doubts, fmt.Sprintf("There is no diagram of messages: %v.", err))
	}
	result.Lead(messages.Messages, reduced.Run.Nodes())
	result.TraceHash, result.Property = before.TraceHash, string(failure.Property)
	result.Reduced, result.CPU = filepath.Base(string(r.Reduced)), cpu.Used()-began
	if err := r.Folder.WriteJSON(explanation.File, result.Explanation); err != nil {
		return err
	}
	return r.show(ctx, result.Explanation)
}

// showTest shows the explanation that a Go test has left. Only the test's own process can run its cases.
func (r Request) showTest(ctx context.Context, before run.Run) error {
	stored, err := explanation.Read(r.Folder, before)
	if err != nil {
		return err
	}
	if stored == nil {
		return fmt.Errorf("the run belongs to a Go test; to explain it, run this in its module: %s -muster.explain=%v",
			before.Replay, r.Budget)
	}
	return r.show(ctx, *stored)
}

func (r Request) show(ctx context.Context, e explanation.Explanation) error {
	fmt.Fprint(r.Stdout, e)
	if err := reports.WriteRun(ctx, r.Folder); err != nil {
		return err
	}
	_, err := fmt.Fprintln(r.Stdout, "report:", r.Folder.Path(run.ReportFile))
	return err
}
