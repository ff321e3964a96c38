package reports

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/run"
)

// setOf one scenario with the figure failover_ms and the verdict on linearizability.
func setOf(v VerdictSet, failovers ...float64) Set {
	v.Property = verdict.Linearizable
	one := ScenarioSet{
		Scenario: "leader-isolated", Stage: "simulated", Profile: "nacos2", Verdicts: []VerdictSet{v},
	}
	for i := range failovers {
		one.Seeds = append(one.Seeds, uint64(i+1))
	}
	if len(failovers) > 0 {
		one.Figures = []FigureSet{{Name: "failover_ms", Unit: "ms", LowerIsBetter: true, Values: failovers}}
	}
	return Set{Format: SetFormat, Scenarios: []ScenarioSet{one}}
}

// from makes count values from a first one on, step apart.
func from(first, step float64, count int) []float64 {
	var values []float64
	for i := range count {
		values = append(values, first+step*float64(i))
	}
	return values
}

func isWorse(c Comparison) bool { return c.Outcome == regression.Worse }

// The results of a series, and that of a whole comparison.
const unchanged, unclear, better, regressed, tooFew = "", "no clear change", "better", "worse", "too few"

// resultsIn joins the results of all changes.
func resultsIn(c Comparison) (all string) {
	for _, s := range c.Changes {
		all += s.Result()
	}
	return all
}

func TestCompareJudgesFigures(t *testing.T) {
	holds := VerdictSet{Expected: verdict.Holds, Holds: 20}
	for name, c := range map[string]struct {
		baseline, current []float64
		want              string
	}{
		"equal seeds and unchanged code": {from(2000, 50, 20), from(2000, 50, 20), unchanged},
		"one of one, twice as slow":      {[]float64{2000}, []float64{4000}, tooFew},
		"two of two, all worse":          {from(2000, 100, 2), from(2900, 100, 2), tooFew},
		"three of three, grossly worse":  {from(2000, 100, 3), from(9000, 100, 3), tooFew},
		"five of five, all somewhat worse, and nothing else compared": {
			from(2000, 100, 5), from(2600, 100, 5), regressed,
		},
		"three against twenty, all worse": {
			from(2000, 10, 20), from(2400, 10, 3), regressed,
		},
		"twenty of twenty, shifted by a third": {
			from(2000, 50, 20), from(2800, 50, 20), regressed,
		},
		"twenty of twenty, better by a third": {
			from(2800, 50, 20), from(1900, 50, 20), better,
		},
		"twenty of twenty, another draw of the same": {
			from(2000, 50, 20), from(2020, 50, 20), unchanged,
		},
		"all worse, but by less than anybody would care about": {from(2000, 1, 20), from(2030, 1, 20), unchanged},
		"one wild value among twenty": {
			from(2000, 50, 20), append(from(2000, 50, 19), 60000), unchanged,
		},
		"from nothing to something": {from(0, 0, 5), from(500, 1, 5), regressed},
	} {
		t.Run(name, func(t *testing.T) {
			comparison := Compare(setOf(holds, c.baseline...), setOf(holds, c.current...))
			if c.want == tooFew {
				require.Contains(t, comparison.shown().Headline, tooFew)
			} else {
				require.Equal(t, c.want, resultsIn(comparison))
			}
			require.Equal(t, c.want == regressed, isWorse(comparison))
		})
	}
}

func TestCompareKnowsFiguresThatShouldBeHigh(t *testing.T) {
	set := func(values []float64) Set {
		s := setOf(VerdictSet{Expected: verdict.Holds, Holds: 5}, values...)
		s.Scenarios[0].Figures[0] = FigureSet{Name: "persistent_write_ok_count", Unit: "operations", Values: values}
		return s
	}
	comparison := Compare(set(from(1000, 10, 8)), set(from(500, 10, 8)))
	require.Equal(t, regressed, resultsIn(comparison))
	comparison = Compare(set(from(500, 10, 8)), set(from(1000, 10, 8)))
	require.Equal(t, better, resultsIn(comparison))
}

func TestFewRunsSayHowManyMoreItTakes(t *testing.T) {
	for name, c := range map[string]struct {
		baseline, current int
		before, now       int
	}{
		"few on both sides":   {3, 3, 1, 2},
		"few now":             {20, 1, 0, 1},
		"few in the baseline": {1, 20, 1, 0},
		"as few on each":      {4, 4, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			holds := VerdictSet{Expected: verdict.Holds, Holds: 1}
			comparison := Compare(setOf(holds, from(2000, 1, c.baseline)...),
				setOf(holds, from(9000, 1, c.current)...))
			require.False(t, isWorse(comparison))
			slightly := Compare(setOf(holds, from(2000, 1, c.baseline)...), setOf(holds, from(2400, 1, c.current)...))
			require.Contains(t, slightly.shown().Headline,
				fmt.Sprintf("the base needs %d more, the changed build %d", c.before, c.now))
			var text strings.Builder
			require.NoError(t, comparison.WriteMarkdown(&text))
			require.Contains(t, text.String(), "## muster: undecided, too few runs to confirm 1 large change\n")
			require.Contains(t, text.String(), "muster simulate leader-isolated --seed ")

			comparison = Compare(setOf(holds, from(2000, 1, c.baseline+c.before)...),
				setOf(holds, from(9000, 1, c.current+c.now)...))
			require.True(t, isWorse(comparison), "the suggested runs must be enough")
		})
	}
}

func TestAFailingVerdictNeverPassesSilently(t *testing.T) {
	failing := VerdictSet{Expected: verdict.Holds, Holds: 2, Violated: 1, UnexpectedSeeds: []uint64{3}}
	baseline := setOf(VerdictSet{Expected: verdict.Holds, Holds: 20})
	for name, c := range map[string]struct {
		baseline, current Set
		worse             bool
		headline          string
	}{
		"a scenario that the baseline does not have": {Set{Scenarios: []ScenarioSet{{Scenario: "old"}}}, setOf(failing),
			true,
			"## muster: worse, 1 regression; the two sides have no scenario in common"},
		"a property that the baseline does not have": {Set{
			Scenarios: []ScenarioSet{{Scenario: "leader-isolated", Stage: "simulated", Profile: "nacos2"}},
		},
			setOf(failing), true, "## muster: worse, 1 regression\n"},
		"a new scenario that is as expected": {
			Set{Scenarios: []ScenarioSet{{Scenario: "old"}}}, baseline, false,
			"## muster: undecided, nothing was compared",
		},
		"what fails in the baseline, too": {
			setOf(failing), setOf(failing), false, "## muster: no worse; 1 verdict fails on both builds;",
		},
	} {
		t.Run(name, func(t *testing.T) {
			comparison := Compare(c.baseline, c.current)
			require.Equal(t, c.worse, isWorse(comparison))
			var text strings.Builder
			require.NoError(t, comparison.WriteMarkdown(&text))
			require.Contains(t, text.String(), c.headline)
			if c.worse {
				require.Contains(t, text.String(), "is violated in 1 of 3 runs (base: not checked)")
			}
		})
	}
}

func TestAnotherExpectationIsNoted(t *testing.T) {
	current := setOf(VerdictSet{Expected: verdict.Holds, Violated: 1})
	require.Equal(t, []string{"The expected outcomes of linearizable differ; base: any; changed: holds."},
		Compare(setOf(VerdictSet{Holds: 1}), current).Notes)
}

func TestManyFiguresDoNotCryWolf(t *testing.T) {
	// A hundred figures, one of which differs as one in a hundred does by chance.
	baseline, current := setOf(VerdictSet{Expected: verdict.Holds, Holds: 5}), setOf(VerdictSet{
		Expected: verdict.Holds, Holds: 5,
	})
	for i := range 100 {
		before, now := from(1000, 100, 5), from(1010, 100, 5)
		if i == 50 {
			now = from(1410, 100, 5) // p = 0.008
		}
		name := "figure_" + strings.Repeat("x", i) + "_ms"
		baseline.Scenarios[0].Figures = append(baseline.Scenarios[0].Figures, FigureSet{
			Name: name, Unit: "ms", LowerIsBetter: true, Values: before,
		})
		current.Scenarios[0].Figures = append(current.Scenarios[0].Figures, FigureSet{
			Name: name, Unit: "ms", LowerIsBetter: true, Values: now,
		})
	}
	comparison := Compare(baseline, current)
	require.False(t, isWorse(comparison))
}

func TestCompareJudgesVerdicts(t *testing.T) {
	holds, violated := verdict.Holds, verdict.Violated
	for name, c := range map[string]struct {
		baseline, current VerdictSet
		want              string
	}{
		"still holds": {
			VerdictSet{Expected: holds, Holds: 20}, VerdictSet{Expected: holds, Holds: 5}, unchanged,
		},
		"a violation that never was": {
			VerdictSet{Expected: holds, Holds: 20}, VerdictSet{Expected: holds, Holds: 4, Violated: 1}, regressed,
		},
		"undecided that never was": {
			VerdictSet{Expected: holds, Holds: 20}, VerdictSet{Expected: holds, Holds: 4, Undecided: 1}, regressed,
		},
		"undecided turned into violated": {
			VerdictSet{Expected: holds, Undecided: 1}, VerdictSet{Expected: holds, Violated: 1}, regressed,
		},
		"an expected violation that does not come": {
			VerdictSet{Expected: violated, Violated: 20},
			VerdictSet{Expected: violated, Violated: 19, Holds: 1}, regressed,
		},
		"now and then violated, now too": {
			VerdictSet{Expected: holds, Holds: 18, Violated: 2},
			VerdictSet{Expected: holds, Holds: 4, Violated: 1}, unclear,
		},
		"now and then violated, now always": {
			VerdictSet{Expected: holds, Holds: 18, Violated: 2}, VerdictSet{Expected: holds, Violated: 10}, regressed,
		},
		"always violated, now never": {
			VerdictSet{Expected: holds, Violated: 20}, VerdictSet{Expected: holds, Holds: 20}, better,
		},
		"nothing expected": {VerdictSet{Holds: 20}, VerdictSet{Violated: 20}, unchanged},
		"expectation turned round, and met": {
			VerdictSet{Expected: violated, Violated: 20}, VerdictSet{Expected: holds, Holds: 20}, better,
		},
		"expectation turned round, and not met yet": {
			VerdictSet{Expected: violated, Violated: 20}, VerdictSet{Expected: holds, Violated: 20}, unclear,
		},
	} {
		t.Run(name, func(t *testing.T) {
			comparison := Compare(setOf(c.baseline), setOf(c.current))
			require.Equal(t, c.want, resultsIn(comparison))
		})
	}
}

func TestANewFailureIsWorseAtOnceOnlyIfTheBaselinePassesItsSeed(t *testing.T) {
	// runs returns a scenario with the seeds from first to last, some of which have an unexpected outcome.
	runs := func(first, last uint64, outcome verdict.Outcome, failing ...uint64) ScenarioSet {
		s := ScenarioSet{Scenario: "split", Stage: "simulated", Verdicts: []VerdictSet{{Property: verdict.Durable}}}
		for seed := first; seed <= last; seed++ {
			verdict := verdict.Verdict{Outcome: verdict.Holds, Expected: verdict.Holds}
			if s.Seeds = append(s.Seeds, seed); slices.Contains(failing, seed) {
				verdict.Outcome = outcome
			}
			s.Verdicts[0].count(verdict, seed)
		}
		return s
	}
	const violated, undecided = verdict.Violated, verdict.Undecided
	passing, elsewhere, live := runs(1, 20, ""), runs(1, 20, violated, 9), runs(1, 6, violated, 3)
	elsewhere.Scenario, live.Stage = "calm", "live"
	livePassing, older := passing, runs(1, 6, violated, 3)
	livePassing.Stage, older.Verdicts[0].UnexpectedSeeds = "live", nil
	type sets = []ScenarioSet
	for name, c := range map[string]struct {
		baseline, current sets
		want              regression.Outcome
	}{
		"the same seed":           {sets{passing}, sets{runs(18, 23, violated, 19)}, regression.Worse},
		"without failing seeds":   {sets{passing}, sets{older}, regression.Worse},
		"another seed":            {sets{passing}, sets{runs(18, 23, violated, 22)}, regression.Undecided},
		"another seed, undecided": {sets{passing}, sets{runs(18, 23, undecided, 22)}, regression.Undecided},
		"many other seeds":        {sets{passing}, sets{runs(21, 26, violated, 21, 22, 25)}, regression.Worse},
		"a live run":              {sets{livePassing}, sets{live}, regression.Undecided},
		"the baseline fails in another scenario": {
			sets{passing, elsewhere}, sets{runs(1, 6, violated, 3), elsewhere}, regression.Undecided,
		},
		"1 of 6, was 1 of 100": {sets{runs(1, 100, violated, 9)}, sets{runs(1, 6, violated, 3)}, regression.NoWorse},
		"1 of 8, was 1 of 200": {sets{runs(1, 200, violated, 9)}, sets{runs(1, 8, violated, 3)}, regression.NoWorse},
		"3 of 8, was 1 of 200": {
			sets{runs(1, 200, violated, 9)}, sets{runs(1, 8, violated, 3, 4, 5)}, regression.Worse,
		},
	} {
		comparison := Compare(Set{Scenarios: c.baseline}, Set{Scenarios: c.current})
		require.Equal(t, c.want, comparison.Outcome, name)
	}
}

func TestASeedCountsOnce(t *testing.T) {
	// set has some scenarios whose runs depend only on the seed, and some copies of each run.
	set := func(scenarios, copies int, stage string, values ...float64) (all Set) {
		for i := range scenarios {
			one := setOf(VerdictSet{}, slices.Sorted(slices.Values(slices.Repeat(values, copies)))...).Scenarios[0]
			one.Scenario, one.Stage = fmt.Sprint(i), stage
			for run, value := range one.Figures[0].Values {
				one.Seeds[run] = uint64(value)
			}
			all.Scenarios = append(all.Scenarios, one)
		}
		return all
	}
	for name, c := range map[string]struct {
		scenarios, copies int
		stage             string
		worse             bool
	}{
		"in many scenarios":    {20, 1, "simulated", false},
		"in copies of its run": {1, 5, "simulated", false},
		"unless it runs live":  {1, 5, "live", true},
	} {
		comparison := Compare(set(c.scenarios, c.copies, c.stage, 2000, 2100, 2200),
			set(c.scenarios, c.copies, c.stage, 2700, 2800, 2900))
		require.Equal(t, c.worse, isWorse(comparison), name)
		require.Equal(t, !c.worse, strings.Contains(comparison.shown().Headline, "too few"), name)
	}
}

func TestScenariosAndFiguresThatLackSomeSeedsAreTested(t *testing.T) {
	all := realRuns(t, "shared-seeds")
	all.Scenarios = all.Scenarios[:2]
	for name, lacksRun := range map[string]bool{"a run is missing": true, "a figure is missing": false} {
		baseline := withSeeds(all, []int{0, 1, 2, 3, 4, 5, 6, 7, 8})
		current := withSeeds(all, []int{8, 9, 10, 11, 12, 13, 14, 15})
		if lacksRun {
			current.Scenarios[0] = withSeeds(all, []int{9, 10, 11, 12, 13, 14, 15}).Scenarios[0]
		}
		for i, set := range []Set{baseline, current} {
			runs := len(set.Scenarios[0].Seeds)
			if !lacksRun {
				runs += i - 1
			}
			set.Scenarios[0].Figures = append(set.Scenarios[0].Figures, FigureSet{
				Name: "election_ms", Unit: "ms", LowerIsBetter: true, Values: from(float64(2000+7000*i), 100, runs),
			})
		}
		comparison := Compare(baseline, current)
		require.True(t, isWorse(comparison), name)
	}
}

func TestCompareReportsWhatCannotBeCompared(t *testing.T) {
	baseline := setOf(VerdictSet{Expected: verdict.Holds, Holds: 2}, 2000, 2100)
	current := setOf(VerdictSet{Expected: verdict.Holds, Holds: 1}, 2000)
	baseline.Scenarios = append(baseline.Scenarios, ScenarioSet{Scenario: "old", Stage: "simulated"})
	current.Scenarios = append(current.Scenarios, ScenarioSet{Scenario: "new", Stage: "live"})
	current.Scenarios[0].Verdicts = append(current.Scenarios[0].Verdicts, VerdictSet{
		Property: verdict.Durable, Expected: verdict.Holds, Holds: 1,
	})
	current.Scenarios[0].Figures = nil
	comparison := Compare(baseline, current)
	require.False(t, isWorse(comparison))

	var text strings.Builder
	require.NoError(t, comparison.WriteMarkdown(&text))
	require.Contains(t, text.String(), "The seeds differ; base: 1, 2; changed: 1.\n")
	require.Contains(t, text.String(), "only the base's runs have them: failover_ms, scenario old.\n")
	require.Contains(t, text.String(), "runs have them: property durable, scenario new (live).\n")
}

func TestMarkdownIsATable(t *testing.T) {
	baseline := setOf(VerdictSet{Expected: verdict.Holds, Holds: 20}, from(2000, 50, 20)...)
	current := setOf(VerdictSet{Expected: verdict.Holds, Holds: 19, Violated: 1, UnexpectedSeeds: []uint64{7}},
		from(3200, 50, 20)...)
	comparison := Compare(baseline, current)
	var text strings.Builder
	require.NoError(t, comparison.WriteMarkdown(&text))
	require.True(t, strings.HasPrefix(text.String(), "## muster: worse, 1 regression\n"))
	require.Contains(t, text.String(),
		"| leader-isolated | worse | property linearizable is violated in 1 of 20 runs (base: 0 of 20) |")
	require.Contains(t, text.String(), "| worse | clients write again 3.7 s after losing the leader (base: 2.5 s) |")
	columns := 0
	for line := range strings.Lines(text.String()) {
		if !strings.HasPrefix(line, "|") {
			columns = 0
			continue
		}
		if columns == 0 {
			columns = strings.Count(line, "|")
		}
		require.Equalf(t, columns, strings.Count(line, "|"), "as many cells in each row: %s", line)
	}
}

func TestABaselineFileIsTheSetItWasMadeOf(t *testing.T) {
	below := t.TempDir()
	folders := writeFolders(t, below, newFixture(2), newFixture(1), newFixture(3))
	path := filepath.Join(t.TempDir(), "baseline.json")
	require.NoError(t, WriteBaseline(path, folders))
	fromFile, err := ReadBaseline(path)
	require.NoError(t, err)
	results, err := ReadIntactResults(folders)
	require.NoError(t, err)
	fromFolders := NewSet(results)
	require.Equal(t, withoutRuns(fromFolders), fromFile)

	one := fromFile.Scenarios[0]
	require.Equal(t, []uint64{1, 2, 3}, one.Seeds)
	require.Equal(t, VerdictSet{Property: verdict.LocalReads, Expected: verdict.Violated, Violated: 3}, one.Verdicts[1])
	require.NotEmpty(t, one.Figures)

	comparison := Compare(fromFile, fromFolders)
	require.False(t, isWorse(comparison))
	require.Equal(t, unclear+unclear, resultsIn(comparison), "two verdicts fail on both sides")
	require.Empty(t, comparison.Omissions)
}

func withoutRuns(s Set) Set {
	s.Scenarios = slices.Clone(s.Scenarios)
	for i := range s.Scenarios {
		s.Scenarios[i].results = nil
	}
	return s
}

func TestReadBaselineSaysWhatIsWrong(t *testing.T) {
	folder := run.Folder(t.TempDir())
	for text, want := range map[string]string{
		"{\n<<<<<<< HEAD": "line 2: invalid character '<'",
		`{"format"`:       "line 1: unexpected end",
		`nothing`:         "is not a baseline file",
		`{}`:              "unsupported baseline format 0; this build reads formats 1 to 5",
		`{"format": 7}`:   "baseline format 7",
		`{"format": 1, "scenarios": [{"scenario": "x", "verdicts": [{"holds": -1}]}]}`: "cannot be negative",

		"{\n\"format\": \"1\"}": "line 2: format cannot be the JSON string",
		`{"format": 1, "scenarios": [{"verdicts": [{"holds": null}]}]}`:      "line 1: got null",
		`{"format": 1, "scenarios": [{"figures": [{"values": [1, null]}]}]}`: "line 1: got null",
	} {
		require.NoError(t, folder.WriteFile("baseline.json", []byte(text)))
		_, err := ReadBaseline(folder.Path("baseline.json"))
		require.ErrorContains(t, err, want)
	}
	require.NoError(t, folder.WriteFile("baseline.json", []byte("\ufeff{\"format\": 1,\r\n \"scenarios\": []}\r\n")))
	_, err := ReadBaseline(folder.Path("baseline.json"))
	require.NoError(t, err, "as editors save it")
	require.ErrorContains(t, WriteBaseline(folder.Path("b.json"), nil), "an empty baseline")
}

func TestSeedList(t *testing.T) {
	require.Equal(t, "1-3, 7, 8, 42", seedList([]uint64{3, 1, 2, 42, 7, 8, 8}))
}

func TestHarmInAMinorityOfRunsIsConfirmed(t *testing.T) {
	set := func(values []float64) Set {
		s := setOf(VerdictSet{Expected: verdict.Holds, Holds: len(values)}, values...)
		f := &s.Scenarios[0].Figures[0]
		f.Name, f.Unit = "missing_instance_seconds", "instance-seconds"
		return s
	}
	comparison := Compare(set(from(0, 0, 40)), set(append(from(0, 0, 25), from(20, 1, 15)...)))
	require.Equal(t, regressed, resultsIn(comparison))
}

func TestFiguresThatOneSideLacksAreNamed(t *testing.T) {
	set := func(names string) Set {
		s := setOf(VerdictSet{Expected: verdict.Holds, Holds: 1}, 2000)
		for name := range strings.FieldsSeq(names) {
			s.Scenarios[0].Figures = append(s.Scenarios[0].Figures, FigureSet{Name: name, Values: []float64{1}})
		}
		return s
	}
	const probe = "probe_outage_longest_ms"
	for _, c := range []struct{ baseline, current, want string }{
		{probe, probe, ""},
		{probe, probe + " election_ms", regression.OnlyInChanged + ": election_ms"},
		{"election_ms", "", regression.OnlyInBase + ": election_ms"},
		{"beat_ok_count beat_latency_p50_ms", "", regression.OnlyInBase + ": beat_*"},
		{"beat_ok_count beat_latency_p50_ms", "beat_ok_count", regression.OnlyInBase + ": beat_latency_*"},
		{probe, "", probeOnOneSide + ": " + probe},
		{"", probe, probeOnOneSide + ": " + probe},
	} {
		comparison := Compare(set(c.baseline), set(c.current))
		require.Equal(t, c.want, strings.Join(notCompared(comparison), "; "))
	}
}

func notCompared(c Comparison) (all []string) {
	for _, o := range c.Omissions {
		all = append(all, o.Why+": "+strings.Join(o.Names, ", "))
	}
	return all
}

func TestABaselineOfAScenarioThatHasChangedIsNamedAndIsNoRegression(t *testing.T) {
	type version struct {
		definition string
		harsh      bool
	}
	set := func(of version, v VerdictSet, failover float64) Set {
		v.Expected = verdict.Holds
		s := setOf(v, from(failover, 1, 8)...)
		s.Scenarios[0].Definition = of.definition
		s.Scenarios[0].Harsh = of.harsh
		return s
	}
	for name, c := range map[string]struct {
		base, changed version
		why           string
	}{
		"the same":                  {version{"a", true}, version{"a", true}, ""},
		"not known":                 {version{}, version{"a", false}, ""},
		"edited":                    {version{"a", true}, version{"b", true}, otherScenario},
		"before harsh settings":     {version{}, version{"a", true}, otherScenario},
		"--settings on one of them": {version{"a", true}, version{"a", false}, harshOnOneSide},
	} {
		base := set(c.base, VerdictSet{Holds: 8}, 2000)
		slower := Compare(base, set(c.changed, VerdictSet{Holds: 8}, 9000))
		failing := Compare(base, set(c.changed, VerdictSet{Violated: 7, Holds: 1}, 2000))
		if c.why == "" {
			require.True(t, isWorse(slower), name)
			require.True(t, isWorse(failing), name)
			continue
		}
		require.Equal(t, "no worse; not everything was compared", slower.shown().Headline, name)
		require.Equal(t, []string{c.why + ": the figures of leader-isolated"}, notCompared(slower), name)
		require.Equal(t, regression.Undecided, failing.Outcome, name)
	}
}

func TestFiguresThatABaselineMeasuredDifferentlyAreNamedAndNotCompared(t *testing.T) {
	set := func(format int, outage float64) Set {
		s := setOf(VerdictSet{Expected: verdict.Holds, Holds: 8}, from(outage, 1, 8)...)
		s.Format = format
		s.Scenarios[0].Figures[0].Name = "beat_unavailable_total_ms"
		return s
	}
	compared := func(format int) Comparison {
		folder := run.Folder(t.TempDir())
		require.NoError(t, folder.WriteJSON("baseline.json", set(format, 2000)))
		baseline, err := ReadBaseline(folder.Path("baseline.json"))
		require.NoError(t, err)
		comparison := Compare(baseline, set(SetFormat, 9000))
		return comparison
	}
	comparison := compared(1)
	require.Equal(t, "no worse; not everything was compared", comparison.shown().Headline)
	require.Equal(t, []string{otherMeaning + ": *_unavailable_*"}, notCompared(comparison))
	require.True(t, isWorse(compared(SetFormat)))
}

func TestAnOlderRunWithoutItsHistoryKeepsRedefinedFiguresOutOfABaseline(t *testing.T) {
	folder := asExpected(1).write(t, run.Folder(t.TempDir()))
	require.NoError(t, os.Remove(folder.Path(run.HistoryFile)))
	require.NoError(t, folder.WriteFile(run.FiguresFile,
		[]byte(`{"format": 1, "first_election_ms": 1500, "convergence_ms": 700}`)))
	require.NoError(t, WriteBaseline(folder.Path("baseline.json"), []run.Folder{folder}))
	set, err := ReadBaseline(folder.Path("baseline.json"))
	require.NoError(t, err)
	require.Equal(t, []FigureSet{{Name: "first_election_ms", Unit: "ms", LowerIsBetter: true, Values: []float64{1500}}},
		set.Scenarios[0].Figures)
}
