package client_test

import (
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"muster/nodes/client"
	"muster/nodes/client/clienttest"
)

func TestAFailureThatTheAPIDefinesIsNotMalformed(t *testing.T) {
	// The calls are a command to Raft, the creation of a namespace, a heartbeat and a script's request.
	for body, want := range map[string][4]bool{
		`{"code":500}`:   {false, true, true, false},
		`false`:          {true, false, true, false},
		`{"code":20404}`: {false, true, false, false},
		`{"a":"b"c"}`:    {true, true, true, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			network := clienttest.New(t)
			network.Serve(first, answering(http.StatusOK, body))
			c, ctx, route := newClient(t, network.Dial), t.Context(), client.Only(0)
			require.Equal(t, want, [4]bool{
				c.CommandRaft(ctx, route, "doSnapshot", "").Malformed, c.CreateNamespace(ctx, route, "a").Malformed,
				c.Beat(ctx, route, orders, instance).Malformed, c.Send(ctx, route, http.MethodGet, "/", "").Malformed,
			}, body)
		})
	}
}
