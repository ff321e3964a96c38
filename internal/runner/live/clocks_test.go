package live

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/fakeclock"
	"muster/model/run"
	"muster/registries/leftovers"
	"muster/registries/zookeeper"
	"muster/scenarios"
)

// A program with a node's environment reads the time that the faults have set.
func TestClocksOfJavaServersLie(t *testing.T) {
	if fakeclock.FakeTimeLibrary() == "" {
		t.Skip("SKIPPED: libfaketime is missing: apt-get install libfaketime")
	}
	stage := newStage(Options{Release: &Release{Registry: zookeeper.Registry{}}})
	stage.host, stage.began, stage.mark = &loopback{}, time.Now(), &leftovers.Mark{Folder: t.TempDir()}
	stage.processes["n1"], stage.processes["clients"] = &process{}, &process{}
	require.NoError(t, stage.fakeClocks([]string{"n1"}, []run.Kind{run.KindClockJump}))
	for i, step := range []struct {
		kind         run.Kind
		offset, skew time.Duration
	}{
		{run.KindClockOffset, time.Hour, time.Hour},
		{run.KindClockJump, -3 * time.Hour, -2 * time.Hour},
		{run.KindClockReset, 0, 0},
	} {
		_, err := stage.Inject(t.Context(), execution.Injection{
			Number: i + 1, Kind: step.kind, Machines: []string{"n1"},
			Parameters: scenarios.Parameters{Offset: step.offset},
		})
		require.NoError(t, err)
		date := exec.Command("date", "+%s")
		date.Env = stage.processes["n1"].environment
		printed, err := date.Output()
		require.NoError(t, err)
		seconds, err := strconv.ParseInt(strings.TrimSpace(string(printed)), 10, 64)
		require.NoError(t, err)
		require.WithinDuration(t, time.Now().Add(step.skew), time.Unix(seconds, 0), 10*time.Minute, step.kind)
		require.Equal(t, step.skew, stage.Clocks()[0].Offset)
	}
	_, err := stage.Inject(t.Context(),
		execution.Injection{Number: 4, Kind: run.KindClockFreeze, Machines: []string{"clients"}})
	require.ErrorIs(t, err, execution.ErrUnsupported)
}
