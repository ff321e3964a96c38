package storage

import (
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// A reset replaces the configurations that were there, for good, and none that comes later.
func TestResetMembers(t *testing.T) {
	only := func(id raft.ServerID) raft.Configuration {
		return raft.Configuration{Servers: []raft.Server{{ID: id}}}
	}
	change := func(index, term uint64, id raft.ServerID) *raft.Log {
		return &raft.Log{
			Index: index, Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(only(id)),
		}
	}
	folder := t.TempDir()
	store := openStore(t, folder)
	require.NoError(t, store.Log.StoreLogs(append(entries(1, 2), change(3, 3, "old"), change(4, 3, "old"))))
	id := takeSnapshot(t, store, 1)
	require.NoError(t, store.ResetMembers(only("reset")))
	require.NoError(t, store.Log.DeleteRange(4, 4))
	require.NoError(t, store.Log.StoreLog(change(4, 4, "later")))

	for range 2 {
		for _, want := range []*raft.Log{entry(2), change(3, 3, "reset"), change(4, 4, "later")} {
			var got raft.Log
			require.NoError(t, store.Log.GetLog(want.Index, &got))
			require.Equal(t, want.Data, got.Data, "entry %d", want.Index)
		}
		list, err := store.Snapshots.List()
		require.NoError(t, err)
		require.Equal(t, only("reset"), list[0].Configuration)
		opened, content, err := store.Snapshots.Open(id)
		require.NoError(t, err)
		require.NoError(t, content.Close())
		require.Equal(t, only("reset"), opened.Configuration)

		require.NoError(t, store.Close())
		store = openStore(t, folder)
	}
}
