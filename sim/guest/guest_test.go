package guest_test

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/guest"
	"muster/sim/guest/restructure"
	"muster/sim/internal/wasm"
)

func writeSource(t *testing.T, dir, name, source string) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(source), 0o644))
}

// module writes a small module and returns its folder.
func module(t *testing.T, source string) string {
	dir := t.TempDir()
	writeSource(t, dir, "go.mod", "module example/hello\n\ngo 1.26\n")
	writeSource(t, dir, "main.go", source)
	return dir
}

// sharedCache is the cache of the other packages' tests.
const sharedCache = "../../build/guests"

var graftOnce = sync.OnceValue(func() error {
	_, err := guest.Inputs(context.Background(), guest.Options{Package: "../testdata/hello", Cache: sharedCache})
	return err
})

// newCache returns a cache without programs. It refers to the standard library of sharedCache, because grafting takes
// longer than building a small program.
func newCache(t *testing.T) string {
	require.NoError(t, graftOnce())
	overlays, err := fs.Glob(os.DirFS(sharedCache), "_library-*/whole.json")
	require.NoError(t, err)
	require.NotEmpty(t, overlays)
	cache := t.TempDir()
	for _, name := range overlays {
		writeTree(t, cache, map[string]string{name: string(contentOf(t, filepath.Join(sharedCache, name)))})
	}
	return cache
}

const hello = "package main\n\nfunc main() { println(\"hello\", extra) }\n\nvar extra = \"\"\n"

func TestSameBytesAnywhere(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	cache := t.TempDir()
	// Built side by side, into one cache, in different folders and the same one.
	dirs := []string{module(t, hello), module(t, hello)}
	dirs = append(dirs, dirs[0])
	built := make([]guest.Program, len(dirs))
	var group sync.WaitGroup
	for i, dir := range dirs {
		group.Go(func() {
			var err error
			built[i], err = guest.Build(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: cache})
			require.NoError(t, err)
		})
	}
	group.Wait()
	for _, p := range built {
		require.Equal(t, built[0].SHA256, p.SHA256)
		content, err := p.Read()
		require.NoError(t, err)
		require.EqualValues(t, p.Size, len(content))
		require.Equal(t, "\x00asm", string(content[:4]))
	}

	// A changed source gives different bytes, and reading the old Program then fails.
	writeSource(t, dirs[0], "more.go", "package main\n\nfunc init() { extra = \"more\" }\n")
	changed, err := guest.Build(t.Context(), guest.Options{Package: ".", Dir: dirs[0], Cache: cache})
	require.NoError(t, err)
	require.NotEqual(t, built[0].SHA256, changed.SHA256)
	_, err = built[0].Read()
	require.ErrorContains(t, err, "has changed since it was built")

	left, err := filepath.Glob(filepath.Join(cache, "build-*"))
	require.NoError(t, err)
	require.Empty(t, left, "no leftovers")
}

func TestTags(t *testing.T) {
	dir := module(t, hello)
	writeSource(t, dir, "tagged.go", "//go:build special\n\npackage main\n\nfunc init() { extra = \"special\" }\n")
	cache := newCache(t)
	plain, err := guest.Build(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: cache})
	require.NoError(t, err)
	special, err := guest.Build(t.Context(),
		guest.Options{Package: ".", Dir: dir, Cache: cache, Tags: []string{"special"}})
	require.NoError(t, err)
	require.NotEqual(t, plain.SHA256, special.SHA256)
	_, err = plain.Read()
	require.NoError(t, err, "each has a file of its own")
}

func TestErrorsSayWhatIsWrong(t *testing.T) {
	for name, test := range map[string]struct {
		source  string
		options guest.Options
		want    string
	}{
		"does not compile": {"package main\n\nfunc main() { undefined() }\n", guest.Options{Package: "."},
			"undefined: undefined"},
		"not a program":   {"package library\n", guest.Options{Package: "."}, "main package"},
		"no such package": {hello, guest.Options{Package: "./nowhere"}, "nowhere"},
		"no package":      {hello, guest.Options{}, "Options.Package and Options.Cache must be set"},
		"no such folder":  {hello, guest.Options{Package: ".", Dir: "/no/such/folder"}, "no such file"},
	} {
		t.Run(name, func(t *testing.T) {
			o := test.options
			if o.Dir == "" {
				o.Dir = module(t, test.source)
			}
			o.Cache = newCache(t)
			_, err := guest.Build(t.Context(), o)
			require.ErrorContains(t, err, test.want)
			require.ErrorContains(t, err, "building the guest "+o.Package)
		})
	}
}

func TestRestructuredOnce(t *testing.T) {
	slow.Test(t, "it builds a guest several times")
	dir, cache := module(t, hello), newCache(t)
	build := func(asCompiled bool) guest.Program {
		options := guest.Options{Package: ".", Dir: dir, Cache: cache, AsCompiled: asCompiled}
		built, err := guest.Build(t.Context(), options)
		require.NoError(t, err)
		return built
	}
	plain, first := build(true), build(false)
	require.NotEqual(t, plain.SHA256, first.SHA256)
	require.NotEqual(t, plain.Path, first.Path)
	_, stats, err := restructure.Module(read(t, plain))
	require.NoError(t, err)
	require.Greater(t, stats.Structured, 1000)
	require.Less(t, stats.Left, 5, "what the Go compiler makes is understood")

	// Probes finish only the functions that they select, and are the same as in a module that is finished.
	metered, err := restructure.Metered(read(t, plain))
	require.NoError(t, err)
	selects := func(file, _ string) bool { return strings.HasPrefix(file, "runtime/c") }
	want, wantLines, err := restructure.Probed(metered, selects)
	require.NoError(t, err)
	probed, lines, err := restructure.Probed(read(t, first), selects)
	require.NoError(t, err)
	require.NotEmpty(t, lines)
	require.Equal(t, wantLines, lines)
	finisher, err := restructure.NewFinisher(probed)
	require.NoError(t, err)
	parsed, err := wasm.Parse(want)
	require.NoError(t, err)
	for function, body := range parsed.Bodies {
		require.Equal(t, body, finisher.Body(function))
	}

	// A module for another revision of package restructure would run as another program.
	_, err = guest.Find(cache, first.Name, first.SHA256)
	require.NoError(t, err)
	t.Run("outdated", func(t *testing.T) {
		change(t, strings.TrimSuffix(first.Path, ".wasm")+".made", []byte("deferred:0 "+first.SHA256+"\n"))
		_, err = guest.Find(cache, first.Name, first.SHA256)
		require.Error(t, err)
	})

	// It is not written again, unless it is not what it was.
	file := func() os.FileInfo {
		info, err := os.Stat(first.Path)
		require.NoError(t, err)
		return info
	}
	before := file()
	require.Equal(t, first, build(false))
	require.True(t, os.SameFile(before, file()), "files are replaced when they are written")
	require.NoError(t, os.WriteFile(first.Path, []byte("something else"), 0o644))
	require.Equal(t, first, build(false))
	require.Len(t, read(t, first), int(first.Size))
}

func read(t *testing.T, p guest.Program) []byte {
	content, err := p.Read()
	require.NoError(t, err)
	return content
}

// TestBuildsWithFetchedGo: a Go that the go command fetched lies in the module cache, where no file may be replaced.
func TestBuildsWithFetchedGo(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	t.Setenv("GOTOOLCHAIN", "go1.27.3")
	built := settledBuild(t, guest.Options{Package: ".", Dir: module(t, hello), Cache: t.TempDir()})
	require.Contains(t, string(read(t, built)), "go1.27.3")
	compiled, err := os.ReadFile(strings.TrimSuffix(built.Path, ".wasm") + ".compiled.wasm")
	require.NoError(t, err)
	_, stats, err := restructure.Module(compiled)
	require.NoError(t, err)
	require.Greater(t, stats.Structured, 1000)
	require.Less(t, stats.Left, 5, "what this compiler makes is understood")
}
