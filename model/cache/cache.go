// Package cache locates muster's folder in the user's cache, and keeps it small. Several processes may use and prune
// it at once.
package cache

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const day = 24 * time.Hour

// A group is a part of the cache with limits of its own.
type group struct {
	maxBytes int64
	maxIdle  time.Duration
	// entries has the patterns of the files and folders that are removed as a whole. What matches no group's patterns
	// is never removed, such as the marks by which package leftovers cleans up.
	entries []string
}

// guests has the entries of a cache of guests. Its links to modules stay, because builds in progress use them unmarked.
var guests = []string{
	"guests/[^_]*", "guests/_clients/*", "guests/_library-*", "guests/_overlay-*", "guests/_releases/*",
	trashPrefix + "*",
}

// The groups keep large builds from displacing runs, and runs from displacing what took long to find.
var (
	builds = group{maxBytes: 4 << 30, maxIdle: 14 * day, entries: append([]string{
		"build/*", "clock/*", "compared/*", "native/*/*", "registries/*", "revisions/*",
		"wazero/finished/*", "wazero/translated/*", "wazero/*/wazero-*/*",
	}, guests...)}
	runs     = group{maxBytes: 1 << 30, maxIdle: 90 * day, entries: []string{"failed-checks/*", "runs/*/*"}}
	findings = group{maxBytes: 1 << 30, maxIdle: 90 * day, entries: []string{"corpus/*/*", "records/*", "repeats/*"}}
)

const (
	// Spared is how long a file is kept after its last use, however large the cache is.
	Spared = time.Hour
	// A folder is kept for longer, because a server or a search may run from it for hours.
	folderSpared = day

	pruneEvery  = time.Hour
	prunedFile  = "pruned"
	trashPrefix = "removed-"
)

// Path returns a path below muster's folder in the user's cache, and prunes that folder. The path need not exist.
// If it does, it counts as used.
func Path(elements ...string) (string, error) {
	user, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding a cache folder: %w", err)
	}
	root := filepath.Join(user, "muster")
	path := filepath.Join(root, filepath.Join(elements...))
	Use(path)
	pruneIfDue(root, builds, runs, findings)
	return path, nil
}

// Use marks a file or a folder as used now. Not all file systems record reads.
func Use(path string) {
	now := time.Now()
	_ = os.Chtimes(path, now, now)
}

// PruneGuests prunes the subfolder guests of a folder outside the user's cache, and nothing else in it.
func PruneGuests(root string) { pruneIfDue(root, group{builds.maxBytes, builds.maxIdle, guests}) }

// pruneIfDue removes the idle entries of each group, and the least recently used ones beyond its size. It does nothing
// if the cache was pruned within the last hour. It ignores errors, because a cache that is too large still works.
func pruneIfDue(root string, groups ...group) {
	marker := filepath.Join(root, prunedFile)
	if info, err := os.Stat(marker); err == nil && time.Since(info.ModTime()).Abs() < pruneEvery {
		return
	}
	_ = os.Remove(marker) // it may belong to root
	if os.WriteFile(marker, nil, 0o666) != nil {
		return
	}
	for _, g := range groups {
		g.prune(root, time.Now())
	}
}

func (g group) prune(root string, now time.Time) {
	var entries []entry
	var total int64
	for _, pattern := range g.entries {
		names, _ := fs.Glob(os.DirFS(root), pattern) // the patterns are valid
		for _, name := range names {
			e := measure(filepath.Join(root, name))
			entries = append(entries, e)
			total += e.size
		}
	}
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(a.usedAt.Compare(b.usedAt), cmp.Compare(a.path, b.path))
	})
	for _, e := range entries {
		idle := now.Sub(e.usedAt)
		isSurplus := total > g.maxBytes && idle >= e.spared
		if (idle > g.maxIdle || isSurplus) && remove(root, e.path) == nil {
			total -= e.size
		}
	}
}

// entry is a file, or a folder with all that it holds.
type entry struct {
	path   string
	size   int64
	usedAt time.Time
	spared time.Duration
}

// measure returns the entry at a path. It follows no links, and ignores files that are removed meanwhile.
func measure(path string) entry {
	e := entry{path: path, spared: Spared}
	_ = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error {
		if err != nil {
			return nil
		}
		usedAt := info.ModTime() // this walk itself reads folders
		if info.IsDir() {
			e.spared = folderSpared
		} else if info.Mode().IsRegular() {
			e.size += info.Size()
			usedAt = used(info)
		}
		if usedAt.After(e.usedAt) {
			e.usedAt = usedAt
		}
		return nil
	})
	return e
}

// remove moves an entry away before it deletes it, so that no process finds a part of a folder.
func remove(root, path string) error {
	trash, err := os.MkdirTemp(root, trashPrefix)
	if err != nil {
		return os.Remove(path) // the disk may be full
	}
	defer os.RemoveAll(trash)
	return os.Rename(path, filepath.Join(trash, "entry"))
}
