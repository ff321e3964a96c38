package live

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// No disk is mounted for a plan whose disk faults are all skipped, but its repair is still injected.
func TestRepairWithoutADiskDeletesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("filler", nil, 0o666))
	stage := newStage(Options{})
	stage.host, stage.processes["n1"] = &loopback{}, &process{name: "n1"}
	_, err := stage.Inject(t.Context(),
		execution.Injection{Number: 1, Kind: run.KindDiskRepair, Machines: []string{"n1"}})
	require.NoError(t, err)
	require.FileExists(t, "filler")
}
