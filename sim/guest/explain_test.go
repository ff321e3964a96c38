package guest_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/guest"
)

// program writes a module of several packages, of which the top one imports "example/hello/way", and returns its
// folder.
func program(t *testing.T, files map[string]string) string {
	dir := module(t, "package main\n\nimport \"example/hello/way\"\n\nfunc main() { way.Go() }\n")
	writeTree(t, dir, files)
	return dir
}

func TestObstaclesAreNamedWithTheWayToThem(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	way := "package way\n\nimport \"example/hello/far\"\n\nfunc Go() { far.Go() }\n"
	calling := func(call string) map[string]string {
		source := "package far\n\nimport \"syscall\"\n\nfunc Go() { syscall." + call + " }\n"
		return map[string]string{"far/far.go": source}
	}
	many := "A0()"
	for i := 1; i < 15; i++ {
		many += fmt.Sprintf("\nsyscall.A%d()", i)
	}
	for name, test := range map[string]struct {
		far  map[string]string
		want string
	}{
		"a system call": {calling("Kqueue()"),
			"example/hello/far: lacks syscall.Kqueue\n  far.go:5:21: undefined: syscall.Kqueue\n"},
		"more than the compiler lists": {calling(many), "lacks syscall.A0, syscall.A1, "},
		"the last of them":             {calling(many), ", syscall.A13, syscall.A14\n"},
		"cgo": {map[string]string{"far/far.go": "package far\n\nimport \"C\"\n\nfunc Go() {}\n"},
			"example/hello/far: needs cgo\n"},
		"assembly": {map[string]string{"far/far.go": "package far\n\nfunc Go()\n", "far/far_amd64.s": assembly},
			"example/hello/far: does not compile; its assembly is left out: Go\n  far.go:3:6: missing function body"},
		"other systems only": {map[string]string{"far/far_windows.go": "package far\n\nfunc Go() {}\n"},
			"example/hello/far: has no Go files that can be built\n"},
		"a part in C": {map[string]string{"far/far.go": "package far\n\nfunc Go() { other() }\n",
			"far/other.go": "package far\n\nimport \"C\"\n\nfunc other() {}\n"},
			"example/hello/far: lacks other; its files that use C (cgo) are left out\n"},
	} {
		t.Run(name, func(t *testing.T) {
			test.far["way/way.go"] = way
			options := guest.Options{Package: ".", Dir: program(t, test.far), Cache: newCache(t)}
			_, err := guest.Build(t.Context(), options)
			require.Error(t, err)
			explained := guest.Explain(t.Context(), options, err)
			require.ErrorIs(t, explained, err)
			require.ErrorContains(t, explained, "example/hello cannot run on simulated machines as it is:")
			require.ErrorContains(t, explained, test.want)
			require.ErrorContains(t, explained, "imported by example/hello → example/hello/way\n")
			var unbuildable *guest.Unbuildable
			require.ErrorAs(t, explained, &unbuildable)
			require.True(t, unbuildable.Obstacles[0].Fatal)
		})
	}
}

func TestAdviceNamesThePackageThatLacksAName(t *testing.T) {
	dir := program(t, map[string]string{
		"way/way.go":       "package way\n\nimport \"example/hello/far\"\n\nfunc Go() { far.Go() }\n",
		"far/a_riscv64.go": "package far\n", // the table for another processor must not replace it
		"far/a_amd64.go":   saying("", "amd64"),
	})
	options := guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}
	_, err := guest.Build(t.Context(), options)
	err = guest.Explain(t.Context(), options, err)
	require.ErrorContains(t, err, "lacks far.Go; example/hello/far declares Go only in files that are left out")
	folder := filepath.Join(dir, "_shims", "example", "hello", "far")
	require.ErrorContains(t, err, "put a Go file into "+folder)
	writeTree(t, folder, map[string]string{"shim.go": saying("", "shim")})
	require.Equal(t, []string{"<<shim>>"}, markers(t, options))
}

func TestOrdinaryMistakesAreLeftAlone(t *testing.T) {
	for _, options := range []guest.Options{
		{Package: ".", Dir: module(t, "package main\n\nfunc main() { undefined() }\n")},
		{Package: "./nowhere", Dir: module(t, hello)},
		{Package: ".", Dir: "/no/such/folder"},
	} {
		options.Cache = newCache(t)
		_, err := guest.Build(t.Context(), options)
		require.Error(t, err)
		require.Equal(t, err, guest.Explain(t.Context(), options, err))
	}
}

func TestDoubts(t *testing.T) {
	slow.Test(t, "it builds several programs of its own")
	dir := program(t, map[string]string{
		"way/way.go": "package way\n\nimport (\n\t\"example/hello/c\"\n\t\"os/exec\"\n)\n\n" +
			"func Go() { exec.Command(c.Name()).Run() }\n",
		"c/go.go": "//go:build !cgo\n\npackage c\n\nfunc Name() string { return \"\" }\n",
		"c/c.go":  "package c\n\nimport \"C\"\n\nfunc Name() string { return \"\" }\n",
	})
	options := guest.Options{Package: ".", Dir: dir, Cache: newCache(t)}
	_, err := guest.Build(t.Context(), options)
	require.NoError(t, err)
	doubts, err := guest.Doubts(t.Context(), options)
	require.NoError(t, err)
	require.Len(t, doubts, 2, "and none of the standard library")
	require.Contains(t, doubts[0].String(), "example/hello/c: has C code")
	require.Contains(t, doubts[1].String(), "starting another fails")
	require.Regexp(t, "imported by example/hello$", doubts[1].String())
	require.False(t, doubts[1].Fatal)

	options.Cache = ""
	withoutCache, err := guest.Doubts(t.Context(), options)
	require.NoError(t, err)
	require.Equal(t, doubts, withoutCache)

	options.Dir = module(t, hello)
	doubts, err = guest.Doubts(t.Context(), options)
	require.NoError(t, err)
	require.Empty(t, doubts)
}
