package findings_test

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/findings"
	"muster/internal/runner/programs"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// drive runs a scenario on a build of a finding's server. It shares the built servers with the muster command.
func drive(t *testing.T, f findings.Finding, build findings.Build, s scenarios.Scenario) (run.Folder, run.Run) {
	cache, err := programs.Cache()
	require.NoError(t, err)
	built, err := f.Programs(t.Context(), build, "../../..", cache, os.Stderr)
	require.NoError(t, err)
	folder, stage := run.Folder(t.TempDir()), simulated.New(built, simulated.Options{})
	made, err := execution.Drive(t.Context(), stage, runnertest.Resolved(t, s, 1), folder)
	require.NoError(t, errors.Join(err, stage.Close()))
	return folder, made
}

// runStore runs three servers of a store for 30 s with the given faults.
func runStore(t *testing.T, name string, plan ...scenarios.Step) run.Folder {
	store, err := findings.Find(name)
	require.NoError(t, err)
	s := store.Scenario
	s.Plan, s.Load.Stop, s.Lasts = plan, 25*time.Second, 30*time.Second
	folder, _ := drive(t, store, store.Has, s)
	return folder
}

func TestNATSMayAssertAboutAFaultyDisk(t *testing.T) {
	slow.Test(t, "it builds nats-server")
	folder := runStore(t, "nats-store",
		scenarios.At(15*time.Second, scenarios.DiskErrors(scenarios.Node(1), 0.5)),
		scenarios.At(20*time.Second, scenarios.DiskRepair(scenarios.Victims)))
	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	asserted := func() verdict.Verdict {
		verdicts := checker.Judge(t.Context(), in, nil)
		at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Asserted })
		require.GreaterOrEqual(t, at, 0)
		return verdicts[at]
	}
	got := asserted()
	require.Equal(t, verdict.Holds, got.Outcome, "%v", got.Evidence)
	require.Contains(t, got.Reason, "allowed: failed-disk-call")
	t.Log(got)

	history.RecordTolerances(&in.Run, nil)
	require.Equal(t, verdict.Violated, asserted().Outcome)
}

// With ETCD_VERIFY=all, it would wait for the lock of its own database instead.
func TestEtcdExitsAfterAFailedStart(t *testing.T) {
	slow.Test(t, "it builds etcd")
	node := scenarios.Node(1)
	folder := runStore(t, "etcd-store",
		scenarios.At(10*time.Second, scenarios.Kill(node)), scenarios.At(11*time.Second, scenarios.Restart(node)),
		scenarios.At(11*time.Second, scenarios.FailCall(node, "write in fileutil.IsDirWriteable")))
	lines, err := folder.ReadLogs("n1")
	require.NoError(t, err)
	require.Contains(t, lines[len(lines)-1].Text, `"level":"fatal"`)
	for _, line := range lines {
		require.NotContains(t, line.Text, "verification of persisted state")
	}
}
