package guest_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/filelock"
	"muster/model/testing/slow"
	"muster/sim/guest"
)

// withoutGo returns a context in which no command can start.
func withoutGo(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}

// tick is longer than the steps in which file systems note times.
const tick = 30 * time.Millisecond

// settledBuild builds a program, and checks that the next build does not need the go command.
func settledBuild(t *testing.T, o guest.Options) guest.Program {
	t.Helper()
	time.Sleep(tick) // a more recent stamp is not trusted
	built, err := guest.Build(t.Context(), o)
	require.NoError(t, err)
	again, err := guest.Build(withoutGo(t), o)
	require.NoError(t, err, "nothing has changed")
	require.Equal(t, built, again)
	return built
}

const embedding = `package main

import (
	"embed"

	"example.com/far"
	near "example.com/near"
	own "example/hello/sub/own"
)

//go:embed assets *.txt
var files embed.FS

func main() {
	far.Go()
	near.Go()
	own.Go()
	files.Open("")
}
`

// everyInput returns a program that has an input of each kind, in the folder program of a temporary one.
func everyInput(t *testing.T) guest.Options {
	o := downloading(t, map[string]string{"far.go": saying("", "far")})
	root := filepath.Join(t.TempDir(), "program")
	require.NoError(t, os.CopyFS(root, os.DirFS(o.Dir)))
	writeTree(t, root, map[string]string{
		"main.go": embedding, "assets/a": "<<asset>>", "a.txt": "<<text>>",
		"sub/own/own.go": saying("", "own"), "sub/own/empty.s": "#include \"own.h\"\n", "sub/own/own.h": "// a\n",
		"../near/go.mod": "module example.com/near\n", "../near/near_linux.go": saying("", "near"),
		"../settings": "",
	})
	goIn(t, root, "mod", "edit", "-require=example.com/near@v0.0.0", "-replace=example.com/near=../near")
	t.Setenv("GOENV", filepath.Join(root, "..", "settings"))
	o.Dir = root
	return o
}

func contentOf(t *testing.T, file string) []byte {
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	return content
}

// change writes a file until the end of the test, or removes it if content is nil. It keeps the time of modification.
func change(t *testing.T, file string, content []byte) {
	info, err := os.Stat(file)
	if err != nil {
		created := file
		for !exists(filepath.Dir(created)) {
			created = filepath.Dir(created)
		}
		t.Cleanup(func() { require.NoError(t, os.RemoveAll(created)) })
		writeTree(t, filepath.Dir(file), map[string]string{filepath.Base(file): string(content)})
		return
	}
	write := func(content []byte) {
		require.NoError(t, os.WriteFile(file, content, 0o644))
		require.NoError(t, os.Chtimes(file, info.ModTime(), info.ModTime()))
	}
	old := contentOf(t, file)
	t.Cleanup(func() { write(old) })
	if content == nil {
		require.NoError(t, os.Remove(file))
	} else {
		write(content)
	}
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func TestEachInputIsWatched(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	o := everyInput(t)
	built := settledBuild(t, o)
	in := func(name string) string { return filepath.Join(o.Dir, name) }
	write := func(name, content string) func(*testing.T) {
		return func(t *testing.T) { change(t, in(name), []byte(content)) }
	}
	// edit keeps the size and the time of modification.
	edit := func(file string) func(*testing.T) {
		return func(t *testing.T) {
			time.Sleep(tick) // the build may just have marked its module as used
			content := contentOf(t, file)
			content[len(content)-1] ^= 1
			change(t, file, content)
		}
	}
	remove := func(file string) func(*testing.T) { return func(t *testing.T) { change(t, file, nil) } }
	set := func(name, value string) func(*testing.T) { return func(t *testing.T) { t.Setenv(name, value) } }
	original, err := exec.LookPath("go")
	require.NoError(t, err)
	wrappers := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(wrappers, "go"), []byte("#!/bin/sh\n"+original+` "$@"`), 0o755))

	for name, test := range map[string]struct {
		change  func(*testing.T)
		ignored bool
	}{
		"an edit":                         {change: edit(in("sub/own/own.go"))},
		"a new file":                      {change: write("sub/own/new.go", "package far")},
		"a new file for Linux":            {change: write("sub/own/new_linux.go", "package far")},
		"a removed file":                  {change: remove(in("sub/own/empty.s"))},
		"assembly":                        {change: edit(in("sub/own/empty.s"))},
		"a header":                        {change: edit(in("sub/own/own.h"))},
		"an object file":                  {change: write("sub/own/a.syso", "")},
		"a profile":                       {change: write("default.pgo", "")},
		"an embedded file":                {change: edit(in("a.txt"))},
		"a file in an embedded folder":    {change: edit(in("assets/a"))},
		"a new file that a pattern fits":  {change: write("b.txt", "")},
		"a new file in an embedded tree":  {change: write("assets/deep/b", "")},
		"a replaced module's file":        {change: edit(in("../near/near_linux.go"))},
		"a replaced module's go.mod":      {change: edit(in("../near/go.mod"))},
		"go.mod":                          {change: edit(in("go.mod"))},
		"go.sum":                          {change: edit(in("go.sum"))},
		"a go.mod above a package":        {change: write("sub/go.mod", "module sub")},
		"a go.work above the module":      {change: write("../go.work", "use ./program")},
		"a vendor folder":                 {change: write("vendor/README", "")},
		"a shim":                          {change: write("_shims/example.com/far/a.go", "package far")},
		"other shims":                     {change: set("MUSTER_SHIMS", t.TempDir())},
		"the file of go env -w":           {change: write("../settings", "GOTOOLCHAIN=go1.27.3")},
		"a variable of the go command":    {change: set("GOTOOLCHAIN", "go1.27.3")},
		"a variable of the compiler":      {change: set("GOCOMPILEDEBUG", "checkptr=1")},
		"a wrapper of the go command":     {change: set("PATH", wrappers)},
		"a pruned note":                   {change: remove(strings.TrimSuffix(built.Path, "wasm") + "made")},
		"a pruned module":                 {change: remove(built.Path)},
		"a damaged module":                {change: edit(built.Path)},
		"a damaged receipt":               {change: edit(strings.TrimSuffix(built.Path, "wasm") + "receipt")},
		"a test":                          {change: write("main_test.go", "package main"), ignored: true},
		"a log":                           {change: write("run.log", ""), ignored: true},
		"a package that is not imported":  {change: write("other/a.go", "package other"), ignored: true},
		"flags that builds do not use":    {change: set("GOFLAGS", "-tags=x"), ignored: true},
		"a variable that only tunes them": {change: set("GOMAXPROCS", "7"), ignored: true},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := guest.Build(withoutGo(t), o)
			require.NoError(t, err, "the last change was undone")
			test.change(t)
			if _, err = guest.Build(withoutGo(t), o); test.ignored {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, context.Canceled)
			}
		})
	}

	t.Run("other options", func(t *testing.T) {
		for _, other := range []guest.Options{{Tags: []string{"x"}}, {AsCompiled: true}, {Package: "./sub/own"}} {
			if other.Dir, other.Cache = o.Dir, o.Cache; other.Package == "" {
				other.Package = o.Package
			}
			_, err := guest.Build(withoutGo(t), other)
			require.ErrorIs(t, err, context.Canceled)
		}
	})
	t.Run("questions about the program", func(t *testing.T) {
		require.NoError(t, guest.CheckPackage(withoutGo(t), o))
		inputs, err := guest.Inputs(withoutGo(t), o)
		require.NoError(t, err)
		require.Subset(t, inputs, []string{in("assets"), in("assets/a"), in("a.txt")})
		importers, err := built.Importers(withoutGo(t), "embed")
		require.NoError(t, err)
		require.Len(t, importers, 1)
	})
	t.Run("a module that is damaged after the build", func(t *testing.T) {
		_, err := guest.Build(withoutGo(t), o)
		require.NoError(t, err)
		require.True(t, bytes.Equal(contentOf(t, built.Path), read(t, built)))
		edit(built.Path)(t)
		_, err = built.Read()
		require.ErrorContains(t, err, "has changed since it was built")
	})
	t.Run("an edit in the module cache", func(t *testing.T) {
		file := filepath.Join(os.Getenv("GOMODCACHE"), "example.com", "far@v1.0.0", "far.go")
		require.NoError(t, os.Chmod(file, 0o644))
		settledBuild(t, o)
		edit(file)(t)
		_, err := guest.Build(withoutGo(t), o)
		require.ErrorIs(t, err, context.Canceled)
	})
}

func TestEditsThatNeedNoListing(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	dir := module(t, strings.Replace(callingFar, "example.com/far", "example/hello/far", 1))
	writeTree(t, dir, map[string]string{"far/a_linux.go": saying("", "first"), "more/a_linux.go": saying("", "more")})
	o := guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}
	require.Equal(t, []string{"<<first>>"}, markers(t, o))
	const importing = "package far\n\nimport more \"example/hello/more\"\n\nfunc Go() { more.Go() }\n"
	const asking = "package far\n\nimport \"runtime\"\n\nfunc Go() { println(\"<<\" + runtime.%s + \">>\") }\n"
	for _, step := range []struct {
		name, file, source, want string
		lists                    bool
	}{
		{"a body", "far/a_linux.go", saying("", "second"), "second", false},
		{"a file for another system", "far/a_windows.go", saying("", "windows"), "second", false},
		{"an import", "far/a_linux.go", importing, "more", true},
		{"a constraint", "far/a_linux.go", saying("never", "never"), "", true},
		{"a new file", "far/b.go", strings.Replace(asking, "%s", "GOOS", 1), "linux", true},
		{"the end of a file's port", "far/b.go", strings.Replace(asking, "%s", "Compiler", 1), "gc", false},
	} {
		writeTree(t, dir, map[string]string{step.file: step.source})
		_, err := guest.Inputs(withoutGo(t), o)
		require.Equal(t, step.lists, err != nil, step.name)
		if step.want != "" {
			require.Equal(t, []string{"<<" + step.want + ">>"}, markers(t, o), step.name)
		}
	}
}

// A package that a fallback has removed from the program still decides which files its importer is built from.
func TestAnAvoidedPackageIsAnInput(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	importer := func(more string) map[string]string {
		return map[string]string{
			"a_linux.go": "package far\n\nimport more \"" + more + "\"\n\nfunc Go() { more.Go() }\n",
			"b.go":       saying("!linux", "other"),
		}
	}
	check := func(t *testing.T, o guest.Options, more string) {
		writeTree(t, more, map[string]string{"a.go": "package far\n\nimport \"C\"\n"})
		require.Equal(t, []string{"<<other>>"}, markers(t, o))
		writeTree(t, more, map[string]string{"a.go": saying("", "more")})
		require.Equal(t, []string{"<<more>>"}, markers(t, o))
	}
	t.Run("own importer", func(t *testing.T) {
		dir := module(t, strings.Replace(callingFar, "example.com/far", "example/hello/far", 1))
		writeTree(t, filepath.Join(dir, "far"), importer("example/hello/more"))
		check(t, guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}, filepath.Join(dir, "more"))
	})
	t.Run("downloaded importer", func(t *testing.T) {
		more := t.TempDir()
		check(t, downloading(t, importer("example.com/more"), "example.com/more="+more), more)
	})
}

func TestReadMapsAModuleOnce(t *testing.T) {
	o := guest.Options{Package: ".", Dir: module(t, emptyMain), Cache: newCache(t), AsCompiled: true}
	first := read(t, settledBuild(t, o))
	again, err := guest.Build(withoutGo(t), o)
	require.NoError(t, err)
	require.Same(t, &first[0], &read(t, again)[0])
}

const emptyMain = "package main\n\nfunc main() {}\n"

func TestABuildNeedsNeitherReceiptNorSetting(t *testing.T) {
	o := guest.Options{Package: ".", Dir: module(t, emptyMain), Cache: newCache(t), AsCompiled: true}
	settledBuild(t, o)
	for _, pattern := range []string{"*.receipt", "go-*.env"} {
		files, err := filepath.Glob(filepath.Join(o.Cache, pattern))
		require.NoError(t, err)
		require.Len(t, files, 1)
		require.NoError(t, os.Remove(files[0]))
		writeTree(t, files[0], map[string]string{"in the way": ""})
		_, err = guest.Build(t.Context(), o)
		assert.NoError(t, err, pattern)
	}
}

func TestABuildOutsideAModuleGetsNoReceipt(t *testing.T) {
	o := guest.Options{Package: "main.go", Dir: t.TempDir(), Cache: newCache(t), AsCompiled: true}
	writeTree(t, o.Dir, map[string]string{"main.go": emptyMain})
	time.Sleep(tick)
	_, err := guest.Build(t.Context(), o)
	require.NoError(t, err)
	_, err = guest.Build(withoutGo(t), o)
	require.ErrorIs(t, err, context.Canceled)
}

func TestABuildWaitsForAnotherAndTakesItsResult(t *testing.T) {
	slow.Test(t, "it builds a program of its own")
	options := guest.Options{Package: ".", Dir: module(t, hello), Cache: newCache(t)}
	built := settledBuild(t, options)

	// The test stands for another process, which has the lock and has yet to write its receipt.
	stem := strings.TrimSuffix(built.Path, ".wasm")
	receipt := contentOf(t, stem+".receipt")
	require.NoError(t, errors.Join(os.Remove(stem+".receipt"), os.Remove(stem+".compiled.wasm")))
	unlock, err := filelock.Lock(t.Context(), stem+".lock", func() {})
	require.NoError(t, err)
	var second guest.Program
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		second, err = guest.Build(t.Context(), options)
	}()
	select {
	case <-ended:
		t.Fatal("the build has not waited")
	case <-time.After(2 * time.Second):
	}
	require.NoError(t, os.WriteFile(stem+".receipt", receipt, 0o644))
	unlock()
	<-ended
	require.NoError(t, err)
	require.Equal(t, built, second)
	require.NoFileExists(t, stem+".compiled.wasm", "go build has run")
}
