package guest_test

import (
	"archive/zip"
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/guest"
)

// marker matches the strings by which the tests tell which files a program was built from.
var marker = regexp.MustCompile(`<<[a-z0-9 ]+>>`)

// markers builds a program, and returns the markers in it.
func markers(t *testing.T, o guest.Options) []string {
	t.Helper()
	o.AsCompiled = true
	built, err := guest.Build(t.Context(), o)
	require.NoError(t, guest.Explain(t.Context(), o, err))
	content, err := built.Read()
	require.NoError(t, err)
	return marker.FindAllString(string(content), -1)
}

// saying returns a file whose function Go prints a marker.
func saying(constraint, text string) string {
	if constraint != "" {
		constraint = "//go:build " + constraint + "\n\n"
	}
	return constraint + "package far\n\nfunc Go() { println(\"<<" + text + ">>\") }\n"
}

const (
	callingFar = "package main\n\nimport \"example.com/far\"\n\nfunc main() { far.Go() }\n"
	broken     = "package far\n\nfunc Go() { missing() }\n"
	assembly   = "TEXT ·Go(SB),0,$0\n\tRET\n"
)

// downloading returns a program that requires a module example.com/far with these files, from a proxy in a folder. The
// test gets a module cache of its own. Replacements have the form MODULE=FOLDER.
func downloading(t *testing.T, files map[string]string, replacements ...string) guest.Options {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		file, err := w.Create("example.com/far@v1.0.0/" + name)
		require.NoError(t, err)
		_, err = file.Write([]byte(files[name]))
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	declaration, proxy := files["go.mod"], t.TempDir()
	if declaration == "" {
		declaration = "module example.com/far\n"
	}
	writeTree(t, filepath.Join(proxy, "example.com", "far", "@v"), map[string]string{
		"list": "v1.0.0\n", "v1.0.0.info": `{"Version":"v1.0.0"}`, "v1.0.0.mod": declaration,
		"v1.0.0.zip": archive.String(),
	})
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GOPROXY", "file://"+proxy)
	t.Setenv("GOSUMDB", "off")
	dir := module(t, callingFar)
	t.Cleanup(func() { goIn(t, dir, "clean", "-modcache") })
	for _, replacement := range replacements {
		path, folder, _ := strings.Cut(replacement, "=")
		writeTree(t, folder, map[string]string{"go.mod": "module " + path + "\n", "doc.go": "package far\n"})
		goIn(t, dir, "mod", "edit", "-replace="+replacement)
	}
	goIn(t, dir, "mod", "tidy")
	return guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}
}

func goIn(t *testing.T, dir string, arguments ...string) {
	command := exec.Command("go", arguments...)
	command.Dir, command.Env = dir, append(os.Environ(), "GOFLAGS=-buildvcs=false")
	out, err := command.CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func writeTree(t *testing.T, dir string, files map[string]string) {
	for name, content := range files {
		file := filepath.Join(dir, filepath.FromSlash(name))
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(content), 0o644))
	}
}

func TestWhichFilesADependencyIsBuiltFrom(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	for name, test := range map[string]struct {
		files              map[string]string
		marker, difference string
	}{
		"Linux before its own files for wasip1": {map[string]string{
			"a_linux.go": saying("", "linux"), "a_wasip1.go": saying("", "wasip1"),
		}, "linux", ""},
		"runtime.GOOS": {map[string]string{
			"a.go": "package far\n\nimport \"runtime\"\n\nfunc Go() { println(\"<<\" + runtime.GOOS + \">>\") }\n",
		}, "linux", ""},
		"an import of Linux files only": {map[string]string{
			"a_linux.go":   "package far\n\nimport near \"example.com/far/b\"\n\nfunc Go() { near.Go() }\n",
			"b/b_linux.go": saying("", "second"),
		}, "second", ""},
		"a table for each processor": {map[string]string{
			"a_amd64.go": saying("", "amd64"), "a_riscv64.go": saying("", "riscv64"),
		}, "riscv64", ""},
		"only common processors": {map[string]string{
			"a.go": broken, "b_arm64.go": "package far\n\nfunc missing() { println(\"<<arm64>>\") }\n",
			"b_amd64.go": "package far\n\nfunc missing() {}\n",
		}, "arm64", ""},
		"a constant and a method that another package has for common processors": {map[string]string{
			"a_linux.go": "package far\n\nimport other \"example.com/far/b\"\n\n" +
				"func Go() { other.Value.Print(other.Text) }\n",
			"z.go":    saying("!linux", "other"),
			"b/b.go":  "package b\n\nimport \"example.com/far/c\"\n\nvar Value c.T\n",
			"b/64.go": "//go:build amd64 || arm64\n\npackage b\n\nconst Text = \"<<common>>\"\n",
			"c/c.go":  "package c\n\ntype T int\n",
			"c/64.go": "//go:build amd64 || arm64\n\npackage c\n\nfunc (T) Print(s string) { println(s) }\n",
		}, "common", ""},
		"assembly": {map[string]string{
			"a.go": "//go:build !purego\n\npackage far\n\nfunc Go()\n", "b.go": saying("purego", "pure"),
			"a.s": "//go:build !purego\n\n" + assembly,
		}, "pure", "uses Go code in place of its assembly\n  with b.go\n  without a.go, a.s"},
		"fast code that does not compile": {map[string]string{
			"a.go": "//go:build !purego\n\n" + broken, "b.go": saying("purego", "pure"),
		}, "pure", "uses its files for the build tags purego and noasm\n  with b.go\n  without a.go"},
		"Linux files that do not compile": {map[string]string{
			"a_linux.go": broken, "b.go": saying("!linux", "other"),
		}, "other", "uses its files for other systems than Linux\n  with b.go\n  without a_linux.go\n" +
			"  because of a_linux.go:3:13: undefined: missing"},
		"Linux files that do not link": {map[string]string{
			"a_linux.go": "package far\n\nimport _ \"unsafe\"\n\n//go:linkname f runtime.futex\nfunc f()\n\n" +
				"func Go() { f() }\n",
			"b.go": saying("!linux", "other"),
		}, "other", "relocation target runtime.futex not defined"},
		"Linux files that import C code": {map[string]string{
			"a_linux.go": "package far\n\nimport \"example.com/far/c\"\n\nfunc Go() { c.Go() }\n",
			"b.go":       saying("!linux", "other"), "c/c.go": "package c\n\nimport \"C\"\n\nfunc Go() {}\n",
		}, "other", "because of example.com/far/c: none of its files can be built"},
	} {
		t.Run(name, func(t *testing.T) {
			options := downloading(t, test.files)
			for range 2 { // the second build uses the stored plan
				require.Equal(t, []string{"<<" + test.marker + ">>"}, markers(t, options))
			}
			differences, err := guest.Differences(t.Context(), options)
			require.NoError(t, err)
			if test.difference == "" {
				require.Empty(t, differences)
				return
			}
			require.Len(t, differences, 1)
			require.Contains(t, differences[0].String(), test.difference)
		})
	}
}

func TestWhereADependencyMayBe(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	files := map[string]string{
		"go.mod": "module example.com/far\n\ngo 1.26\n", "a_linux.go": saying("", "linux"),
		"b.go": saying("!linux", "other"), "cmd/main_linux.go": callingFar,
	}
	for name, move := range map[string]func(t *testing.T, o *guest.Options){
		"vendored":       func(t *testing.T, o *guest.Options) { goIn(t, o.Dir, "mod", "vendor") },
		"in a workspace": func(t *testing.T, o *guest.Options) { goIn(t, o.Dir, "work", "init", ".") },
		"replaced by a folder": func(t *testing.T, o *guest.Options) {
			writeTree(t, filepath.Join(o.Dir, "copy"), files)
			goIn(t, o.Dir, "mod", "edit", "-replace", "example.com/far=./copy")
		},
		"as the main module in the module cache": func(t *testing.T, o *guest.Options) {
			o.Dir = filepath.Join(os.Getenv("GOMODCACHE"), "example.com", "far@v1.0.0", "cmd")
		},
	} {
		t.Run(name, func(t *testing.T) {
			options := downloading(t, files)
			dir := options.Dir
			move(t, &options)
			before, err := os.ReadFile(filepath.Join(dir, "go.mod"))
			require.NoError(t, err)
			require.Equal(t, []string{"<<linux>>"}, markers(t, options))
			after, err := os.ReadFile(filepath.Join(dir, "go.mod"))
			require.NoError(t, err)
			require.Equal(t, string(before), string(after))
		})
	}
}

func TestAPortedProgramIsTheSameInEveryCache(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	options := downloading(t, map[string]string{"a_linux.go": saying("", "linux")})
	var sums []string
	for _, name := range []string{"short", strings.Repeat("long", 10)} {
		options.Cache = filepath.Join(t.TempDir(), name)
		built, err := guest.Build(t.Context(), options)
		require.NoError(t, err)
		sums = append(sums, built.SHA256)
	}
	require.Equal(t, sums[0], sums[1])

	require.NoError(t, os.RemoveAll(filepath.Join(options.Cache, "_modules")))
	require.Equal(t, []string{"<<linux>>"}, markers(t, options), "the plan refers to links that are gone")
	writeTree(t, options.Dir, map[string]string{"go.mod": "module example/hello\n\ngo 1.26\n", "main.go": hello})
	require.Empty(t, markers(t, options), "the program no longer has the dependency")
}

func TestEditsOfOwnFilesTakeEffect(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	dir := module(t, strings.Replace(callingFar, "example.com/far", "example/hello/far", 1))
	options := guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}
	for _, step := range []struct {
		files  map[string]string
		marker string
	}{
		{map[string]string{"far/a_linux.go": saying("", "one"), "far/b.go": saying("!linux", "other")}, "<<one>>"},
		{map[string]string{"far/a_linux.go": saying("", "two")}, "<<two>>"},
		{map[string]string{"far/a_linux.go": broken}, ""},
		// A program that has files for wasip1 was written for simulated machines.
		{map[string]string{"far/a_linux.go": saying("", "two"), "far/b.go": saying("wasip1", "guest")}, "<<guest>>"},
		{map[string]string{"far/a_linux.go": saying("!wasm", "two"), "far/b.go": saying("wasm", "wasm")}, "<<wasm>>"},
	} {
		writeTree(t, dir, step.files)
		if step.marker != "" {
			require.Equal(t, []string{step.marker}, markers(t, options))
			continue
		}
		_, err := guest.Build(t.Context(), options)
		require.ErrorContains(t, err, "far/a_linux.go:3:13: undefined: missing", "b.go must not hide the mistake")
	}
}

func TestUsersShims(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	options := downloading(t, map[string]string{
		"a.go": "package far\n\nfunc Go() { fast(); replaced() }\n\nfunc fast()\n\n" +
			"func replaced() { println(\"<<original>>\") }\n",
		"a_amd64.s": strings.Replace(assembly, "Go", "fast", 1),
	})
	folder := filepath.Join(options.Dir, "_shims", "example.com", "far")
	_, err := guest.Build(t.Context(), options)
	require.ErrorContains(t, guest.Explain(t.Context(), options, err), "put a Go file into "+folder)

	shim := "package far\r\n\r\nfunc fast() {}\r\n\r\nfunc replaced() { println(\"<<shim>>\") }\r\n"
	writeTree(t, folder, map[string]string{"shim.go": shim})
	require.Equal(t, []string{"<<shim>>"}, markers(t, options))
	differences, err := guest.Differences(t.Context(), options)
	require.NoError(t, err)
	require.Len(t, differences, 1)
	require.Contains(t, differences[0].String(), "example.com/far: has your shims\n  with shim.go")

	elsewhere := t.TempDir()
	t.Setenv("MUSTER_SHIMS", elsewhere)
	writeTree(t, elsewhere, map[string]string{"example.com/far/shim.go": strings.Replace(shim, "<<shim", "<<moved", 1)})
	require.Equal(t, []string{"<<moved>>"}, markers(t, options))

	for _, mistake := range []struct{ file, content, message string }{
		{"runtime/shim.go", "package runtime\n", "shims cannot change the standard library"},
		{"example.com/far/shim.go", "package far\n\n//graft:drop gone\n", "no longer has gone"},
		{"example.com/far/shim.go", "package far\n\nfunc {\n", "shim.go:3:6"},
		{"example.com/far/shim.go", "package far\n\n//graft:\n", "unknown directive"},
		{"example.com/far/a.go", shim, "already has a file named a.go"},
	} {
		t.Setenv("MUSTER_SHIMS", t.TempDir())
		writeTree(t, os.Getenv("MUSTER_SHIMS"), map[string]string{mistake.file: mistake.content})
		_, err = guest.Build(t.Context(), options)
		require.ErrorContains(t, err, mistake.message)
		require.ErrorContains(t, err, os.Getenv("MUSTER_SHIMS"))
	}
	t.Setenv("MUSTER_SHIMS", filepath.Join(elsewhere, "nothing"))
	_, err = guest.Build(t.Context(), options)
	require.ErrorContains(t, err, "must name a folder that exists")
}

// Stack traces, and with them a run's trace, must not depend on where a program was built.
func TestPortedFilesKeepTheirNames(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	dir := module(t, "")
	require.NoError(t, os.Remove(filepath.Join(dir, "main.go")))
	source := "package main\n\nimport \"golang.org/x/sys/unix\"\nimport \"syscall\"\n\n" +
		"func main() { unix.Mkdir(\"a\", unix.SYS_RENAMEAT-syscall.SYS_RENAMEAT) }\n" // riscv64 lacks both names
	writeTree(t, dir, map[string]string{"main_linux.go": source})
	goIn(t, dir, "get", "golang.org/x/sys/unix@v0.39.0")
	cache := t.TempDir()
	built, err := guest.Build(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: cache})
	require.NoError(t, err)
	content, err := built.Read()
	require.NoError(t, err)
	for _, name := range []string{
		"example/hello/main_linux.go", "golang.org/x/sys@v0.39.0/unix/zsyscall_linux.go", "syscall/syscall_linux.go",
	} {
		require.True(t, bytes.Contains(content, []byte("\x00"+name+"\x00")), name)
	}
	require.False(t, bytes.Contains(content, []byte(cache)) || bytes.Contains(content, []byte(dir)))
}

func TestAShimFitsAModuleOfAnOldGo(t *testing.T) {
	options := downloading(t, map[string]string{"a.go": "package far\n"})
	writeTree(t, options.Dir, map[string]string{
		"go.mod":  "module github.com/dgraph-io/ristretto\n\ngo 1.12\n",
		"main.go": "package main\n\nimport _ \"github.com/dgraph-io/ristretto/z\"\n\nfunc main() {}\n",
		"z/z.go":  "package z\n\nvar _ = mremap\n",
	})
	_, err := guest.Build(t.Context(), options)
	require.NoError(t, err)
}
