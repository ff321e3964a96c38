package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/pprof/profile"
	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/testing/slow"
	"muster/sim/machine"
)

func TestCPUProfileRepeatsAFinishedRun(t *testing.T) {
	slow.Test(t, "it simulates a minute twice")
	if err := machine.Translates(); err != nil {
		t.Skipf("run this on linux/amd64 without MUSTER_ENGINE: %v", err)
	}
	out, path := t.TempDir(), filepath.Join(t.TempDir(), "cpu.prof")
	for _, more := range [][]string{nil, {"--cpuprofile", path}} {
		code, _, stderr := invoke(t, append([]string{"simulate", "calm", "--out", out}, more...)...)
		require.Equal(t, exit.OK, code, stderr)
		require.NotContains(t, stderr, "keeping")
	}
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	p, err := profile.ParseData(content)
	require.NoError(t, err)
	require.Contains(t, p.String(), "net/http.(*conn).serve")
}
