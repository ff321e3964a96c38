package simtest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner/runs"
	"muster/model/cache"
	"muster/model/run"
	"muster/reports/brief"
	"muster/simtest/simtestcore"
)

// lastRun is the real time that is left for the execution in progress when go test's timeout is near.
const lastRun = 15 * time.Second

// failureKinds holds, for one test, the seed that first had each kind of failure. Only that seed is shown and saved.
type failureKinds struct {
	mutex sync.Mutex
	first map[signature.Signature]uint64
}

// claim reports whether the seed is the first with one of its kinds of failure. If it is not, claim fails the seed with
// a short message.
func (a *attempt) claim(t *testing.T, failures []verdict.Verdict) bool {
	t.Helper()
	a.kinds.mutex.Lock()
	defer a.kinds.mutex.Unlock()
	a.repeats = true
	for _, v := range failures {
		if first, claimed := a.kinds.first[signature.Of(v)]; !claimed || first == a.seed {
			a.kinds.first[signature.Of(v)], a.repeats = a.seed, false
		}
	}
	if a.repeats {
		const maxLines = 10
		lines := strings.Split(failures[0].Reason, "\n")
		t.Errorf("fails in the same way as seed %d: %s", a.kinds.first[signature.Of(failures[0])],
			strings.Join(lines[:min(len(lines), maxLines)], "\n"))
	}
	return !a.repeats
}

func newFailureKinds() *failureKinds { return &failureKinds{first: map[signature.Signature]uint64{}} }

// screen describes the failure of a seed. title names its run.
type screen struct {
	title string
	brief.Brief
	// folder is empty until it has been written.
	folder run.Folder
}

// ending returns the end of a failing seed's log: its failure, unless another seed has shown that, and one command.
// Without a run folder to examine, the command repeats the seed.
func (a *attempt) ending() string {
	if a.screen != "" {
		return "\n" + a.screen
	}
	rows := []brief.Row{{Label: "next", Text: cmp.Or(a.next, a.command())}}
	if a.failure == nil || a.repeats {
		return "next    " + rows[0].Text
	}
	if a.next != "" { // a test links no plots, so it writes no report
		rows = slices.Insert(rows, 0, a.failure.TraceRow(a.failure.folder),
			brief.Row{Label: "report", Text: "the next command writes it"})
	}
	return "\n" + strings.Join(a.failure.Screen(a.failure.title, rows...), "\n")
}

// shrink shrinks, saves and shows a failure.
func (s *session) shrink(t *testing.T, a *attempt, failed simtestcore.Result) {
	t.Helper()
	if a.blameless || len(failed.Actual.Phases)+len(failed.Actual.Load) == 0 {
		if !a.blameless && a.save() == nil { // keep reports an error
			a.saveRecord(t, a.file(), failed, maxSaved)
		}
		s.show(t, a, failed, "")
		return
	}
	_ = a.save() // in case the process is interrupted; keep reports an error
	ctx, cancel := context.WithDeadline(t.Context(), s.deadline(*shrinkFor, lastRun))
	defer cancel()
	shrunk := simtestcore.Shrink(ctx, failed, func(c simtestcore.Case) simtestcore.Result {
		return s.execute(a, &execution{TB: t, given: c, quiet: true})
	})
	s.show(t, a, shrunk.Result, shrunk.Summary(failed))
	a.saveFailure(t, shrunk.Result, failed)
}

// show describes a failure, and writes its run folder. If there is a heading, it also logs the story.
func (s *session) show(t *testing.T, a *attempt, failed simtestcore.Result, heading string) {
	t.Helper()
	if a.blameless || !failed.Closed {
		return
	}
	a.failure = &screen{title: fmt.Sprintf("%s seed %d", a.test, a.seed), Brief: failed.Brief()}
	if heading != "" {
		t.Logf("%s:\n%s", heading, failed.Story())
	}
	folder, err := a.runFolder(t)
	if err == nil {
		err = a.writeFolder(folder, failed)
	}
	if err != nil {
		t.Log(err)
		return
	}
	a.failure.folder = folder
	s.findCause(t, a, failed, folder)
}

// runFolder returns where a failure is left: among the test's artifacts if go test keeps them, and otherwise in the
// user's cache, where it replaces the previous folder.
func (a *attempt) runFolder(t *testing.T) (run.Folder, error) {
	if keepsArtifacts() {
		return runs.Folder(t.ArtifactDir(), a.seed, runs.Word(a.test)), nil
	}
	folder, err := cache.Path("runs", runs.Word(a.pack))
	if err != nil {
		return "", fmt.Errorf("finding a place for the run folder: %w; use go test -artifacts", err)
	}
	return runs.Folder(folder, a.seed, runs.Word(a.test)), nil
}

// keepsArtifacts reports whether go test was given -artifacts.
func keepsArtifacts() bool {
	artifacts := flag.Lookup("test.artifacts")
	return artifacts != nil && artifacts.Value.String() == "true"
}
