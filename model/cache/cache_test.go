package cache

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// write creates a file of 100 bytes, and dates it and its folders back.
func write(t *testing.T, root, name string, read, written time.Duration) {
	path := filepath.Join(root, name)
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
	require.NoError(t, os.WriteFile(path, make([]byte, 100), 0o666))
	for ; path != root; path = filepath.Dir(path) {
		require.NoError(t, os.Chtimes(path, time.Now().Add(-read), time.Now().Add(-written)))
	}
}

func filesIn(t *testing.T, root string) (names []string) {
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && name != prunedFile {
			names = append(names, name)
		}
		return err
	}))
	return names
}

func TestTheLeastRecentlyUsedEntriesAreRemoved(t *testing.T) {
	for maxBytes, want := range map[int64][]string{
		700: {"a/folder/new", "a/folder/old", "a/hours", "a/minutes", "a/oldest", "a/server/file", "a/week", "b/other"},
		699: {"a/folder/new", "a/folder/old", "a/hours", "a/minutes", "a/server/file", "a/week", "b/other"},
		500: {"a/folder/new", "a/folder/old", "a/hours", "a/minutes", "a/server/file", "b/other"},
		499: {"a/hours", "a/minutes", "a/server/file", "b/other"},
		0:   {"a/minutes", "a/server/file", "b/other"},
	} {
		root := t.TempDir()
		for _, file := range []struct {
			name string
			idle time.Duration
		}{
			{"a/oldest", 9 * day}, {"a/week", 7 * day}, {"a/folder/old", 10 * day}, {"a/folder/new", 2 * day},
			{"a/server/file", 20 * time.Hour}, {"a/hours", 2 * time.Hour}, {"a/minutes", time.Minute},
			{"b/other", 100 * day},
		} {
			write(t, root, file.name, file.idle, file.idle)
		}
		group{maxBytes, 14 * day, []string{"a/*"}}.prune(root, time.Now())
		require.Equal(t, want, filesIn(t, root), "with %d bytes", maxBytes)
	}
}

func TestPathDropsWhatIsIdle(t *testing.T) {
	t.Setenv("HOME", filepath.Join(t.TempDir(), "[a]*"))
	t.Setenv("XDG_CACHE_HOME", "")
	root, err := Path()
	require.NoError(t, err)
	for name, idle := range map[string]time.Duration{
		"guests/old.wasm": 15 * day, "guests/recent.wasm": 13 * day, "guests/_library-1/whole.json": 15 * day,
		"guests/_clients/old/go.mod": 15 * day, "guests/_clients/recent/go.mod": day, "wazero/translated/old": 15 * day,
		"wazero/checked/wazero-v1/old": 15 * day, "wazero/checked/wazero-v1/recent": day,
		"registries/etcd-1/etcd": 15 * day, "registries/etcd-2/etcd": 15 * day, "build/1/muster": 15 * day,
		"corpus/shop/TestOld/cases": 91 * day, "corpus/shop/TestRecent/cases": 89 * day, "leftovers/mark": 1000 * day,
	} {
		write(t, root, name, idle, idle)
	}
	_, err = Path("registries", "etcd-2")
	require.NoError(t, err)
	want := []string{
		"corpus/shop/TestRecent/cases", "guests/_clients/recent/go.mod", "guests/recent.wasm", "leftovers/mark",
		"registries/etcd-2/etcd", "wazero/checked/wazero-v1/recent",
	}
	require.Equal(t, want, filesIn(t, root))

	write(t, root, "clock/old", 15*day, 15*day)
	_, _ = Path()
	require.Contains(t, filesIn(t, root), "clock/old", "it was pruned just now")
	write(t, root, prunedFile, 2*pruneEvery, 2*pruneEvery)
	_, _ = Path()
	require.Equal(t, want, filesIn(t, root))
}

// A user may keep runs in the folder build of a checkout.
func TestPruneGuestsKeepsAllElse(t *testing.T) {
	root := t.TempDir()
	for _, name := range []string{"guests/old.wasm", "registries/index.html", "runs/calm-seed1/run.json"} {
		write(t, root, name, 100*day, 100*day)
	}
	PruneGuests(root)
	require.Equal(t, []string{"registries/index.html", "runs/calm-seed1/run.json"}, filesIn(t, root))
}

func TestPruningFollowsNoLink(t *testing.T) {
	root := t.TempDir()
	library := t.TempDir()
	write(t, library, "file", 0, 0)
	require.NoError(t, os.MkdirAll(filepath.Join(root, "revisions", "copy"), 0o777))
	require.NoError(t, os.Symlink(library, filepath.Join(root, "revisions", "copy", "library")))
	builds.prune(root, time.Now().Add(15*day))
	require.Empty(t, filesIn(t, root))
	require.Equal(t, []string{"file"}, filesIn(t, library))
}
