package against

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// staged is a comparison whose runs the test supplies.
type staged struct {
	*comparison
	repeated []run.Folder
}

func stage(t *testing.T) *staged {
	t.Chdir(t.TempDir())
	s := &staged{comparison: &comparison{
		Options: Options{Limit: time.Minute}, folder: ".", began: time.Now(), named: source.Base{Argument: "main"},
		builds: builds{changed: &open.System{}}, worst: map[string]float64{}, failing: map[string]task{},
	}}
	s.rerun = func(_ context.Context, _ *open.System, j scenarios.Job) runner.Result {
		s.repeated = append(s.repeated, j.Folder)
		return runner.Result{Run: run.Run{Replay: "replay " + j.Scenario.Name}}
	}
	return s
}

// first records the first run of a case. Without a base, the time ends before the base has run it.
func (s *staged) first(of *candidate, base, changed *outcome) {
	s.started = append(s.started, of)
	t := of.task(false)
	t.changed, changed.Sample.Seed = changed, t.seed
	if s.record(t); base != nil {
		t = s.next()
		t.base = base
		s.record(t)
	}
}

// result returns the exit code and the printed report.
func (s *staged) result(t *testing.T) (int, string) {
	var text strings.Builder
	s.Show = func(result reports.Comparison, _ string) error { return result.WriteText(&text) }
	return exit.Code(s.report(t.Context(), nil)), text.String()
}

func took(ms float64, violated ...verdict.Property) *outcome {
	o := &outcome{}
	o.Sample.Figures = []measure.Figure{{Name: "election_ms", Value: ms, Unit: "ms", LowerIsBetter: true}}
	for _, property := range violated {
		o.Sample.Failures = append(o.Sample.Failures, regression.Failure{Property: property, Outcome: verdict.Violated})
	}
	return o
}

func TestAFailureThatTheBaseHasNotRunIsUndecided(t *testing.T) {
	s, cases := stage(t), named("fine broken")
	cases[1].minimum, cases[1].seed = 0, 7
	s.first(cases[0], took(2000), took(2000))
	s.first(cases[1], nil, took(2000, verdict.Durable))
	code, text := s.result(t)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, text, "the base has not run 1 failing case")
	require.Contains(t, text, " muster simulate broken-seed7.json --against main --for 10m\n")
	require.FileExists(t, "broken-seed7.json")
}

func TestTheDecidingCommandsCoverEveryOpenCase(t *testing.T) {
	s := stage(t)
	s.listed, s.Seed, s.seeds = named("slow also late"), new(uint64(40)), 20
	for _, c := range s.listed {
		c.named, c.seed, c.minimum = true, 40, 20
	}
	s.first(s.listed[0], took(2000), took(9000))
	s.first(s.listed[1], took(2000), took(8000))
	code, text := s.result(t)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, text, `To decide:
   muster simulate slow-seed40.json also-seed41.json --seed 41 --seeds 20 --against main --for 10m
   muster simulate late --seed 40 --seeds 20 --against main --for 10m
`)
	require.FileExists(t, filepath.Join(s.folder, "also-seed41.json"))

	s = stage(t)
	s.Seed, s.maxCases, s.isSearch = new(uint64(40)), 5, true
	_, text = s.result(t)
	require.Contains(t, text, " muster explore --seed 40 --runs 5 --against main --for 10m\n")
}

func TestAScenarioThatOnlyTheNewBuildRefusesIsUndecided(t *testing.T) {
	for code, lost := range map[int][]string{exit.OK: nil, exit.Failed: {"flagged"}} {
		s := stage(t)
		s.listed, s.lost = named("fine"), lost
		s.builds.changed.NotRun = []run.Omission{{What: "flagged", Why: "the node does not accept the flag --x"}}
		s.first(s.listed[0], took(2000), took(2000))
		got, text := s.result(t)
		require.Equal(t, code, got)
		require.Equal(t, lost != nil, strings.Contains(text, "only the new build refuses flagged"), text)
	}
}

func TestABaseThatEndsEarlyIsNamedAsTheReason(t *testing.T) {
	s := stage(t)
	s.first(named("start")[0], &outcome{Sample: regression.Sample{Failures: []regression.Failure{{}}}}, took(2000))
	code, text := s.result(t)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, text, "undecided, nothing was compared\n")
	require.Contains(t, text, "Not compared, because the base ends early: start.")
	require.NotContains(t, text, "To decide")
}

func TestOnlyAFewRunsAreRepeated(t *testing.T) {
	s := stage(t)
	for i, c := range named("a b c d e f g h") {
		property := verdict.Property(fmt.Sprint("p", i))
		s.first(c, took(2000, property), took(2000, property))
	}
	_, text := s.result(t)
	require.Len(t, s.repeated, 4)
	require.Contains(t, text, "(property p7 is violated):\n   muster simulate h-seed1.json --seed 1\n")
	require.FileExists(t, "h-seed1.json")
}

func TestARunThatEndsAtAFaultHasAReplayCommand(t *testing.T) {
	s, c := stage(t), named("stuck")[0]
	s.first(c, took(2000), took(2000))
	second := c.task(true)
	second.base = &outcome{Unplayable: true, Sample: regression.Sample{Seed: 2, Failures: []regression.Failure{{}}}}
	second.changed = second.base
	s.record(second)
	_, text := s.result(t)
	require.Contains(t, text, "1 case fails on both builds")
	require.Contains(t, text, "(the run ends early):\n   replay stuck")
}

func TestARegressionDoesNotHideAFailureOfBothBuilds(t *testing.T) {
	s, cases := stage(t), named("old new")
	s.first(cases[0], took(2000, verdict.Kept), took(2000, verdict.Kept))
	s.first(cases[1], took(2000), took(2000, verdict.Durable))
	for range 10 {
		next := cases[1].task(true)
		next.base, next.changed = took(2000), took(2000, verdict.Durable)
		next.changed.Sample.Seed = next.seed
		s.record(next)
	}
	code, text := s.result(t)
	require.Equal(t, exit.Unexpected, code)
	require.Contains(t, text, "may have too (property kept is violated):\n   replay old\n")
	require.NotContains(t, text, "may have too (property durable")
	for _, file := range []string{"comparison.md", "comparison.html"} {
		page, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Contains(t, string(page), "replay old")
	}
}

func TestCommandsNameAScenarioOfTheCatalog(t *testing.T) {
	s := stage(t)
	s.listed, s.reruns, s.Spec.Protocol = named("split"), maxReruns, "grpc"
	s.listed[0].scenario.Load.FailoverProbe = time.Second
	s.first(s.listed[0], took(2000), took(9000))
	_, text := s.result(t)
	require.Contains(t, text, " muster simulate split --seed 1 --failover-probe --protocol grpc\n")
	require.Contains(t, text, " muster simulate split --seed 2 --seeds 16 --protocol grpc --against main")
}

func TestAComparisonNamesThePromisesThatNoRunHasJudged(t *testing.T) {
	s := stage(t)
	etcd, err := source.Spec{Registry: "etcd@3.6.16"}.Resolve()
	require.NoError(t, err)
	s.builds.changed.Resolved = etcd
	s.isSearch = true
	judged := slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		return p == verdict.Pushed || p == verdict.Services // etcd does not promise the second
	})
	changed := took(2000)
	changed.decided = judged
	s.first(named("drawn")[0], took(2000), changed)
	_, printed := s.result(t)
	require.Regexp(t, "^Result: .*; not everything was compared\n", printed)
	require.Contains(t, printed, "Not compared, because no run has checked them: property pushed.")
}

func TestARegressionDoesNotHideWhatWasNotCompared(t *testing.T) {
	s := stage(t)
	s.listed = named("broken begun waiting")
	s.listed[1].minimum = 4
	s.first(s.listed[0], took(2000), took(2000, verdict.Durable))
	s.first(s.listed[1], took(2000), took(2000))
	for range 10 {
		next := s.listed[0].task(true)
		next.base = took(2000)
		next.changed = took(2000, verdict.Durable)
		next.changed.Sample.Seed = next.seed
		s.record(next)
	}
	here, err := os.Getwd()
	require.NoError(t, err)
	s.Spec.Node = filepath.Join(here, "cmd/registry")
	s.reruns = maxReruns
	code, text := s.result(t)
	require.Equal(t, exit.Unexpected, code)
	outputs := []string{text}
	for _, format := range []string{"md", "html", "xml"} {
		content, err := os.ReadFile("comparison." + format)
		require.NoError(t, err)
		outputs = append(outputs, string(content))
	}
	for _, output := range outputs {
		visible, _, _ := strings.Cut(output, "<details>")
		require.Contains(t, visible, "stopped at a regression (--stop-after): begun (3 of its 4 seeds), waiting.")
		require.Contains(t, visible, "--node ./cmd/registry")
		require.NotContains(t, output, here)
	}
}

func TestASideEffectDoesNotEndTheComparison(t *testing.T) {
	s := stage(t)
	s.listed = named("checks writes other")
	s.source = &listed{s.listed[1:]}
	s.first(s.listed[0], took(2000), took(2000, verdict.Probed))
	for !s.confirmedEnough() {
		next := s.listed[0].task(true)
		next.base = took(2000)
		next.changed = took(2000, verdict.Probed)
		next.changed.Sample.Seed = next.seed
		s.record(next)
	}
	require.False(t, s.knowsHarm())
	for range 2 { // one task for each build
		next := s.next()
		next.base = took(2000)
		next.changed = took(2000, verdict.Available)
		s.record(next)
	}
	require.True(t, s.knowsHarm())
	_, text := s.result(t)
	require.Contains(t, text, "Suspected, not confirmed: Property available is violated in 1 of 1 run (base: 0 of 1)")
	require.Contains(t, text, "Regression 1: Property probed")
}
