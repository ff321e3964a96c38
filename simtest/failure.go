package simtest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"muster/internal/engine/gotest"
	"muster/internal/engine/runs"
	"muster/model/run"
)

// lastRun is the real time that is left for the execution in progress when go test's timeout is near.
const lastRun = 15 * time.Second

// shrink shrinks, saves and shows a failure. Only one seed is shrunk for each kind of failure.
func (s *session) shrink(t *testing.T, a *attempt, failed gotest.Result) {
	t.Helper()
	if a.blameless || len(failed.Played.Phases)+len(failed.Played.Loads) == 0 {
		s.show(t, a, failed, "")
		return
	}
	if first := s.claim(failed); first != a.seed {
		t.Logf("seed %d fails in the same way, so this one is not shrunk", first)
		s.show(t, a, failed, "")
		return
	}
	_ = a.save() // in case the process is interrupted; keep reports an error
	shrunk := gotest.Shrink(failed, func(c gotest.Case) gotest.Result { return s.execute(t, a, c, true) },
		s.budget(*shrinkFor, lastRun))
	s.show(t, a, shrunk.Result, shrunk.Summary(failed))
	if file, err := a.saveCase(shrunk.Case()); err != nil {
		t.Logf("saving the case: %v", err)
	} else {
		t.Log("its faults and calls are saved in " + file)
	}
}

// claim returns the seed that first failed like an execution.
func (s *session) claim(failed gotest.Result) uint64 {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if _, claimed := s.shrunk[failed.Signature()]; !claimed {
		s.shrunk[failed.Signature()] = failed.Played.Seed
	}
	return s.shrunk[failed.Signature()]
}

// show writes the run folder of a failure. If there is a heading, it also logs the story.
func (s *session) show(t *testing.T, a *attempt, failed gotest.Result, heading string) {
	t.Helper()
	if a.blameless || !failed.Closed {
		return
	}
	if heading != "" {
		t.Logf("%s:\n%s", heading, failed.Story())
	}
	folder, err := a.runFolder(t)
	if err == nil {
		err = failed.WriteFolder(folder, a.test, a.command())
	}
	if err != nil {
		t.Log(err)
		return
	}
	t.Log("for a report with a timeline: " + run.CommandLine("muster", "report", string(folder)))
}

// runFolder returns where a failure is left: among the test's artifacts if go test keeps those, and otherwise in the
// user's cache, where it replaces that of the last time.
func (a *attempt) runFolder(t *testing.T) (run.Folder, error) {
	if artifacts := flag.Lookup("test.artifacts"); artifacts != nil && artifacts.Value.String() == "true" {
		return runs.Folder(t.ArtifactDir(), a.seed, runs.Word(a.test)), nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding a place for the run folder: %w; use go test -artifacts", err)
	}
	return runs.Folder(filepath.Join(cache, "muster", "runs", runs.Word(a.pack)), a.seed, runs.Word(a.test)), nil
}
