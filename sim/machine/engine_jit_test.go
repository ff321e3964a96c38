//go:build linux && amd64

package machine

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/guest"
	"muster/sim/guest/restructure"
	"muster/sim/internal/wasm"
)

func helloModule(t *testing.T) []byte {
	built, err := guest.Build(t.Context(), guest.Options{Package: "../testdata/hello", Cache: "../../build/guests"})
	require.NoError(t, err)
	module, err := built.Read()
	require.NoError(t, err)
	return module
}

// runOnce runs a module on a new engine until it waits or ends.
func runOnce(t *testing.T, cache string, module []byte) (State, instance) {
	engine, err := NewEngine(cache)
	require.NoError(t, err)
	code, err := engine.Load(t.Context(), module)
	require.NoError(t, err)
	p, err := Start(bareProcess(t).kernel, Program{Code: code, Arguments: []string{"hello", "serve"}})
	require.NoError(t, err)
	defer p.Close()
	return p.Run(), p.instance
}

func skipWithoutTranslation(t *testing.T) {
	if err := Translates(); err != nil {
		t.Skipf("run this without %s, on a computer that can translate code: %v", EngineVariable, err)
	}
}

func TestTranslatedCodeIsCached(t *testing.T) {
	skipWithoutTranslation(t)
	cache, module := t.TempDir(), helloModule(t)
	run := func() (string, os.FileInfo) {
		state, used := runOnce(t, cache, module)
		require.Equal(t, State{Until: state.Until}, state)
		require.IsType(t, jitInstance{}, used)
		files, err := filepath.Glob(filepath.Join(cache, "*", "*"))
		require.NoError(t, err)
		require.Len(t, files, 1)
		info, err := os.Stat(files[0])
		require.NoError(t, err)
		return files[0], info
	}
	path, first := run()
	_, second := run()
	require.True(t, os.SameFile(first, second), "nothing new was translated")

	require.NoError(t, os.Truncate(path, first.Size()/2))
	_, third := run()
	require.Equal(t, first.Size(), third.Size(), "a damaged file is replaced")
}

func TestWhatCannotBeTranslatedIsNoCrash(t *testing.T) {
	skipWithoutTranslation(t)
	module, err := wasm.Parse(slices.Clone(helloModule(t)))
	require.NoError(t, err)
	imports, err := module.Imports()
	require.NoError(t, err)
	start, _ := module.Export("_start", wasm.FunctionKind)
	copy(module.Bodies[int(start)-len(imports)], "\x00\xfd\x0d") // no locals; i8x16.shuffle
	state, _ := runOnce(t, t.TempDir(), module.Encode())
	require.False(t, state.Exited)
	require.ErrorContains(t, state.Failed,
		"unsupported instruction 0xfd 13; MUSTER_ENGINE=wazero selects another engine")
}

func TestUnknownEngineIsRefused(t *testing.T) {
	t.Setenv(EngineVariable, "wasero")
	_, err := NewEngine(t.TempDir())
	require.EqualError(t, err, `MUSTER_ENGINE is "wasero", but must be wazero, checked, no-rebuild or empty`)
	t.Setenv(EngineVariable, "no-rebuild")
	require.NoError(t, checkChoice())
}

// TestLittleAddressSpace runs itself under a limit.
func TestLittleAddressSpace(t *testing.T) {
	slow.Test(t, "it starts another test process")
	const little = "MUSTER_TEST_LITTLE_ADDRESS_SPACE"
	module := helloModule(t)
	if os.Getenv(little) == "" {
		command := exec.Command("sh", "-c",
			`ulimit -v 7000000 && exec "$0" -test.run '^TestLittleAddressSpace$'`, os.Args[0])
		command.Env = append(os.Environ(), little+"=1", EngineVariable+"=")
		out, err := command.CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.Contains(t, string(out), "muster: using wazero, which is slower: reserving addresses for machine code")
		return
	}
	cache, err := DefaultCache()
	require.NoError(t, err)
	state, used := runOnce(t, cache, module)
	require.Equal(t, State{Until: state.Until}, state)
	require.IsType(t, &wazeroInstance{}, used)
}

func TestFinishedModuleIsCached(t *testing.T) {
	module := helloModule(t)
	parsed, err := wasm.Parse(module)
	require.NoError(t, err)
	code := &Code{engine: &Engine{cache: t.TempDir()}, wasm: module, parsed: parsed}
	finish := func() ([]byte, string, os.FileInfo) {
		finished, err := code.forWazero(t.Context())
		require.NoError(t, err)
		path := filepath.Join(code.engine.cache, "finished", code.cacheName())
		info, err := os.Stat(path)
		require.NoError(t, err)
		return finished, path, info
	}
	want, path, first := finish()
	finisher, err := restructure.NewFinisher(want)
	require.NoError(t, err)
	require.Nil(t, finisher, "no function is pending")
	cached, _, second := finish()
	require.True(t, os.SameFile(first, second) && bytes.Equal(want, cached))

	require.NoError(t, os.Truncate(path, first.Size()/2))
	again, _, third := finish()
	require.True(t, bytes.Equal(want, again))
	require.Equal(t, first.Size(), third.Size(), "a damaged file is replaced")
}
