package operated

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/runbook"
	"muster/internal/runner/system/source"
)

func TestWithoutConsentOnlyScenariosWithoutFaultsRun(t *testing.T) {
	spec := source.Spec{Live: true, Target: []string{"http://127.0.0.1:1", "http://127.0.0.2:1", "http://127.0.0.3:1"}}
	path := filepath.Join(t.TempDir(), "pause.yaml")
	require.NoError(t, os.WriteFile(path, []byte(`
nodes: [{address: "127.0.0.1:1"}, {address: "127.0.0.2:1"}, {address: "127.0.0.3:1"}]
faults: {pause: {run: [echo, "{node}"], undo: [echo, "{node}"]}}`), 0o666))
	pauses, err := runbook.Read(path, Hosts(spec.Target))
	require.NoError(t, err)

	for _, c := range []struct {
		cluster              Cluster
		chosen, runs, notice string
	}{
		{Cluster{}, "calm", "calm", ""},
		{Cluster{Commands: pauses, AllowsFaults: true}, "node-paused", "node-paused", ""},
		{Cluster{Commands: pauses, AllowsFaults: true}, "failover", "node-paused", ""},
		{Cluster{}, "leader-killed node-paused", "",
			"NO FAULT WAS TESTED. Not run: leader-killed, node-paused. " +
				"--commands FILE --allow-faults (for make: COMMANDS=FILE ALLOW_FAULTS=1) would add leader-killed and " +
				"node-paused. FILE must have your commands for kill and pause; see docs/your-cluster.md."},
		// Consent is not offered for what would still not run: the file has no kill, and split needs five nodes.
		{Cluster{Commands: pauses}, "leader-killed silent-clients node-paused", "silent-clients",
			"NO FAULT WAS TESTED. Not run: leader-killed, node-paused. " +
				"--allow-faults (for make: ALLOW_FAULTS=1) would add node-paused."},
		{Cluster{}, "split calm", "calm", "NO FAULT WAS TESTED. Not run: split."},
	} {
		chosen, err := spec.FindScenarios(strings.Fields(c.chosen))
		require.NoError(t, err)
		c.cluster.Spec = spec
		selected := c.cluster.Select(chosen, []uint64{1}, "--")
		var runs []string
		for _, s := range selected.Scenarios {
			runs = append(runs, s.Name)
		}
		require.Equal(t, c.runs, strings.Join(runs, " "))
		require.Equal(t, c.notice, strings.Join(strings.Fields(selected.Notice), " "))
	}
}
