package source

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/internal/runner/programs"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/scenarios"
	"muster/sim/guest/release"
)

func TestACheckoutStandsInForAVersion(t *testing.T) {
	root := t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o666))
	}
	write("server/go.mod", "module go.etcd.io/etcd/server/v3\ngo 1.24\nrequire go.etcd.io/etcd/api/v3 v3.6.16\n"+
		"replace go.etcd.io/etcd/api/v3 => ../api\n")
	write("server/main.go", `package main; import "go.etcd.io/etcd/api/v3"; func main() { println(api.Name) }`)
	write("api/go.mod", "module go.etcd.io/etcd/api/v3\ngo 1.24\n")
	write("api/api.go", `package api; const Name = "as committed"`)
	server := filepath.Join(root, "server")

	spec, err := Spec{Registry: "etcd@" + root}.Resolve()
	require.NoError(t, err)
	assert.Equal(t, []string{"--registry", "etcd@" + server}, spec.Flags())
	assert.Regexp(t, `^etcd-checkout-\w{6}$`, spec.Slug())
	store, err := Spec{Finding: "etcd-store@" + root}.Resolve()
	require.NoError(t, err)
	assert.Equal(t, server, store.Checkout())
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

	slow.Test(t, "it needs git, and builds the checkout for both stages")
	commit := exec.Command("sh", "-c",
		"git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm a")
	commit.Dir = root
	require.NoError(t, commit.Run())
	write("api/api.go", `package api; const Name = "as edited"`)
	base, err = spec.Base(t.Context(), "HEAD")
	require.NoError(t, err)
	_, edited := spec.FindEdits(t.Context())
	assert.True(t, edited, "an edit of a replaced module counts")

	for want, of := range map[string]Spec{"as edited": spec.Spec, "as committed": base.Spec} {
		registry, version, err := of.builtIn()
		require.NoError(t, err)
		wanted := programs.ReleasedServer(registry.Facts(), version)
		simulated, err := release.Build(t.Context(), wanted, t.TempDir(), io.Discard)
		require.NoError(t, err)
		module, err := os.ReadFile(simulated.Path)
		require.NoError(t, err)
		assert.True(t, bytes.Contains(module, []byte(want)), "the simulated server is not built %s", want)

		folder := t.TempDir()
		require.NoError(t, registry.Fetch(t.Context(), version, folder, func(string) {}))
		printed, err := exec.Command(filepath.Join(folder, "etcd")).CombinedOutput()
		require.NoError(t, err)
		assert.Equal(t, want+"\n", string(printed))
	}
}

func TestOnlySearchesAcceptTheBugsOfARelease(t *testing.T) {
	for registry, want := range map[string]bool{"nats": true, "nats@/src/nats-server": false, "nats@2.15.3": false} {
		spec := Spec{Registry: registry}
		known := func(name string) bool {
			return slices.Contains(spec.KnownFor(scenarios.Scenario{Name: name}).Released, "nats#catch-up")
		}
		assert.Equal(t, want, known(facts.SearchedScenario), registry)
		assert.False(t, known("mine") || known("case-1234"), registry)
	}
}

func TestACheckoutAcceptsTheBugsOfAReleaseOnlyOnRequest(t *testing.T) {
	releases := map[string]string{"nats": "nats@2.15.2", "consul": "consul@1.12.9", "etcd": "etcd@3.6.18"}
	for name, release := range releases {
		spec := Spec{Registry: name + "@/src/server"}
		assert.Empty(t, spec.KnownInSearches().Failures, name)
		assert.Contains(t, spec.KnownNote(), "add --known "+release)
		assert.Empty(t, Spec{Registry: name}.KnownNote())

		spec.Known.File = release
		asked, err := spec.readKnown()
		require.NoError(t, err)
		assert.NotEmpty(t, asked)
		assert.Equal(t, Spec{Registry: name}.KnownInSearches().Failures, asked)
		assert.Empty(t, spec.KnownNote())
	}
	_, err := Spec{Known: run.Known{File: "nats@0.1.0"}}.readKnown()
	assert.ErrorContains(t, err, "nats@0.1.0")
}

func TestOnlyVersionsWithABugAvoidItsTrigger(t *testing.T) {
	for version, want := range map[string]bool{
		"3.5.21": true, "3.6.16": true, "3.7.4": true, "3.5.37": false, "3.6": false, "3.8.0": false,
	} {
		for _, draws := range []bool{false, true} {
			resolved, err := Spec{Registry: "etcd@" + version, KnownTriggers: draws}.Resolve()
			require.NoError(t, err)
			assert.Equal(t, want && !draws, resolved.Avoids(registries.SilentHeal), version)
		}
	}
}

func TestRegistryAlsoNamesStoresAndKnownBugs(t *testing.T) {
	for given, resolved := range map[string]string{
		"etcd@3.5.7": "etcd@3.5.7", "etcd-store@3.5.7": "etcd-store@v3.5.7", "raft": "raft",
		"nats-7564": "nats#7564", "nats#7564@fixed": "nats#7564@fixed", "etcd#14370@v3.5.7": "etcd#14370@fixed",
	} {
		var flags Spec
		flags.Select(given)
		spec, err := flags.Resolve()
		require.NoError(t, err)
		assert.Equal(t, []string{"--registry", resolved}, spec.Flags())
	}
}

func TestAStoreHasTheKnownFailuresOfItsRegistry(t *testing.T) {
	var store Spec
	store.Select("etcd-store")
	assert.NotEmpty(t, store.KnownInSearches().Failures)
	assert.Equal(t, Spec{Registry: "etcd"}.KnownInSearches().Failures, store.KnownInSearches().Failures)
}
