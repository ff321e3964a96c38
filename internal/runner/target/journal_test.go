package target

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

var example = Data{URLs: []string{"http://a:1"}, Registry: "etcd", Token: "3f", Load: model.Load{PersistentClients: 2}}

func TestTheJournalOffersOnlyTheDataOfRunsThatHaveEnded(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	abandoned := func() []*JournalEntry {
		entries, err := AbandonedEntries()
		require.NoError(t, err)
		return entries
	}
	require.Empty(t, abandoned())
	entry, err := NoteWrites(example)
	require.NoError(t, err)
	require.Empty(t, abandoned(), "its run lives")
	entry.Keep()
	left := abandoned()
	require.Len(t, left, 1)
	require.Equal(t, example, left[0].Data)
	require.Empty(t, abandoned(), "another command is removing it")
	require.NoError(t, left[0].Forget())
	require.Empty(t, abandoned())
}

func TestADamagedEntryIsNamed(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	entry, err := NoteWrites(example)
	require.NoError(t, err)
	entry.Keep()
	path := filepath.Join(entry.folder, entryFile)
	for text, want := range map[string]string{
		`{"target": [`:             "unexpected end",
		`{"token": "a"}`:           "names no target",
		`{"target": ["http://a"]}`: "its token must be",
		`{"target": ["http://a"], "token": "a", "load": {"servers_also_in": "prod"}}`: `"prod" is not the run's`,
	} {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		entries, err := AbandonedEntries()
		require.Empty(t, entries)
		require.ErrorContains(t, err, path+" is damaged")
		require.ErrorContains(t, err, want)
	}
}

// Whatever an entry says, it removes only namespaces of a run.
func FuzzDecode(f *testing.F) {
	encoded, err := json.Marshal(example)
	require.NoError(f, err)
	f.Add(encoded)
	f.Add([]byte(`{"target": ["http://a"], "token": "a", "load": {"servers_also_in": "muster-a-b"}}`))
	f.Fuzz(func(t *testing.T, encoded []byte) {
		if d, err := decode(encoded); err == nil {
			require.Regexp(t, `^muster-[a-z0-9]+$`, d.Namespace())
			also := d.Load.ServersAlsoIn
			require.True(t, also == "" || ScopeOf(d.Token).Owns(also))
		}
	})
}
