package system

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/base/facts"
	"muster/internal/testing/slow"
	"muster/scenarios"
)

func TestACheckoutStandsInForAVersion(t *testing.T) {
	root := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o666))
	}
	write("server/go.mod", "module go.etcd.io/etcd/server/v3\ngo 1.24\n")
	write("server/main.go", "package main\nfunc main() {}\n")
	server := filepath.Join(root, "server")

	spec, err := Spec{Registry: "etcd@" + root}.Resolve()
	require.NoError(t, err)
	assert.Equal(t, []string{"--registry", "etcd@" + server}, spec.Flags())
	assert.Regexp(t, `^etcd-checkout-\w{6}$`, spec.Slug())
	hunt, err := Spec{Finding: "etcd@" + root}.Resolve()
	require.NoError(t, err)
	assert.Equal(t, server, hunt.Checkout())
	_, err = Spec{Finding: "raft@" + root}.Resolve()
	require.ErrorContains(t, err, "takes a version and no folder")
	for _, next := range []string{root, "etcd@" + root} {
		upgraded, err := Spec{Registry: "etcd", Next: next}.Resolve()
		require.NoError(t, err)
		assert.Equal(t, spec.Registry, upgraded.Next)
	}
	base, err := spec.Base(t.Context(), "3.6.16")
	require.NoError(t, err)
	assert.Equal(t, "etcd@3.6.16", base.Spec.Registry)

	slow.Test(t, "the base of a revision needs git and the go command")
	commit := exec.Command("sh", "-c",
		"git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm a")
	commit.Dir = root
	require.NoError(t, commit.Run())
	write("server/main.go", "package main\nfunc main() { println() }\n")
	base, err = spec.Base(t.Context(), "HEAD")
	require.NoError(t, err)
	source, err := os.ReadFile(filepath.Join(base.Spec.Checkout(), "main.go"))
	require.NoError(t, err)
	assert.NotContains(t, string(source), "println")
}

func TestOnlySearchesAcceptTheBugsOfARelease(t *testing.T) {
	for registry, want := range map[string]bool{"etcd@3.6.16": true, "etcd@/src/server": true, "etcd@3.6.18": false} {
		spec := Spec{Registry: registry}
		known := func(name string) bool {
			return slices.Contains(spec.KnownFor(scenarios.Scenario{Name: name}).Released, "etcd#rejoin")
		}
		assert.Equal(t, want, known(facts.SearchedScenario), registry)
		assert.False(t, known("mine"), registry)
	}
}
