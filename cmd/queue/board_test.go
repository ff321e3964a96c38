package main

import (
	"bytes"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"muster/sweep"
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
