package source

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/programs"
	"muster/model/testing/slow"
)

func TestBase(t *testing.T) {
	top := t.TempDir()
	for _, file := range []string{"new/go.mod", "new/cmd/n/main.go", "old/go.mod", "old/cmd/n/main.go", "old.wasm"} {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(top, file)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(top, file), nil, 0o666))
	}
	node := Spec{Node: top + "/new/cmd/n", Variant: Variant{Defects: []string{"distro/skipSync"}}}
	etcd := Spec{Registry: "etcd@3.6.16"}
	for _, c := range []struct {
		spec                 Spec
		against, want, fails string
	}{
		{spec: node, against: top + "/old", want: top + "/old/cmd/n"},
		{spec: node, against: top + "/old/cmd/n", want: top + "/old/cmd/n"},
		{spec: node, against: top + "/old.wasm", want: top + "/old.wasm"},
		{spec: node, against: "example.com/n@v1.0.0", want: "example.com/n@v1.0.0"},
		{spec: Spec{Node: "example.com/n@v1.1.0"}, against: "v1.0.0", want: "example.com/n@v1.0.0"},
		{spec: etcd, against: "3.5.30", want: "etcd@3.5.30"},
		{spec: etcd, against: "etcd@v3.5.30", want: "etcd@3.5.30"},
		{spec: etcd, against: "consul", fails: "must be a version of etcd"},
		{spec: node, against: "./nowhere", fails: "no such file"},
		{spec: node, against: "main", fails: "cannot read the git repository"},
		{spec: node, against: "", fails: "must name a git revision"},
		{spec: Spec{Finding: "raft"}, against: "main", fails: "a store or a known bug"},
	} {
		base, err := baseOf(t, c.spec, c.against)
		if c.fails != "" {
			require.ErrorContains(t, err, c.fails)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, c.want, base.Spec.Node+base.Spec.Registry)
		require.Empty(t, base.Spec.Defects)
	}
}

// shop makes the working directory a repository whose program has an absolute replacement, and whose uncommitted
// changes follow from a script. The cache is in the work tree, as on some CI systems.
func shop(t *testing.T, server, script string) string {
	top, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	t.Chdir(top)
	t.Setenv("GOCACHE", goCache(t))
	t.Setenv("XDG_CACHE_HOME", top+"/.cache")
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "")
	said, err := exec.CommandContext(t.Context(), "sh", "-ec", `mkdir server lib
		printf 'module a.b/shop\ngo 1.24\nrequire a.b/lib v1.0.0\nreplace a.b/lib => %s/lib\n' "$PWD" >go.mod
		printf 'module a.b/lib\ngo 1.24\n' >lib/go.mod; echo package lib >lib/lib.go
		printf 'package main\nimport _ "a.b/lib"\nfunc main() {}\n' >server/main.go
		printf 'name: old\nserver: %s\n' `+server+` >system.yaml
		git init -q; git add .; git -c user.name=a -c user.email=a@b -c commit.gpgSign=false commit -qm first
		sed -i.old s/old/new/ system.yaml
		`+script).CombinedOutput()
	require.NoError(t, err, "%s", said)
	return top
}

// goCache returns the go command's cache, which would otherwise move with XDG_CACHE_HOME.
func goCache(t *testing.T) string {
	folder, err := exec.CommandContext(t.Context(), "go", "env", "GOCACHE").Output()
	require.NoError(t, err)
	return strings.TrimSpace(string(folder))
}

func TestAGuestOfARevisionIgnoresTheWorkTreesWorkspace(t *testing.T) {
	slow.Test(t, "it prepares the guests' standard library in two new caches")
	for _, script := range []string{"git add go.work", "mv go.work named.work"} {
		top := shop(t, "./server", "printf 'go 1.24\\nuse .\\n' >go.work; "+script)
		if _, err := os.Stat("named.work"); err == nil {
			t.Setenv("GOWORK", top+"/named.work")
		}
		base, err := baseOf(t, Spec{Node: top + "/server"}, "HEAD")
		require.NoError(t, err)
		require.NoError(t, programs.Check(t.Context(), t.Output(), nil, base.Spec.Node))
		sources, err := programs.Sources(t.Context(), base.Spec.Node)
		require.NoError(t, err)
		require.Contains(t, sources, filepath.Join(base.Spec.Node, "../lib"))
		for _, source := range sources {
			require.Contains(t, source, "/revisions/")
		}
	}
}

func TestARevisionBringsItsSystemFileAndItsServer(t *testing.T) {
	for server, script := range map[string]string{
		"./server":        "mv server moved; sed -i.old s,/server,/moved, system.yaml",
		"$PWD/server":     "",
		"a.b/shop/server": "",
	} {
		shop(t, server, script)
		spec, err := Spec{System: "system.yaml"}.Resolve()
		require.NoError(t, err)
		base, err := spec.Base(t.Context(), "HEAD")
		require.NoError(t, err, server)
		require.Equal(t, "old", base.Spec.File().Name, server)
		require.Regexp(t, "/revisions/.*/server$", base.Spec.File().Server, server)
		require.Empty(t, base.Notes, server)
	}
}

func TestWhatABaseCannotFollow(t *testing.T) {
	top := shop(t, "./server", "")
	_, err := baseOf(t, Spec{Node: "a.b/lib"}, "HEAD")
	require.ErrorContains(t, err, "name its folder, "+top+"/lib")

	t.Setenv("GOFLAGS", "-mod=mod --overlay=a.json")
	base, err := baseOf(t, Spec{Node: "a.b/shop/server"}, "HEAD")
	require.NoError(t, err)
	require.Equal(t, []string{"Neither build uses -overlay from GOFLAGS."}, base.Notes)
}

func baseOf(t *testing.T, spec Spec, against string) (Base, error) {
	resolved, err := spec.Resolve()
	require.NoError(t, err)
	return resolved.Base(t.Context(), against)
}
