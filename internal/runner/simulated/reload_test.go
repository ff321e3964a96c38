package simulated_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest"
)

func TestANodeThatIsStartingReloadsOnceItListens(t *testing.T) {
	programs := guests(t).Clone()
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	node, err := guest.Build(t.Context(), guest.Options{
		Package: "./testdata/slowstart", Cache: filepath.Join(root, "build", "guests"), Tags: simulated.Tags,
	})
	require.NoError(t, err)
	require.NoError(t, programs.UseNode(t.Context(), "slowstart", node))

	const boot, retry = 4 * time.Second, 10 * time.Millisecond
	at := scenarios.At
	failpoint := scenarios.Failpoint("liveness/neverExpire", one)
	for name, c := range map[string]struct {
		steps []scenarios.Step
		// reloads holds the times at which n1 reloads.
		reloads []time.Duration
	}{
		"a move":      {[]scenarios.Step{at(boot, scenarios.Move(two))}, []time.Duration{boot + 4*retry}},
		"a removal":   {[]scenarios.Step{at(boot, scenarios.RemoveNode(three))}, []time.Duration{boot + 4*retry}},
		"a failpoint": {[]scenarios.Step{at(boot+retry, failpoint)}, []time.Duration{boot + 4*retry}},
		"started up":  {[]scenarios.Step{at(boot+time.Second, failpoint)}, []time.Duration{boot + time.Second}},
		"another boot": {[]scenarios.Step{
			at(boot, failpoint), at(boot, scenarios.Kill(one)), at(boot, scenarios.Restart(one)),
		}, nil},
	} {
		plan := []scenarios.Step{at(3*time.Second, scenarios.Kill(one, two)), at(boot, scenarios.Restart(one))}
		stage, folder := simulated.New(programs, simulated.Options{}), run.Folder(t.TempDir())
		_, err := execution.Drive(t.Context(), stage, resolved(t, short(append(plan, c.steps...)...), 1), folder)
		require.NoError(t, err, name)
		require.NoError(t, stage.Close())
		lines, err := folder.ReadLogs("n1")
		require.NoError(t, err)
		var reloads []time.Duration
		for _, line := range lines {
			if line.Text == "reloading" {
				reloads = append(reloads, line.T.Truncate(retry))
			}
		}
		require.Equal(t, c.reloads, reloads, name)
	}
}
