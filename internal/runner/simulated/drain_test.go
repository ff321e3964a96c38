package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// reconnecting returns a run in which ten clients lose their connections five times.
func reconnecting(defects ...string) scenarios.Scenario {
	s := short()
	s.Profiles, s.Cluster = []scenarios.Profile{scenarios.Nacos2}, s.Cluster.With(defects...)
	s.Load.EphemeralClients, s.Load.PersistentClients, s.Load.PersistentServices = 10, 0, 0
	s.Load.OperationsPerSecond = 5
	s = s.Over(model.GRPC)
	for i := range time.Duration(5) {
		s.Plan = append(s.Plan, scenarios.At((5+3*i)*time.Second,
			scenarios.ResetConnections(scenarios.Side(scenarios.Clients), scenarios.Side(scenarios.Others))))
	}
	s.Lasts, s.Expect = 21*time.Second, scenarios.Expect{verdict.Released: verdict.Holds}
	return s
}

func TestLeaksAreFound(t *testing.T) {
	slow.Test(t, "it makes several runs")
	for defect, leaked := range map[string]string{
		"":                  "",
		"rpc/leakGoroutine": "goroutines",
		"rpc/leakSocket":    "sockets and files",
		"rpc/leakTimer":     "bytes of heap",
		"rpc/leakEntry":     "entries of connections",
	} {
		t.Run(defect, func(t *testing.T) {
			t.Parallel()
			scenario, want := reconnecting(defect), verdict.Violated
			if defect == "" {
				scenario, want = reconnecting(), verdict.Holds
			}
			folder, err := drive(t.Context(), t, scenario)
			require.NoError(t, err)
			verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
			require.NoError(t, err)
			require.Equal(t, want, verdicts[0].Outcome, verdicts[0].Reason)
			require.Contains(t, verdicts[0].Reason, leaked)
		})
	}
}

func TestManyConnectionsLeaveOnlyDescriptorsOfGoroutines(t *testing.T) {
	slow.Test(t, "it simulates many clients")
	t.Parallel()
	s := reconnecting()
	s.Cluster, s.Plan, s.Load.EphemeralClients = scenarios.Nodes(1), nil, 200
	folder, err := drive(t.Context(), t, s)
	require.NoError(t, err)
	verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	require.Equal(t, verdict.Holds, verdicts[0].Outcome, verdicts[0].Reason)
	require.Contains(t, verdicts[0].Reason, "allowed: ended-goroutines")
}

// Sampling leaves the run as it is, and gives the same figures in a fork.
func TestDrainIsNotPartOfTheRun(t *testing.T) {
	plain, sampled := short(), short()
	sampled.Expect = scenarios.Expect{verdict.Released: verdict.Holds}
	trunk := begin(t, plain, 1, trace.None)
	require.NoError(t, trunk.To(t.Context(), 6*time.Second))
	fork, err := trunk.Fork(resolved(t, sampled, 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	without, forked, whole := end(t, trunk), end(t, fork), end(t, begin(t, sampled, 1, trace.None))
	require.Nil(t, without.Drain)
	require.Equal(t, without.TraceHash, whole.TraceHash)
	require.Len(t, whole.Drain.Left, 3)
	require.Positive(t, whole.Drain.Left[0].Persistent)
	require.Equal(t, whole.Drain, forked.Drain)
}
