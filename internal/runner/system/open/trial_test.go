package open

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/model/run"
)

// unbootable is a stage that fails to start, and records whether it was closed.
type unbootable struct {
	execution.Stage
	closed bool
}

func (*unbootable) Boot(context.Context, execution.Deployment, *execution.Recorder) ([]run.Machine, error) {
	return nil, errors.New("out of tea")
}

func (s *unbootable) Close() error {
	s.closed = true
	return s.Stage.Close()
}

func TestFirstCheckLeavesOnlyItsLogsInTheCache(t *testing.T) {
	temp, cache := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("HOME", cache)
	t.Setenv("XDG_CACHE_HOME", cache)
	stage := &unbootable{Stage: simulated.New(new(simulated.Programs), simulated.Options{})}
	s := System{NewStage: func(simulated.Options) execution.Stage { return stage }}
	s.Description = system.OwnNode()
	require.ErrorContains(t, s.try(t.Context(), io.Discard), "out of tea\nThe logs of that run are in "+cache)
	require.True(t, stage.closed)
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestConcurrentFailedChecksKeepOneWholeCopy(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	const files, copies = 20, 8
	var all sync.WaitGroup
	var kept [copies]string
	var failed [copies]error
	for i := range copies {
		folder := t.TempDir()
		for name := range files {
			require.NoError(t, os.WriteFile(filepath.Join(folder, fmt.Sprint(name)), []byte{byte(i)}, 0o666))
		}
		all.Go(func() {
			for round := 0; round < 5 && failed[i] == nil; round++ {
				kept[i], failed[i] = keepFailedCheck(folder, "mine")
			}
		})
	}
	all.Wait()
	require.NoError(t, errors.Join(failed[:]...))
	origins := map[string]bool{}
	for name := range files {
		content, err := os.ReadFile(filepath.Join(kept[0], fmt.Sprint(name)))
		require.NoError(t, err)
		origins[string(content)] = true
	}
	require.Len(t, origins, 1)
	siblings, err := os.ReadDir(filepath.Dir(kept[0]))
	require.NoError(t, err)
	require.Len(t, siblings, 1)
}
