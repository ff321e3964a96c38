package checker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model/run"
)

// builtIn returns a simulated run of a built-in scenario on another registry, whose one fault had no effect.
func builtIn(kind run.Kind) *sketch {
	s := on("simulated", under(`{"load": {}, "plan": [{}]}`, busy(50).fault(kind, 1, 1)))
	s.in.Run.Definition = "1a2b3c"
	s.in.Run.Options = map[string]string{run.OptionRegistry: "mine@local"}
	s.in.Plan.Injections[0].HadEffect = false
	s.in.Plan.Injections[0].Evidence = "0 sockets reset"
	return s
}

func TestAFaultThatCannotTouchASystemMakesABuiltInScenarioInapplicable(t *testing.T) {
	expected := map[Property]Outcome{Linearizable: Holds, Exercised: Holds}
	in := builtIn(run.KindReset).input()
	verdicts := Judge(t.Context(), in, expected)
	require.Equal(t, "reset-connections n1 at 1.000 s had no effect: 0 sockets reset", WhyNotApplicable(verdicts))
	require.Equal(t, exit.OK, exit.ForRun(in.Run, true, verdicts))

	for name, change := range map[string]func(*sketch){
		"a user's file":      func(s *sketch) { s.in.Run.Definition = "" },
		"muster's node":      func(s *sketch) { s.in.Run.Options = nil },
		"real processes":     func(s *sketch) { on("live", s) },
		"a cut":              func(s *sketch) { s.in.Plan.Injections[0].Kind = run.KindIsolate },
		"a skipped fault":    func(s *sketch) { skippedFor(s, "there is no leader") },
		"a surveyed call":    func(s *sketch) { under(`{"plan": [{"fault": {"call": "sync in Add@3fa2c1d0"}}]}`, s) },
		"too few calls":      func(s *sketch) { s.in.Bounds.MinOperations = 1000 },
		"a missed condition": func(s *sketch) { s.sometimes(history.MemberDown) },
		"a violation":        func(s *sketch) { s.lists("c2", 6, 6.1) },
	} {
		s := builtIn(run.KindReset)
		change(s)
		in := s.input()
		verdicts := Judge(t.Context(), in, expected)
		assert.Empty(t, WhyNotApplicable(verdicts), name)
		assert.NotEqual(t, exit.OK, exit.ForRun(in.Run, true, verdicts), name)
	}
}

func TestAdviceDoesNotEditABuiltInScenario(t *testing.T) {
	missesCondition := builtIn(run.KindIsolate).sometimes(history.MemberDown)
	missesCondition.in.Plan.Injections[0].HadEffect = true
	for _, s := range []*sketch{builtIn(run.KindIsolate), missesCondition} {
		expected := map[Property]Outcome{Exercised: Holds, Expiry: Holds, Converged: Holds}
		for _, v := range Judge(t.Context(), s.input(), expected) {
			if v.Outcome == Undecided {
				assert.NotRegexp(t, `(of|to|from) plan|load\.|lasts to|from (expect|sometimes)|let the`, v.Reason)
				assert.Contains(t, v.Reason, "try other seeds")
			}
		}
		s.in.Run.Definition = ""
		assert.Regexp(t, "to plan|let the isolate step", s.judged(t, Exercised).Reason)
	}
}

func TestAStaleReadNamesTheElectionJustBeforeIt(t *testing.T) {
	for elected, isNamed := range map[float64]bool{79.5: true, 60: false} {
		s := persistentSketch().fault(run.KindIsolate, 5, 10).leadsTerm("n2", 1, 2).leadsTerm("n1", elected, 3)
		s.registers("c1", instance(1, "1"), 2, 2.1).lists("c2", 80, 80.1)
		first := s.judged(t, Linearizable).Incidents[0].Before.Events[0].Text
		assert.Equal(t, isNamed, first == "n1 became the leader at 79.5 s.", first)
	}
}
