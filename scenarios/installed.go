package scenarios

import (
	"context"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/mod/sumdb/dirhash"

	"muster/model/gocommand"
)

// An origin says what a muster was built from: the hash of its sources, a comma, and the release of Go.

const (
	// OriginFlag makes the muster command print its origin.
	OriginFlag = "--print-origin"
	// OriginFile holds the origin of a packed tree, among its guests.
	OriginFile = "origin"
)

// SourceFiles returns the paths of the files in a tree that muster's programs are built from, relative to it. A
// checkout has the same ones as its module.
func SourceFiles(root string) []string {
	files := []string{"go.mod"}
	tree := os.DirFS(root)
	for _, top := range []string{
		"checker", "cmd", "conformance", "internal", "model", "nodes", "registries", "reports", "scenarios", "sim",
		"simtest",
	} {
		_ = fs.WalkDir(tree, top, func(name string, entry fs.DirEntry, err error) error {
			if err != nil {
				return nil // the hash then matches no other
			}
			if entry.IsDir() {
				if _, err := fs.Stat(tree, name+"/go.mod"); err == nil || entry.Name() == "testdata" {
					return fs.SkipDir
				}
			} else if !strings.HasSuffix(name, "_test.go") {
				files = append(files, name)
			}
			return nil
		})
	}
	return files
}

// Origin returns the origin of a muster that this Go builds from a tree, or "" if the tree cannot be read.
func Origin(root string) string {
	sum, err := dirhash.Hash1(SourceFiles(root), func(name string) (io.ReadCloser, error) {
		return os.Open(filepath.Join(root, name))
	})
	if err != nil || root == "" {
		return ""
	}
	return sum + "," + runtime.Version()
}

// packedOrigin is set by the linker for make install and make dist.
var packedOrigin string

// OwnOrigin returns the origin of this program, or "" if its sources may have changed since it was built.
func OwnOrigin() string {
	if packedOrigin != "" {
		return packedOrigin
	}
	sources := OwnSources()
	if gocommand.IsDownloaded(sources) {
		return Origin(sources)
	}
	// A copy of the program would be newer than its build, so only the file that make has written counts.
	program, _ := os.Executable() // without it, Stat fails
	running, err := os.Stat(program)
	built, _ := os.Stat(filepath.Join(sources, "build", "muster"))
	isEdited := func(name string) bool {
		source, err := os.Stat(filepath.Join(sources, name))
		return err != nil || source.ModTime().After(running.ModTime())
	}
	if err != nil || !os.SameFile(running, built) || slices.ContainsFunc(SourceFiles(sources), isEdited) {
		return ""
	}
	return Origin(sources)
}

// installedTree is the packed tree that UseInstalled has found.
var installedTree atomic.Value

// UseInstalled returns the muster command in PATH if it was built from the same sources as this program, and otherwise
// "". If that command came with guests that the same Go has built, ModuleRoot prefers them to the sources from now on.
var UseInstalled = sync.OnceValue(func() string {
	program, err := exec.LookPath("muster")
	if err != nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	printed, err := exec.CommandContext(ctx, program, OriginFlag).Output()
	ours := Origin(OwnSources())
	sum, _, _ := strings.Cut(ours, ",")
	if err != nil || !strings.HasPrefix(string(printed), sum+",") {
		return ""
	}
	tree := treeOf(program)
	// With another Go, the guests would give a seed another run.
	if ofGuests, _ := os.ReadFile(filepath.Join(tree, "build", "guests", OriginFile)); string(ofGuests) == ours {
		installedTree.Store(tree)
	}
	return program
})
