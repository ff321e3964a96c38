package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStepsAgreeWithHits(t *testing.T) {
	program := probed(t, load(t, "raft"), "hashicorp")
	with, without := raftOn(t, program.WithSteps()), raftOn(t, program)
	require.Equal(t, without.TraceHash(), with.TraceHash())
	require.Empty(t, without.Steps(program))

	steps, times := with.Steps(program), map[int][]time.Duration{}
	for _, step := range steps {
		for _, probe := range step.Probes {
			times[int(probe)] = append(times[int(probe)], step.At)
		}
	}
	require.Len(t, times, len(without.Hits(program)))
	once, often := false, false
	for _, hit := range without.Hits(program) {
		require.LessOrEqual(t, times[hit.Probe][0], hit.At)
		once, often = once || len(times[hit.Probe]) == 1, often || len(times[hit.Probe]) > 100
	}
	require.True(t, once && often, "a step has only its own probes")

	snapshot, err := with.Snapshot()
	require.NoError(t, err)
	defer snapshot.Close()
	fork, err := snapshot.Fork(4)
	require.NoError(t, err)
	defer fork.Close()
	with.Reseed(4)
	require.NoError(t, fork.Run(time.Second))
	with.run(time.Second)
	require.Equal(t, fork.TraceHash(), with.TraceHash(), "reseeding is like forking")
	require.Equal(t, fork.Steps(program), with.Steps(program))
	require.EqualValues(t, 3, with.Seed())
}
