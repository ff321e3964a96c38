package cpuprofile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/pprof/profile"
	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

func TestProfileHasWholeStacks(t *testing.T) {
	slow.Test(t, "it profiles seconds of computing")
	if err := machine.Translates(); err != nil {
		t.Skipf("run this on linux/amd64 without MUSTER_ENGINE: %v", err)
	}
	built, err := guest.Build(t.Context(),
		guest.Options{Package: "../testdata/busy", Cache: "../../build/guests"})
	require.NoError(t, err)
	program, err := sim.Load(t.Context(), built)
	require.NoError(t, err)
	run := func() any {
		w, err := sim.New(sim.Options{Seed: 1})
		require.NoError(t, err)
		defer w.Close()
		_, err = w.Boot("n1", program)
		require.NoError(t, err)
		require.NoError(t, w.Run(time.Hour))
		return w.TraceHash()
	}
	expected := run()

	path := filepath.Join(t.TempDir(), "cpu.prof")
	finish, err := Start(path)
	require.NoError(t, err)
	_, err = Start(path)
	require.ErrorContains(t, err, "already")
	got := run()
	require.NoError(t, finish())
	require.Equal(t, expected, got, "sampling changes nothing")

	content, err := os.ReadFile(path)
	require.NoError(t, err)
	p, err := profile.ParseData(content)
	require.NoError(t, err)
	var callers []string
	for _, s := range p.Sample {
		require.Equal(t, []string{"n1"}, s.Label["machine"])
		var stack []string
		for _, l := range s.Location {
			stack = append(stack, l.Line[0].Function.Name)
		}
		if at := slices.Index(stack, "main.(*worker).churn"); at >= 0 {
			f := s.Location[at].Line[0].Function
			require.Equal(t, "muster/sim/testdata/busy/main.go", f.Filename)
			require.EqualValues(t, 13, f.StartLine)
			require.Len(t, stack[at:], 5, stack)
			require.Equal(t, []string{"main.(*worker).rest", stack[at+2], "main.main.func1", "runtime.goexit"},
				stack[at+1:])
			callers = append(callers, stack[at+2])
		}
	}
	require.Contains(t, callers, "main.heavy")
	require.Subset(t, []string{"main.heavy", "main.light"}, callers)
}

func TestAnEmptyProfileReplacesNothing(t *testing.T) {
	if err := machine.Translates(); err != nil {
		t.Skipf("run this on linux/amd64 without MUSTER_ENGINE: %v", err)
	}
	existing, missing := filepath.Join(t.TempDir(), "old.prof"), filepath.Join(t.TempDir(), "new.prof")
	require.NoError(t, os.WriteFile(existing, []byte("old"), 0o644))
	for _, path := range []string{existing, missing} {
		finish, err := Start(path)
		require.NoError(t, err)
		require.ErrorIs(t, finish(), ErrEmpty)
	}
	content, err := os.ReadFile(existing)
	require.NoError(t, err)
	require.Equal(t, "old", string(content))
	require.NoFileExists(t, missing)
}

func TestRefusals(t *testing.T) {
	path := filepath.Join(t.TempDir(), "missing", "cpu.prof")
	if machine.Translates() == nil {
		_, err := Start(path)
		require.ErrorIs(t, err, os.ErrNotExist)
	}
	t.Setenv("MUSTER_ENGINE", "wazero")
	_, err := Start(path)
	require.ErrorContains(t, err, "cannot be profiled on wazero, which is used because MUSTER_ENGINE is wazero")
}
