package runner

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/execution"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/sim/trace"
)

func TestRunsThatDifferAreNamed(t *testing.T) {
	write := func(hash, guest string) run.Folder {
		folder := run.Folder(t.TempDir())
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
			Format: run.Format, TraceHash: hash, TraceRecords: 10, Guests: []run.Guest{
				{Name: "registry", SHA256: guest},
			},
			Versions: map[string]string{"go": "go1.26.8", "muster": "v0.0.0-" + guest},
		}))
		return folder
	}
	one := write("aa", "0123456789abcdef")
	require.NoError(t, SameRun(one, write("aa", "0123456789abcdef")))
	err := SameRun(one, write("bb", "fedcba9876543210"))
	require.ErrorContains(t, err, "the traces differ: aa (10 records) and bb (10 records)")
	require.ErrorContains(t, err, "the program registry changed from 0123456789ab to fedcba987654")
	require.ErrorContains(t, err, "\n  muster changed from v0.0.0-0123456789abcdef to v0.0.0-fedcba9876543210\n")
	require.NotContains(t, err.Error(), "go1.26.8", "that is the same")
}

func TestVerifyRunsTwice(t *testing.T) {
	made := 0
	r := Runner{Verify: true, System: runnertest.System(func() *runnertest.Stage {
		made++
		return &runnertest.Stage{Hash: "aa"}
	})}
	j := runnertest.Jobs(t.TempDir(), 1)[0]
	require.NoError(t, r.One(t.Context(), j).Err)
	require.Equal(t, 2, made)
	require.NoDirExists(t, string(j.Folder)+"-again", "an identical second run is not kept")

	var levels []trace.Level
	r.System.NewStage = func(options simulated.Options) execution.Stage {
		levels = append(levels, options.Trace)
		return &runnertest.Stage{Hash: fmt.Sprint(len(levels))}
	}
	result := r.One(t.Context(), j)
	require.ErrorContains(t, result.Err, "the traces differ: 3 (0 records) and 4 (0 records)")
	require.Equal(t, exit.Unexpected, result.ExitCode())
	require.Equal(t, []trace.Level{trace.Normal, trace.Normal, trace.Full, trace.Full}, levels,
		"a difference is located in full traces")
	require.DirExists(t, string(j.Folder)+"-full-again", "runs that differ are kept")
}
