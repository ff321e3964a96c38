package regression

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/stats"
	"muster/model/testing/slow"
)

// shape turns a standard normal number into a time in milliseconds.
type shape func(z float64) float64

func narrow(z float64) float64 { return 2000 * math.Exp(z/5) }

// heavyTailed is a Pareto distribution without a variance.
func heavyTailed(z float64) float64 { return 1500 * math.Pow(math.Erfc(z/math.Sqrt2)/2, -1/1.5) }

// twoPeaked takes three times as long in 3 of 10 runs, like an election with a split vote.
func twoPeaked(z float64) float64 {
	if z > 0.52 {
		return 3 * narrow(z-1)
	}
	return narrow(z)
}

// builds draws pairs of runs. The builds differ only in case 0.
type builds struct {
	shape shape
	// shared is the correlation that their common seed gives the two runs of a pair.
	shared float64
	// oneSeed makes all cases begin with the same seed, and a seed give the same runs in each.
	oneSeed bool
	// flaky is the share of all runs that violate a property.
	flaky float64
	// slower is added to the changed build's elections, as a share. It violates a property in the share buggy of its
	// runs, and loses instances in the share lossy.
	slower, buggy, lossy float64
}

var violation = []Failure{{verdict.Durable, verdict.Violated, "a write was lost"}}

func figure(name string, value float64) measure.Figure {
	return measure.Figure{Name: name, Value: value, Unit: "ms", LowerIsBetter: true}
}

// pair returns the runs of a case with a seed. The key tells comparisons apart.
func (b builds) pair(random *rand.Rand, name string, key, seed uint64) (base, changed Sample) {
	if b.oneSeed {
		random = rand.New(rand.NewPCG(key, seed))
	} else {
		seed = random.Uint64()
	}
	both := [2]Sample{{Seed: seed}, {Seed: seed}}
	for _, name := range []string{"election_ms", "probe_outage_longest_ms", "convergence_ms", "push_delay_max_ms"} {
		common := random.NormFloat64()
		for i := range both {
			z := math.Sqrt(b.shared)*common + math.Sqrt(1-b.shared)*random.NormFloat64()
			both[i].Figures = append(both[i].Figures, figure(name, b.shape(z)))
		}
	}
	for i := range both {
		differs, missing := i == 1 && name == "0", 0.0
		if random.Float64() < b.flaky || differs && random.Float64() < b.buggy {
			both[i].Failures = violation
		}
		if differs {
			both[i].Figures[0].Value *= 1 + b.slower
			if random.Float64() < b.lossy {
				missing = 20
			}
		}
		both[i].Figures = append(both[i].Figures, measure.Figure{
			Name: "missing_instance_seconds", Value: missing, Unit: "instance-seconds", LowerIsBetter: true,
		})
	}
	return both[0], both[1]
}

// compare follows every suspicion, takes 20 cases in turn otherwise, and stops at the first alarm or after 110 pairs.
// It returns the outcome and the number of pairs of case 0.
func (b builds) compare(random *rand.Rand) (Outcome, int) {
	var test Sequential
	var key uint64
	if b.oneSeed {
		key = random.Uint64()
	}
	seeds := map[string]uint64{}
	for pairs, turn := 0, 10; pairs < 110; pairs++ {
		name := fmt.Sprint(turn % 20)
		if wanted := test.Wanted(); len(wanted) > 0 {
			name = wanted[0]
		} else if turn++; pairs > 95 {
			break
		}
		seeds[name]++
		base, changed := b.pair(random, name, key, seeds[name])
		if test.Add(name, base, changed); test.byName[name].confirmed() {
			return test.Outcome(), len(test.byName[name].base)
		}
	}
	return test.Outcome(), 0
}

func TestFalseAlarms(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	for name, b := range map[string]builds{
		"narrow": {shape: narrow}, "heavy tail": {shape: heavyTailed}, "two peaks": {shape: twoPeaked},
		"two peaks, correlated":  {shape: twoPeaked, shared: 0.7},
		"violations in 1 of 100": {shape: narrow, flaky: 0.01},
		"violations in 2 of 10":  {shape: heavyTailed, flaky: 0.2},
		"one seed for all cases": {shape: twoPeaked, oneSeed: true, flaky: 0.05},
	} {
		const comparisons = 500
		random, count := rand.New(rand.NewPCG(1, 1)), map[Outcome]int{}
		for range comparisons {
			outcome, _ := b.compare(random)
			count[outcome]++
		}
		t.Log(name, count)
		assert.LessOrEqual(t, count[Worse], int(FalseAlarm*comparisons), name)
		if b.flaky == 0 {
			assert.Less(t, count[Undecided], comparisons/20, name)
		}
		assert.Less(t, count[Undecided], comparisons/3, name)
	}
}

func TestPower(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	for name, c := range map[string]struct {
		builds
		percent int
	}{
		"twice as slow, narrow":             {builds{shape: narrow, slower: 1}, 90},
		"four times as slow, narrow":        {builds{shape: narrow, slower: 3}, 99},
		"four times as slow, heavy tail":    {builds{shape: heavyTailed, slower: 3}, 80},
		"four times as slow, two peaks":     {builds{shape: twoPeaked, slower: 3}, 80},
		"always violated":                   {builds{shape: twoPeaked, buggy: 1}, 99},
		"violated in 3 of 10":               {builds{shape: narrow, buggy: 0.3}, 60},
		"always violated, 2 of 10 before":   {builds{shape: narrow, buggy: 1, flaky: 0.2}, 80},
		"instances missing in half of them": {builds{shape: narrow, lossy: 0.5}, 75},

		"one seed for all cases, twice as slow":   {builds{shape: narrow, oneSeed: true, slower: 1}, 90},
		"one seed for all cases, always violated": {builds{shape: twoPeaked, oneSeed: true, buggy: 1}, 90},
	} {
		random, count := rand.New(rand.NewPCG(2, 2)), map[Outcome]int{}
		var pairs []float64
		for range 100 {
			outcome, n := c.compare(random)
			if count[outcome]++; outcome == Worse {
				pairs = append(pairs, float64(n))
			}
		}
		t.Log(name, count, "median pairs:", stats.Median(pairs))
		assert.GreaterOrEqual(t, count[Worse], c.percent, name)
	}
}

func TestAllTestsTogetherStayWithinTheRate(t *testing.T) {
	var test Sequential
	spent := 0.0
	for i := range 2000 {
		for seed := range uint64(screening) {
			test.Add(fmt.Sprint(i), elected(seed, 2000), elected(seed, 9000))
		}
		for _, trial := range test.cases[i].trials {
			for _, rate := range trial.looks {
				spent += rate
			}
		}
	}
	for ended := range 50 {
		s := streak{ended: ended}
		for !s.significant() {
			s.cases = append(s.cases, nil)
		}
		spent += math.Ldexp(1, -len(s.cases))
	}
	require.LessOrEqual(t, spent, FalseAlarm)
	require.Greater(t, spent, 0.95*FalseAlarm)
}

func elected(seed uint64, ms float64, failures ...Failure) Sample {
	return Sample{
		Seed: seed, Failures: failures, Replay: fmt.Sprint("replay ", seed),
		Figures: []measure.Figure{figure("probe_outage_longest_ms", ms+200), figure("election_ms", ms)},
	}
}

func TestSelectedAndRepeatedPairsAreNoEvidence(t *testing.T) {
	var test Sequential
	for i := range 50 {
		for range 20 {
			test.Add(fmt.Sprint(i), elected(1, 2000), elected(1, 9000, violation...))
		}
	}
	require.Equal(t, Undecided, test.Outcome())
	require.Len(t, test.Wanted(), 50)

	for i := range 50 {
		test.Add(fmt.Sprint(i), elected(2, 2000), elected(2, 9000, violation...))
	}
	for seed := uint64(3); seed < 10; seed++ {
		require.Equal(t, Undecided, test.Outcome(), "one seed is one toss, in however many cases")
		test.Add(fmt.Sprint(seed), elected(seed, 2000), elected(seed, 9000, violation...))
	}
	require.Equal(t, Worse, test.Outcome(), "new violations add up over the cases")
}

func TestATrialCountsOnlySeedsThatWereUnusedWhenItBegan(t *testing.T) {
	const used = 2 * longestTrial
	var test Sequential
	for seed := range uint64(used) {
		test.Add("calm", elected(seed, 2000), elected(seed, 2000))
	}
	seed := uint64(0)
	for ; test.Outcome() != Worse; seed++ {
		test.Add("split", elected(seed, 2000), elected(seed, 9000))
		require.True(t, test.Outcome() == Worse || len(test.Wanted()) == 1, "the case has not had its trial")
	}
	require.EqualValues(t, used+8, seed)
}

func TestOneSentenceForOneCause(t *testing.T) {
	var test Sequential
	for seed := range uint64(10) {
		require.Equal(t, Undecided, test.Outcome())
		test.Add("split", elected(seed, 2100), elected(seed, 9800+float64(seed%4)))
		test.Add("leader-killed", elected(seed, 2100), elected(seed, 7000))
		test.Add("calm", elected(seed, 2100), elected(seed, 2100))
		require.NotContains(t, test.Wanted(), "calm")
	}
	require.Empty(t, test.Wanted())
	found := test.Report().Regressions
	require.Len(t, found, 1)
	require.Equal(t, "Failover takes 10 s (base: 2.3 s). Elections take 9.8 s (base: 2.1 s).", found[0].Sentence())
	require.Equal(t, "split", found[0].Case)
	require.Equal(t, []string{"leader-killed"}, found[0].Also)
	require.Equal(t, "replay 3", found[0].Replay)
}

func TestWhatWouldHaveBeenNoticedIs(t *testing.T) {
	report := func(longer float64) Report {
		var test Sequential
		test.Add("split", elected(1, 2500), elected(1, 2500+longer))
		return test.Report()
	}
	require.Contains(t, report(0).Noticed, "elections longer by 2.5 s")
	require.Equal(t, NoWorse, report(2400).Outcome)
	require.Equal(t, Undecided, report(2500).Outcome)
}

func TestBuildsThatBothEndEarlyWereNotCompared(t *testing.T) {
	var test Sequential
	figures := measure.Figures{Values: []measure.Figure{{Name: "election_ms"}}}
	early := NewSample(run.Run{Interrupted: "n1 exited"}, nil, figures)
	test.Add("calm", early, early)
	require.Equal(t, Undecided, test.Outcome())
	require.Equal(t, []string{"1 case fails on both builds"}, test.Report().Caveats)
}

// That each figure of a run has a metric is tested with real runs, in package scenarios.
func TestEveryFigureHasAPhrase(t *testing.T) {
	for name := range metrics {
		require.NotContains(t, Series{Name: name, Unit: "ms"}.Clause(), "%!")
		require.NotRegexp(t, "%!|CALLS", Series{Name: name}.Subject())
	}
}

func TestWhatWouldHaveBeenNoticedIsRelativeToTheBase(t *testing.T) {
	for _, changed := range []float64{1000, 2500, 4900} {
		var test Sequential
		test.Add("split", elected(1, 2500), elected(1, changed))
		require.Contains(t, test.Report().Noticed, "elections longer by 2.5 s", changed)
	}
}

func TestOneOutlierDoesNotHideALargeChange(t *testing.T) {
	var test Sequential
	for i, ms := range [][2]float64{{2000, 6000}, {2100, 9000}, {2200, 9500}, {6500, 10_000}} {
		test.Add("split", elected(uint64(i), ms[0]), elected(uint64(i), ms[1]))
	}
	require.Equal(t, Undecided, test.Outcome())

	chance := Series{Name: "beat_latency_p95_ms", Base: []float64{2, 2, 2, 394}, Changed: []float64{393, 394, 785, 785}}
	require.False(t, chance.Large(), "equal builds often differ like this in an erratic measure")
}

func TestASingleFailureOfAKindThatTheBaseHasIsNoLargeChange(t *testing.T) {
	var test Sequential
	test.Add("calm", elected(1, 2000, Failure{verdict.Kept, verdict.Violated, ""}), elected(1, 2000))
	test.Add("split", elected(1, 2000), elected(1, 2000, violation...))
	for seed := range uint64(9) {
		test.Add("split", elected(2+seed, 2000), elected(2+seed, 2000))
	}
	require.Equal(t, Undecided, test.Outcome(), "the base has only another kind")
	test.Add("calm", elected(2, 2000, violation...), elected(2, 2000))
	require.Equal(t, NoWorse, test.Outcome())
	require.Contains(t, test.Wanted(), "split")

	test.Add("new", elected(1, 2000), elected(1, 2000, violation...))
	require.Equal(t, Undecided, test.Outcome(), "the case may fail with every seed")
	test.Add("new", elected(2, 2000), elected(2, 2000))
	require.Equal(t, NoWorse, test.Outcome())
	test.Add("split", elected(20, 2000), elected(20, 2000, violation...))
	require.Equal(t, Undecided, test.Outcome(), "the failure has recurred")
}

func TestACaseInWhichTheBaseEndsEarlyIsNotCompared(t *testing.T) {
	var test Sequential
	test.Add("calm", Sample{Seed: 1, Failures: []Failure{{}}}, elected(1, 2000))
	r := test.Report()
	require.Equal(t, Undecided, r.Outcome)
	require.Zero(t, r.Size)
	require.Equal(t, []Omission{{"the base ends early", []string{"calm"}}}, r.Omissions)

	test.Add("split", elected(1, 2000), elected(1, 2000))
	require.Equal(t, NoWorse, test.Outcome())
	require.Equal(t, Size{1, 1, 1}, test.Report().Size)
}

func TestACaseThatTestsNothingIsNotCompared(t *testing.T) {
	idle := elected(1, 2000)
	idle.Untested = "no fault had an effect"
	var test Sequential
	test.Add("torn-write", idle, idle)
	require.Equal(t, Undecided, test.Outcome())
	require.Equal(t, []Omission{{TestedNothing(idle.Untested), []string{"torn-write"}}}, test.Report().Omissions)

	test.Add("torn-write", elected(2, 2000), elected(2, 2000))
	require.Equal(t, NoWorse, test.Outcome())
}
