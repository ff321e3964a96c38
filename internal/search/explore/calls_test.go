package explore

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/model"
	"muster/model/run"
	"muster/registries/etcd"
	"muster/scenarios"
)

func TestEachKindOfFaultHitsACallOfARecovery(t *testing.T) {
	const restart = 8 * time.Second
	s, random := opened(t, t.TempDir()), rand.New(rand.NewPCG(1, 1))
	survey := small(scenarios.Plan{
		scenarios.At(7*time.Second, scenarios.Kill(scenarios.Node(2))),
		scenarios.At(restart, scenarios.Restart(scenarios.Victims)),
	}, writers)
	survey.Survey = true
	parent, err := s.Try(t.Context(), survey)
	require.NoError(t, err)
	at := slices.IndexFunc(parent.Calls, func(m Moment) bool { return strings.Contains(m.Label, "storage.lockFile") })
	require.GreaterOrEqual(t, at, 0, "a node locks its folder when it starts")
	m := parent.Calls[at]
	for _, kind := range []run.Kind{
		run.KindFailCall, run.KindCrashAfterCall, run.KindFailCall, run.KindCrashBeforeCall, run.KindStallCall,
	} {
		b, possible := s.aimAtCall(survey, m, random)
		require.True(t, possible, kind)
		b.Target = m.Label
		forked, err := s.run(t.Context(), round{trunk: survey, branches: []branch{b}})
		require.NoError(t, err)
		require.NoError(t, s.corpus.Record(forked))
		require.NoError(t, domain{}.CheckEntry(forked[0]))
		require.Nil(t, forked[0].Failure, kind)
		require.Contains(t, forked[0].Held, verdict.Durable, kind)

		running, err := s.begin(t.Context(), b.Case, scenarios.NoFolder)
		require.NoError(t, err)
		result, in := runner.Conclude(t.Context(), running)
		require.Equal(t, kind, in.Plan.Injections[2].Kind)
		require.Contains(t, in.Plan.Injections[2].Evidence, "hit the "+m.Label)
		alone, err := entryOf(running, b.Case, Coverage{}, result, in)
		require.NoError(t, err)
		require.Equal(t, alone, forked[0], "the saved scenario repeats the fork")
	}
}

func TestACaseOfAnotherBuildStillHitsItsFunction(t *testing.T) {
	for _, call := range []string{"sync in storage.syncFolder@00000000", "sync in nothing@00000000"} {
		entry, err := opened(t, t.TempDir()).Try(t.Context(), small(scenarios.Plan{
			scenarios.At(6*time.Second, scenarios.Kill(scenarios.Node(2))),
			scenarios.At(7*time.Second, scenarios.Restart(scenarios.Victims)),
			scenarios.At(7*time.Second, scenarios.StallCall(scenarios.Node(2), call, time.Second)),
		}, writers))
		require.NoError(t, err)
		require.NotContains(t, entry.Scenario.Plan[2].Fault.Call, "@")
		require.Equal(t, strings.Contains(call, "nothing"), entry.missed, call)
	}
}

func TestSurveysAndTheirVariationsAreValid(t *testing.T) {
	for name, space := range map[string]Space{
		"own": {}, "gRPC": {Protocol: model.GRPC}, "nacos1": {Profile: scenarios.Nacos1}, "as Nacos": {AsNacos: true},
		"etcd": {Registry: etcd.Registry{}},
	} {
		s, random, surveys := dry(Options{Space: space}), rand.New(rand.NewPCG(1, 1)), 0
		for range 30 {
			c, possible := space.drawSurvey(random)
			if !possible {
				continue
			}
			c, surveys = s.planner(c, random).finish(c.from()), surveys+1
			require.NoError(t, c.validate(), name)
			at := c.from() + 1 + time.Duration(random.Int64N(int64(c.load().Stop-c.from()-1)))
			b, possible := s.aimAtCall(c, Moment{At: at, Node: 1, Label: "sync in f@01234567"}, random)
			require.True(t, possible, "%s: %v", name, b.validate())
			requireHealed(t, b.Case)
			require.GreaterOrEqual(t, b.Scenario.Lasts-b.Until, c.Scenario.Lasts-c.Until, "the time to recover stays")
			s.corpus.targets.calls["sync in f"]++
		}
		require.Positive(t, surveys, name)
	}
}
