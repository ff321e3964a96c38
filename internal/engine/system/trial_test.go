package system

import (
	"context"
	"errors"
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// unbootable is a stage that fails to start, and records whether it was closed.
type unbootable struct {
	scenarios.Stage
	closed bool
}

func (*unbootable) Boot(context.Context, scenarios.Deployment, *scenarios.Recorder) ([]run.Machine, error) {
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
	s := System{NewStage: func(simulated.Options) scenarios.Stage { return stage }}
	require.ErrorContains(t, s.try(t.Context(), io.Discard), "out of tea\nThe logs of that run are in "+cache)
	require.True(t, stage.closed)
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	require.Empty(t, left)
}
