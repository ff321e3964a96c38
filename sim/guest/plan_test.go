package guest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"muster/internal/testing/slow"
	"muster/sim/guest"
)

// fetchedGo is the reason to skip a test in which the go command in PATH has not been called.
const fetchedGo = "guests are built with a fetched Go: put a release from releases.txt into PATH to run this test"

// wrapGo puts a go command into PATH that first runs a shell script. It returns that command's folder.
func wrapGo(t *testing.T, script string) (dir string) {
	original, err := exec.LookPath("go")
	require.NoError(t, err)
	dir = t.TempDir()
	wrapper := fmt.Sprintf("#!/bin/sh\n%s\nexec '%s' \"$@\"\n", script, original)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go"), []byte(wrapper), 0o755))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return dir
}

// disturbedBuild builds a program with a go command that first runs a shell script.
func disturbedBuild(t *testing.T, o guest.Options, script string) error {
	path := os.Getenv("PATH")
	dir := wrapGo(t, "touch \"$0.$1\"\n"+script)
	o.AsCompiled = true
	_, err := guest.Build(t.Context(), o)
	t.Setenv("PATH", path)
	if _, unused := os.Stat(filepath.Join(dir, "go.list")); unused != nil {
		t.Skip(fetchedGo)
	}
	return err
}

func TestAnEditDuringABuildTakesEffectInTheNext(t *testing.T) {
	slow.Test(t, "it builds a guest several times")
	dir := module(t, strings.Replace(callingFar, "example.com/far", "example/hello/far", 1))
	writeTree(t, dir, map[string]string{"far/a_linux.go": saying("", "old"), "edited": saying("", "new")})
	options := guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}
	// The second listing comes after the file was copied into the overlay.
	require.NoError(t, disturbedBuild(t, options,
		`[ "$1" = list ] && if [ -e listed ]; then cp edited far/a_linux.go; else touch listed; fi`))
	require.Equal(t, []string{"<<new>>"}, markers(t, options))
}

func TestAFullDiskCausesNoFallback(t *testing.T) {
	slow.Test(t, "it builds a guest several times")
	options := downloading(t, map[string]string{"a_linux.go": saying("", "linux"), "b.go": saying("!linux", "other")})
	err := disturbedBuild(t, options, `if [ "$1" = build ] && [ ! -e failed ]; then touch failed
printf '# example.com/far\ncompile: writing output: no space left on device\n' >&2; exit 1; fi`)
	require.ErrorContains(t, err, "no space left on device")
	require.Equal(t, err, guest.Explain(t.Context(), options, err))
	require.Equal(t, []string{"<<linux>>"}, markers(t, options))
}

func TestModulesThatAreNotImportedAreInputs(t *testing.T) {
	dir := module(t, hello)
	writeTree(t, dir, map[string]string{
		"used/go.mod": "module example/used\n", "replaced/go.mod": "module example/replaced\n",
	})
	goIn(t, dir, "mod", "edit", "-replace", "example/replaced=./replaced")
	goIn(t, dir, "work", "init", ".", "./used")
	inputs, err := guest.Inputs(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: newCache(t)})
	require.NoError(t, err)
	require.Subset(t, inputs, []string{filepath.Join(dir, "used", "go.mod"), filepath.Join(dir, "replaced", "go.mod")})
}

// TestTwoProcessesBuildAProgramOnce runs itself twice at once. The second go build finds the result of the first.
func TestTwoProcessesBuildAProgramOnce(t *testing.T) {
	slow.Test(t, "it starts other test processes")
	const variable = "MUSTER_TEST_BUILD"
	if dir, cache, isChild := strings.Cut(os.Getenv(variable), "\n"); isChild {
		_, err := guest.Build(t.Context(), guest.Options{Package: ".", Dir: dir, Cache: cache, AsCompiled: true})
		require.NoError(t, err)
		return
	}
	t.Setenv(variable, module(t, hello)+"\n"+newCache(t))
	original, err := exec.LookPath("go")
	require.NoError(t, err)
	dir := wrapGo(t, fmt.Sprintf(`if [ "$1" = build ]; then
		echo begins >>"$0.builds"; sleep 1; '%s' "$@" && echo ends >>"$0.builds"; exit
	fi`, original))
	var group errgroup.Group
	for range 2 {
		group.Go(exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$").Run)
	}
	require.NoError(t, group.Wait())
	builds, err := os.ReadFile(filepath.Join(dir, "go.builds"))
	if err != nil {
		t.Skip(fetchedGo)
	}
	require.Equal(t, "begins\nends\nbegins\nends\n", string(builds))
}
