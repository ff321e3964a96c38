package live

import (
	"encoding/json"
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest"
)

// scripted returns a scenario whose workload is testdata/script: one client that does one thing after another.
func scripted() scenarios.Scenario {
	s := brief()
	s.Name, s.Claim = "scripted", "A registry does the same on every stage."
	s.Cluster, s.Plan, s.Bounds = scenarios.Nodes(3), nil, history.Bounds{}
	s.Lasts = 20 * time.Second
	return s
}

// TestStagesLeaveTheSameHistory holds the simulated stage against the live one: the same nodes and the same script must
// leave the same history, but for times and addresses.
func TestStagesLeaveTheSameHistory(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)

	binaries := programsForTest(t)
	binaries.Workload = filepath.Join(t.TempDir(), "script")
	out, err := exec.CommandContext(ctx, "go", "build", "-o", binaries.Workload, "./testdata/script").CombinedOutput()
	require.NoError(t, err, "%s", out)

	guests, err := simulated.BuildPrograms(ctx, root)
	require.NoError(t, err)
	script, err := guest.Build(ctx, guest.Options{
		Package: "./testdata/script", Cache: filepath.Join(root, "build", "guests"), Tags: simulated.Tags,
	})
	require.NoError(t, err)
	require.NoError(t, guests.UseWorkload(ctx, script))
	want := lines(t, historyOn(t, simulated.New(guests, simulated.Options{}), scripted()))
	real := historyOn(t, awaitsClients{newStage(Options{Programs: binaries, Loopback: true})}, scripted())
	require.Equal(t, want, lines(t, real))

	calls := map[string]int{}
	for _, record := range real {
		calls[string(record.Call)+" "+string(record.Phase)]++
	}
	require.Equal(t, "nowhere", real[len(real)-1].Node, "the script came to its end")
	for _, call := range []string{"register ok", "register fail", "update ok", "deregister ok", "beat ok", "beat fail",
		"query ok", "query fail",
		"observe ok", "create-service ok", "create-service fail", "delete-service ok",
		"delete-service fail", "list-services ok"} {
		require.NotZero(t, calls[call], "no %q among %v", call, calls)
	}
}

// lines writes records as a history does, where differences are easier to read.
func lines(t *testing.T, records []model.Record) []string {
	var all []string
	for _, record := range records {
		line, err := json.Marshal(record)
		require.NoError(t, err)
		all = append(all, string(line))
	}
	return all
}

// addresses of nodes and of connections, which differ from stage to stage.
var addresses = regexp.MustCompile(`(127\.\d+\.\d+\.\d+|10\.0\.0\.\d+)(:\d+)?`)

// historyOn runs the script on a stage and returns its history without times and addresses.
func historyOn(t testing.TB, stage execution.Stage, scenario scenarios.Scenario) []model.Record {
	folder := run.Folder(t.TempDir())
	_, err := execution.Drive(t.Context(), stage, resolved(t, scenario, 1), folder)
	require.NoError(t, errors.Join(err, stage.Close()))
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	for i := range history.Records {
		record := &history.Records[i]
		record.T = 0
		record.Error = addresses.ReplaceAllString(record.Error, "ADDRESS")
	}
	return history.Records
}
