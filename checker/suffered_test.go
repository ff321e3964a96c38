package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestHarmCountsDuringFaults(t *testing.T) {
	a, b := instance(1, "1"), instance(2, "1")
	// wrongFor lets three nodes list something for ten seconds of a fault.
	wrongFor := func(s *sketch, listed ...model.Instance) []float64 {
		s.registers("c1", a, 1, 1.1).registers("c2", b, 1, 1.1).deregisters("c2", b, 2, 2.1).fault(run.KindCut, 19, 31)
		all := s.allObserve(3, 20, a).allObserve(20, 30, listed...).allObserve(30, 60, a).values()
		const unit = "_instance_seconds"
		return []float64{all["missing"+unit], all["unhealthy"+unit], all["dead"+unit], all["stale"+unit]}
	}
	require.Equal(t, []float64{0, 0, 0, 0}, wrongFor(ephemeralSketch(60), a))
	require.Equal(t, []float64{30, 0, 0, 0}, wrongFor(ephemeralSketch(60)))
	require.Equal(t, []float64{0, 30, 30, 0}, wrongFor(ephemeralSketch(60), sick(a), b))
	require.Equal(t, []float64{0, 0, 0, 60}, wrongFor(persistentSketch(), b))
	require.Empty(t, persistentSketch().values(), "nobody looked")
}

func TestPushDelay(t *testing.T) {
	v1, v2 := instance(1, "1"), instance(1, "2")
	written := func() *sketch { return ephemeralSketch(60).pushed("s1", 1).registers("e1", v1, 9, 10) }
	for name, c := range map[string]struct {
		*sketch
		median, longest float64
	}{
		"pushed":               {written().pushed("s1", 10.2).pushed("s1", 10.5, v1).pushed("s1", 12, v1), 500, 500},
		"before the answer":    {written().pushed("s1", 9.5, v1), 0, 0},
		"never":                {written(), 50_000, 50_000},
		"hidden by the next":   {written().registers("e1", v2, 20, 21).pushed("s1", 22, v2), 12_000, 12_000},
		"a write of no change": {written().pushed("s1", 11, v1).registers("e1", v1, 20, 21), 1000, 1000},
		"a deregistration": {
			written().pushed("s1", 11, v1).deregisters("e1", v1, 20, 21).pushed("s1", 24), 1000, 3000,
		},
	} {
		delay := c.values()
		require.Equal(t, []float64{c.median, c.longest},
			[]float64{delay["push_delay_p50_ms"], delay["push_delay_max_ms"]}, name)
	}
}

func TestProbeIsMeasuredButNotJudged(t *testing.T) {
	s := persistentSketch()
	for sent := 1.0; sent < 20; sent += 0.25 {
		phase, takes := model.OK, 0.01
		if 10 <= sent && sent < 12 {
			phase, takes = model.Unknown, 3
		}
		s.does("failover-n1", model.ProbeWrite, "n1", sent, sent+takes, phase, func(_, _ *model.Record) {})
	}
	require.Empty(t, s.input().indexed().Operations())
	require.Equal(t, 2010.0, s.values()["probe_outage_longest_ms"], "the timeout must not count")

	s.does("auditor", model.ListServices, "n1", 30, 31, model.OK, func(invoked, completed *model.Record) {
		invoked.Service, completed.Names = s.service.Scope(), []string{s.service.Name}
	})
	require.Equal(t, Holds, s.judged(t, Scoped).Outcome, "its service is no leak")
}

func TestFirstElection(t *testing.T) {
	s := persistentSketch()
	for i, state := range []string{"candidate", "leader", "leader"} {
		s.logs(float64(i+1), "n1", run.EventRaftState, map[string]any{"state": state})
	}
	require.Equal(t, []measure.Figure{{Name: "first_election_ms", Value: 2000, Unit: "ms", LowerIsBetter: true}},
		Measure(s.input()).Values)
}
