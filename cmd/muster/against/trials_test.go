package against

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/coverage"
	"muster/model/run"
	"muster/scenarios"
)

// at returns a branch with a fault at a call, whose stack is written as "inner:10 outer:20".
func at(kind run.Kind, call, stack string) runner.Trial {
	site := scenarios.Site{Call: call}
	for frame := range strings.FieldsSeq(stack) {
		function, line, _ := strings.Cut(frame, ":")
		f := scenarios.Frame{Function: function, File: "p/f.go"}
		_, _ = fmt.Sscan(line, &f.Line)
		site.Stack = append(site.Stack, f)
	}
	fault := scenarios.Fault{Kind: kind, Parameters: scenarios.Parameters{Call: call}}
	s := scenarios.Scenario{Name: "every-place", Plan: scenarios.Plan{{Fault: fault}}, Lasts: time.Minute}
	return runner.Trial{Trial: scenarios.Trial{Places: []string{call}, Site: site, Scenario: s}, Survey: "a failover"}
}

func asCases(trials ...runner.Trial) (cases []*candidate) {
	for i, t := range trials {
		cases = append(cases, &candidate{
			scenario: t.Scenario, label: fmt.Sprint("every-place-", i+1), seed: 1, screened: true,
			trial: &trial{Trial: t, family: scenarios.Family{Name: "every-place"}, seed: 1},
		})
	}
	return cases
}

func TestTheBaseGetsTheFaultAtItsNearestSites(t *testing.T) {
	const crash, fail = run.KindCrashAfterCall, run.KindFailCall
	base := []runner.Trial{
		at(fail, "sync in save@00000001", "save:10 vote:50"),
		at(crash, "sync in save@00000001", "save:10 vote:50"),
		at(crash, "sync in save@00000002", "save:14 vote:50"),
		at(crash, "rename in save@00000003", "save:12 vote:50"),
		at(crash, "sync in save@00000004", "save:10 snapshot:80"),
	}
	for name, c := range map[string]struct {
		changed runner.Trial
		want    []runner.Trial
	}{
		"the same site":    {base[2], base[2:3]},
		"its lines moved":  {at(crash, "rename in save@0000000a", "save:19 vote:57"), base[3:4]},
		"either may be it": {at(crash, "sync in save@0000000b", "save:11 vote:51"), base[1:3]},
		"a new call":       {at(fail, "sync in flush@0000000c", "flush:3 save:16 vote:50"), base[:1]},
	} {
		require.Equal(t, c.want, nearest(c.changed, base), name)
	}
}

func TestChangedPlacesComeFirstAndOthersGetTheirShare(t *testing.T) {
	s := stage(t)
	block := &coverage.Block{File: "p/f.go"}
	block.Begin.Line = 10
	block.End.Line = 12
	s.aim.Changed = coverage.Blocks{block}
	var trials []runner.Trial
	for i := range 60 {
		trials = append(trials, at(run.KindFailCall, fmt.Sprintf("sync in save@%08x", i), fmt.Sprintf("save:%d", i)))
	}
	cases := asCases(trials...)
	cases[40].trial.isNew = true
	s.source = s.changedFirst(cases, func(*mixed) {})
	for range 6 {
		s.start(nil)
	}
	require.Contains(t, []*candidate{cases[10], cases[11], cases[12], cases[40]}, s.started[0])
	require.Subset(t, s.started[:5], []*candidate{cases[10], cases[11], cases[12], cases[40]})
}

func TestFaultsThatReachRareChangedCodeAreTriedMore(t *testing.T) {
	s := stage(t)
	var cases []*candidate
	for range 20 {
		cases = append(cases, withFaults("", run.KindKill), withFaults("", run.KindPause), withFaults("", run.KindCut))
	}
	block := &coverage.Block{}
	s.aim.reaching = map[*coverage.Block]int{}
	source := s.guide(cases)
	tried := map[run.Kind]int{}
	for range 20 {
		c := source.next(nil, nil)
		kind := c.scenario.Plan[0].Fault.Kind
		tried[kind]++
		s.aim.cases++
		if kind == run.KindPause {
			s.aim.reaching[block]++
			c.visits = []visit{{block: block, changed: true}}
		}
	}
	require.Len(t, tried, 3)
	require.Greater(t, tried[run.KindPause], 15)
}

func TestANamedFamilyIsComparedOnlyByAllItsTrials(t *testing.T) {
	s := stage(t)
	s.arguments = []string{"every-place"}
	s.trials = asCases(at(run.KindFailCall, "sync", ""), at(run.KindFailCall, "write", ""))
	for _, c := range s.trials {
		c.named = true
	}
	s.first(s.trials[0], took(2000), took(2000))
	code, text := s.result(t)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, text, "the time ran out (--for): every-place (1 of its 2 trials)")
	require.Contains(t, text, " muster simulate every-place --against main --for 10m\n")
}

func TestTheBaseRunsOnlyTheTrialsThatFail(t *testing.T) {
	s := stage(t)
	s.isSearch = true
	cases := asCases(at(run.KindFailCall, "sync", ""), at(run.KindFailCall, "write", ""))
	s.first(cases[0], nil, took(9000))
	require.Empty(t, s.due)
	s.first(cases[1], nil, took(2000, verdict.Durable))
	require.Len(t, s.due, 1)
}

func TestARareViolationLeavesTimeForTheTrialThatShowsItAlways(t *testing.T) {
	s := stage(t)
	s.isSearch = true
	s.Limit = time.Hour
	cases := asCases(slices.Repeat([]runner.Trial{at(run.KindFailCall, "sync", "")}, 60)...)
	s.source = &listed{cases}
	rare, always := cases[0], cases[50]
	for !s.confirmedEnough() {
		next := s.next()
		require.True(t, next.exists())
		next.base = took(2000)
		next.changed = took(2000)
		isRareFailure := next.candidate == rare && next.seed%10 == 1
		if next.candidate == always || isRareFailure {
			next.changed = took(2000, verdict.Durable)
		}
		next.changed.Sample.Seed = next.seed
		s.record(next)
	}
	require.Less(t, rare.finished, 12)
	require.Len(t, s.started, 51)
}
