package shrink

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

func TestOnlyTheShrunkRunOfTheSameRunIsReused(t *testing.T) {
	folder := run.Folder(filepath.Join(t.TempDir(), "brief-seed1"))
	original, small := runnertest.Brief(), runnertest.Brief()
	original.Plan, small.Plan, small.Name = nil, nil, small.Name+words.ShrunkSuffix
	fail := func(s scenarios.Scenario, folder run.Folder, hash string) Failure {
		on := runnertest.System(func() *runnertest.Stage { return &runnertest.Stage{Exit: "panic", Hash: hash} })
		require.NoError(t, runner.Runner{System: on}.One(t.Context(), scenarios.Job{Scenario: s, Folder: folder}).Err)
		made, err := runs.Read(folder)
		require.NoError(t, err)
		return Failure{Folder: folder, Run: made, Property: verdict.Running, Scenario: small}
	}
	reused := func(f Failure) bool {
		_, found := f.Shrunk()
		return found
	}
	f, shrunk := fail(original, folder, "1"), fail(small, folder+words.ShrunkSuffix, "2")
	require.NoError(t, shrunk.Folder.WriteJSON(parentFile, f.parentOf(shrunk.Run)))
	require.True(t, reused(f))

	require.False(t, reused(fail(original, folder, "3")), "another trace")
	patient := original
	patient.Bounds.Converge = time.Hour
	require.False(t, reused(fail(patient, folder, "1")), "the same trace with other bounds")
	require.True(t, reused(fail(original, folder, "1")), "the same run, made again")

	require.NoError(t, os.Remove(shrunk.Folder.Path(parentFile)))
	require.False(t, reused(f), "an older build has recorded no parent")
	require.True(t, reused(shrunk), "but its shrunk run can be explained")
}
