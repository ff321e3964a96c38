package node_test

import (
	"log/slog"
	"net/http"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/loopback"
	"muster/nodes/node"
)

// A node opens what release 52a3a8d left: Raft's log, a snapshot that holds some of it, and who voted for whom.
func TestDataOfARelease(t *testing.T) {
	data := t.TempDir()
	require.NoError(t, os.CopyFS(data, os.DirFS("testdata/released-data")))
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	n, err := node.Start(t.Context(), node.Options{
		Address: addresses[0], Members: addresses, ResetMembers: true, // they were elsewhere then
		Data: data, NoHealthChecks: true, Log: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Stop(t.Context())) }()

	orders := ask(t, http.MethodGet, addresses[0], "/list?serviceName=orders&read=linearizable")
	for _, held := range []string{
		`"port":8081`, `"port":8083`, `"port":8084`, `"port":8085`, `"metadata":{"zone":"z3"}`, `"weight":3`,
	} {
		require.Contains(t, orders, held)
	}
	require.NotContains(t, orders, `"port":8082`, "it was deregistered")
	require.Equal(t, "ok",
		ask(t, http.MethodPost, addresses[0], "?serviceName=orders&ip=127.0.0.1&port=8086&ephemeral=false"))
}
