package against

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/scenarios"
)

func withFaults(name string, kinds ...run.Kind) *candidate {
	c := &candidate{scenario: scenarios.Scenario{Name: name}, seed: 1}
	for _, kind := range kinds {
		c.scenario.Plan = append(c.scenario.Plan, scenarios.Step{Fault: scenarios.Fault{Kind: kind}})
	}
	return c
}

func TestDrawnCasesAreNamedAfterTheirFaults(t *testing.T) {
	const drawn = facts.SearchedScenario
	var started []*candidate
	for _, c := range []struct {
		of   *candidate
		want string
	}{
		{withFaults(drawn), "no-faults"},
		{withFaults(drawn, run.KindKill, run.KindRestart, run.KindKill), "kill"},
		{withFaults(drawn, run.KindKill), "kill-2"},
		{withFaults("case-45c38a83", run.KindKill), "kill-3"}, // an older build has saved it
		{withFaults(drawn, run.KindIsolate, run.KindClockJump, run.KindHeal), "isolate+clock-jump"},
		{withFaults(drawn, run.KindCut, run.KindKill, run.KindPause, run.KindCrash), "cut+kill+pause+more"},
		{withFaults("mine", run.KindKill), "mine"},
	} {
		c.of.labelAmong(started)
		started = append(started, c.of)
		require.Equal(t, c.want, c.of.name())
	}
}

func TestARegressionKeepsBothRunsAndAPlainFile(t *testing.T) {
	s, c := stage(t), withFaults(facts.SearchedScenario, run.KindKill, run.KindRestart)
	c.labelAmong(nil)
	s.first(c, took(2000), took(2000, verdict.Durable))
	for !s.confirmedEnough() {
		next := c.task(true)
		next.base = took(2000)
		next.changed = took(2000, verdict.Durable)
		next.changed.Sample.Seed = next.seed
		s.record(next)
	}
	_, text := s.result(t)
	require.Contains(t, text, "  case     kill, seed 1.\n")
	require.Contains(t, text, "  repeat   muster simulate kill-seed1.json --seed 1 --seeds 1 --against main\n")
	require.Equal(t, []run.Folder{"kill-seed1", "base/kill-seed1"}, s.repeated)
	saved, err := os.ReadFile("kill-seed1.json")
	require.NoError(t, err)
	require.True(t, json.Valid(saved), string(saved))
}

func TestAChangedLineIsNamedFromTheWorkingDirectory(t *testing.T) {
	s := stage(t)
	here, err := os.Getwd()
	require.NoError(t, err)
	s.builds.Paths = map[string]string{"shop/store/log.go": here + "/store/log.go", "lib@v1/a.go": here + "/../a.go"}
	require.Equal(t, "store/log.go:8-12 in Append", s.withLocalFile("shop/store/log.go:8-12 in Append"))
	require.Equal(t, "lib@v1/a.go", s.localFile("lib@v1/a.go"))
	require.Equal(t, "unknown.go", s.localFile("unknown.go"))
}

// Their files define scenarios of the same name, which one command would refuse.
func TestEachDrawnSuspectIsDecidedByItsOwnCommand(t *testing.T) {
	s := stage(t)
	for _, kind := range []run.Kind{run.KindKill, run.KindPause} {
		c := withFaults(facts.SearchedScenario, kind)
		c.labelAmong(s.started)
		s.first(c, took(2000), took(9000))
	}
	_, text := s.result(t)
	require.Regexp(t, `To decide:\n( +muster simulate (kill|pause)-seed\d\.json --seed .*\n){2}\n`, text)
}
