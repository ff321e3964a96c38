package registry

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestADeregistrationOutranksTheCopyOfAPeer(t *testing.T) {
	r := New(Options{Self: "here", Owner: func(string) string { return "here" }})
	service := model.Service{Namespace: "public", Group: "g", Name: "orders"}
	id := ClientID("10.1.0.1", 80, true)
	require.False(t, r.Deregister(service, id), "this node never had it")
	require.ErrorIs(t, r.ApplySync(ClientData{ID: id, Revision: 1, Silent: time.Hour}), ErrStale)
	require.Empty(t, r.EphemeralClients())
	require.Empty(t, r.Clients(), "operators see no client that never was")
}
