package guest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/guest"
)

// disturbedBuild builds a program with a go command that first runs a shell script.
func disturbedBuild(t *testing.T, o guest.Options, script string) error {
	original, err := exec.LookPath("go")
	require.NoError(t, err)
	dir, path := t.TempDir(), os.Getenv("PATH")
	wrapper := fmt.Sprintf("#!/bin/sh\ntouch \"$0.$1\"\n%s\nexec '%s' \"$@\"\n", script, original)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go"), []byte(wrapper), 0o755))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+path)
	o.AsCompiled = true
	_, err = guest.Build(t.Context(), o)
	t.Setenv("PATH", path)
	if _, unused := os.Stat(filepath.Join(dir, "go.list")); unused != nil {
		t.Skip("guests are built with a fetched Go: put a release from releases.txt into PATH to run this test")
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
