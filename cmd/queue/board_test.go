package main

import (
	"bytes"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"muster/internal/search/sweep"
)

func TestBoardsAreSharedWithinABuildAndTask(t *testing.T) {
	q := must(sweep.Connect(ownServer(t, &server.Options{}).ClientURL(), sweep.Login{}))
	defer q.Close()
	board := func(build string, task sweep.Task) *sweep.Board {
		return must(q.Board(t.Context(), sweep.Build{Hash: build}, task))
	}
	one, other := board("new", "task"), board("new", "task")
	for i, step := range []struct {
		board        *sweep.Board
		posts, reads string
	}{
		{one, "a b", "a b"},
		{board("old", "task"), "x", "x"},
		{board("new", "another"), "y", "y"},
		{other, "c", "a b c"},
		{one, "", "c"},
		{one, "", ""},
		{board("new", "task"), "a", "b c a"},
	} {
		read := must(step.board.Exchange(t.Context(), bytes.Fields([]byte(step.posts))))
		require.Equal(t, step.reads, string(bytes.Join(read, []byte(" "))), "step %d", i+1)
	}
}

func TestAPermanentRefusalIsNotRetried(t *testing.T) {
	requireLimits := func(own *server.Server) error {
		return own.GlobalAccount().UpdateJetStreamLimits(
			map[string]server.JetStreamAccountLimits{"": {MaxMemory: -1, MaxStore: -1, MaxBytesRequired: true}})
	}
	disable := func(own *server.Server) error { return own.GlobalAccount().DisableJetStream() }
	for want, restrict := range map[string]func(*server.Server) error{
		"requires a stream config to have max bytes set": requireLimits,
		"JetStream not enabled":                          disable,
		"maximum payload exceeded":                       func(*server.Server) error { return nil },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			own := ownServer(t, &server.Options{MaxPayload: 4 << 10})
			require.NoError(t, restrict(own))
			q := must(sweep.Connect(own.ClientURL(), sweep.Login{}))
			defer q.Close()
			board, err := q.Board(t.Context(), sweep.Build{Hash: "new"}, "task")
			if err == nil {
				_, err = board.Exchange(t.Context(), [][]byte{make([]byte, 8<<10)})
			}
			require.ErrorContains(t, err, "refused a request")
			require.ErrorContains(t, err, want)
		})
	}
}
