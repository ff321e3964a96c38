package against

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/coverage"
	"muster/internal/search/changes"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest"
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
	s.aim = newAim(editsAt(t, 10), changes.Targets{}, nil)
	var trials []runner.Trial
	for i := range 60 {
		trials = append(trials, at(run.KindFailCall, fmt.Sprintf("sync in save@%08x", i), fmt.Sprintf("save:%d", i)))
	}
	cases := asCases(trials...)
	cases[40].trial.isNew = true
	s.source = s.changedFirst(cases, nil)
	for range 6 {
		s.start(nil)
	}
	require.Contains(t, []*candidate{cases[10], cases[11], cases[12], cases[40]}, s.started[0])
	require.Subset(t, s.started[:5], []*candidate{cases[10], cases[11], cases[12], cases[40]})
}

// editsAt returns the targets of p/f.go if it has a new function of three lines at each of some lines.
func editsAt(t *testing.T, starts ...int) changes.Targets {
	text := "package p\n"
	var blocks coverage.Blocks
	for _, start := range starts {
		text += strings.Repeat("\n", start-1-strings.Count(text, "\n")) + fmt.Sprintf("func f%d() {\ng()\n}\n", start)
		block := &coverage.Block{File: "p/f.go", Function: fmt.Sprint("f", start)}
		block.Begin.Line = start
		block.End.Line = start + 2
		blocks = append(blocks, block)
	}
	source := guest.Source{Path: filepath.Join(t.TempDir(), "f.go"), Name: "p/f.go"}
	require.NoError(t, os.WriteFile(source.Path, []byte(text), 0o666))
	found, err := changes.Between(nil, []guest.Source{source}, nil)
	require.NoError(t, err)
	targets := found.Targets(blocks)
	targets.Changed = blocks // they have no code
	return targets
}

// drain returns the cases of a source in its order.
func drain(source caseSource) (all []*candidate) {
	for c := source.next(nil, nil); c != nil; c = source.next(nil, nil) {
		all = append(all, c)
	}
	return all
}

func TestAFailedSurveyComesFirstAndThenTheLatestEdits(t *testing.T) {
	s := stage(t)
	s.aim = newAim(editsAt(t, 10, 20), editsAt(t, 20), nil)
	cases := asCases(at(run.KindFailCall, "sync", "save:1"), at(run.KindFailCall, "sync", "save:10"),
		at(run.KindFailCall, "sync", "save:20"), runner.Trial{Failed: true})
	want := []*candidate{cases[3], cases[2], cases[1], cases[0]}
	require.Equal(t, want, drain(s.changedFirst(cases, nil)))

	s.trials = cases
	_, text := s.result(t)
	require.Contains(t, text, "their survey has not passed: the trials that branch from every-place-4")
}

func TestAChangeOnDiskBringsPowerCutsForward(t *testing.T) {
	s := stage(t)
	s.aim = newAim(editsAt(t, 10), changes.Targets{}, nil)
	pause := withFaults("", run.KindPause)
	crash := withFaults("", run.KindCrash)
	place := asCases(at(run.KindFailCall, "sync", "save:10"))[0]
	require.Equal(t, []*candidate{place, crash, pause}, drain(s.changedFirst([]*candidate{pause, crash, place}, nil)))
}

func TestARepeatedComparisonTriesOtherCases(t *testing.T) {
	s := stage(t)
	s.aim = newAim(editsAt(t, 10, 20), changes.Targets{}, nil)
	s.builds.cache = cache{folder: t.TempDir()}
	cases := named("usual also rare unknown")
	for i, function := range []string{"p.f10", "p.f10", "p.f20"} {
		s.builds.cache.write(s.functionsKey(cases[i]), []string{function})
	}
	require.ElementsMatch(t, cases[2:], drain(s.guide(cases))[:2])
}

func TestARegressionAtAChangedPlaceNamesItsLinesAndSavesItsTrial(t *testing.T) {
	s := stage(t)
	s.isSearch = true
	s.aim = newAim(editsAt(t, 10, 20), changes.Targets{}, nil)
	place := asCases(at(run.KindFailCall, "sync", "flush:3 save:21"))[0]
	s.started = append(s.started, place)
	r := regression.Report{Regressions: []regression.Finding{{}}}
	r.Regressions[0].Case = place.name()
	s.locateFindings(t.Context(), &r)
	require.Equal(t, "[p/f.go:20-22 in f20]", fmt.Sprint(r.Regressions[0].Lines))
	command, err := s.repeatPair(place, 3)
	require.NoError(t, err)
	require.Contains(t, command, "muster simulate every-place-1-seed3.json --seed 3 ")
	require.FileExists(t, "every-place-1-seed3.json")
	require.NoError(t, s.keepFinding(t.Context(), &r.Regressions[0]))
	require.Equal(t, "muster simulate every-place --against main", r.Regressions[0].Repeat, "each seed needs a survey")
}

func TestFiguresAreComparedOnlyUnderTheSameFaults(t *testing.T) {
	for call, suspects := range map[string]int{"sync in save@00000002": 1, "sync in flush@00000002": 0} {
		s := stage(t)
		s.arguments = []string{"every-place"}
		base, changed := took(2000, verdict.Durable), took(9000, verdict.Durable)
		base.scenario = at(run.KindFailCall, "sync in save@00000001", "").Scenario
		changed.scenario = at(run.KindFailCall, call, "").Scenario
		s.first(asCases(at(run.KindFailCall, call, ""))[0], base, changed)
		require.Len(t, s.suspects(), suspects, call)
		require.Empty(t, s.test.Uncompared())
	}
}

func TestAFailureThatTheBaseCannotRunIsUndecided(t *testing.T) {
	s := stage(t)
	s.isSearch = true
	s.first(named("fine")[0], took(2000), took(2000))
	s.trials = asCases(at(run.KindFailCall, "sync", ""))
	s.first(s.trials[0], &outcome{Unable: "the base does not accept the flag --x"}, took(2000, verdict.Durable))
	code, text := s.result(t)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, text, "the base cannot run 1 failing case")
	require.NotContains(t, text, "To decide")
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
			c.visits = []visit{{block: block}}
		}
	}
	require.Len(t, tried, 3)
	require.Greater(t, tried[run.KindPause], 15)
}

func TestANamedFamilyIsComparedOnlyByAllItsTrials(t *testing.T) {
	s := stage(t)
	s.arguments, s.namesCases = []string{"every-place"}, true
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
	undecided := took(2000)
	undecided.Sample.Failures = []regression.Failure{{Property: verdict.Durable, Outcome: verdict.Undecided}}
	s.first(asCases(at(run.KindFailCall, "rename", ""))[0], nil, undecided)
	require.Len(t, s.due, 2)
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
