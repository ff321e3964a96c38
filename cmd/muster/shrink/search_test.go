package shrink

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/internal/runner/runnertest"
	"muster/model"
	"muster/model/explanation"
	"muster/scenarios"
)

func TestShrinkingStartsFromTheBeginningThatFails(t *testing.T) {
	t.Parallel()
	const lasts = 80 * time.Second
	for killedAt, want := range map[time.Duration]time.Duration{12 * time.Second: lasts / 4, 60 * time.Second: lasts} {
		s := runnertest.Brief()
		s.Cluster = scenarios.Nodes(1)
		s.Load.OperationsPerSecond = 4
		s.Load.EphemeralClients = 0
		s.Load.Variety = model.Variety{CanaryAt: 70 * time.Second, QuietFrom: 70 * time.Second, QuietFor: time.Second}
		s.Lasts = lasts
		s.Objectives = measure.Objectives{WriteOutage: new(2 * time.Second)}
		s.Plan = scenarios.Plan{
			scenarios.At(killedAt, scenarios.Kill(scenarios.Any)),
			scenarios.At(killedAt+5*time.Second, scenarios.Restart(scenarios.Victims)),
		}
		r := Runner{Failure: Failure{System: runnertest.Own(t), Property: "write_outage", Scenario: s}}
		defer r.Close()
		require.NoError(t, r.Reproduce(t.Context()))
		require.NoError(t, r.FindCause(t.Context(), func() bool { return true }))
		start, err := r.Start(t.Context())
		require.NoError(t, err)
		require.Equal(t, want, start.End())

		// An outage of the other path would be another failure.
		other := r.First
		impact := measured(other.verdict)
		require.Equal(t, "raft", impact.Path)
		impact.Path = "distro"
		other.verdict.Objective = &verdict.Objective{Measured: &impact}
		isKept, _, err := r.HasCause(t.Context(), s, 0, other)
		require.NoError(t, err)
		require.False(t, isKept)

		// No timer cures the outage, so no beginning has this cause.
		r.Cause.Needs = []explanation.Need{{Shorter: "nacos.naming.client.expired.time=6000", Passed: 3}}
		start, err = r.Start(t.Context())
		require.NoError(t, err)
		require.Equal(t, lasts, start.End())
	}
}
