package reports

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Special values of dead_listed for runsWith.
const (
	unmeasured = -1
	growing    = 45.5 // the run ended while it was still growing
)

// runsWith returns a run for each value of dead_listed, in seconds, with a limit of 60 s. values is like "a=1 b=2".
func runsWith(values string, deadListed ...float64) (results []Result) {
	var varied run.Variation
	for _, value := range strings.Fields(values) {
		field, text, _ := strings.Cut(value, "=")
		varied.Study, varied.Values = "one", append(varied.Values, run.Value{Field: field, Text: text})
	}
	for i, seconds := range deadListed {
		impact := verdict.Impact{Name: "dead_listed", Value: seconds * 1000, Unit: "ms", AtLeast: seconds == growing}
		v := verdict.Verdict{
			Property: impact.Name, Expected: verdict.Holds, Outcome: verdict.Undecided, Reason: "raise lasts",
			Objective: &verdict.Objective{Limit: 60_000, Unit: "ms"},
		}
		r := Result{
			Folder: run.Folder(fmt.Sprintf("out/%s-seed%d", values, i+1)), Judged: true,
			Run: run.Run{Scenario: "lost", Stage: "simulated", Seed: uint64(i + 1), Varied: varied},
		}
		if seconds != unmeasured {
			v.Objective.Measured, r.Figures.Impacts = &impact, []verdict.Impact{impact}
		}
		if seconds > 60 {
			v.Outcome = verdict.Violated
		} else if seconds != unmeasured && !impact.AtLeast {
			v.Outcome = verdict.Holds
		}
		r.Verdicts = []verdict.Verdict{{Property: verdict.NoLoss, Expected: verdict.Holds, Outcome: verdict.Holds}, v}
		results = append(results, r)
	}
	return results
}

// withNoLoss gives the last run another outcome of no-loss.
func withNoLoss(outcome verdict.Outcome, results []Result) []Result {
	v := &results[len(results)-1].Verdicts[0]
	v.Outcome, v.Reason = outcome, "n2 lacked e1"
	return results
}

// variedScreen returns the screen of some varied runs, apart from its first line, and that line.
func variedScreen(t *testing.T, results ...[]Result) (table, answer string) {
	var out strings.Builder
	require.NoError(t, Table(&out, slices.Concat(results...), false))
	answer, table, _ = strings.Cut(out.String(), "\n\n")
	return table, answer
}

func TestWhatIfHasARowForEachValue(t *testing.T) {
	table, _ := variedScreen(t, runsWith("lease=2m", 121, 125, 122), runsWith("lease=30s", 31, 33, 32),
		withNoLoss(verdict.Violated, runsWith("lease=5s", 6, 7, 8)), runsWith("lease=1m", 59, 61, unmeasured),
		runsWith("lease=45s", 40, 41, growing))
	assert.Equal(t, `lost, by lease
lease  dead_listed                   properties
       limit 60.0 s
───────────────────────────────────────────────────────────
5s     ✓ 7.0 s / 8.0 s / 3 of 3      ✗! no-loss in 1 of 3
30s    ✓ 32.0 s / 33.0 s / 3 of 3    ✓
45s    ? 41.0 s / ≥45.5 s / 2 of 3   ✓
1m     ✗ 59.0 s / 61.0 s / 1 of 3    ✓
2m     ✗ 122.0 s / 125.0 s / 0 of 3  ✓
Cells have the median / the worst value / the runs that met the objective. ✓ holds, ✗ violated, ? undecided, ! not what
the scenario expects.

lost [lease=5s] seed 3: FAILED

  violated  n2 lacked e1. Violates no-loss “live instances stay listed”.

  1 other check holds.
  report  out/lease=5s-seed3/report.html

lost [lease=45s] seed 3: UNDECIDED

  undecided  dead_listed: raise lasts.

  1 other check holds.
  report  out/lease=45s-seed3/report.html

1 more run that did not pass is not described here.
`, table)
}

func TestWhatIfSaysWhichValuesMeetAllObjectives(t *testing.T) {
	const met, none = "all objectives are met with ", "no value meets all objectives; "
	for answer, results := range map[string][][]Result{
		met + "n=3 or 10":        {runsWith("n=10", 60), runsWith("n=3", 1), runsWith("n=5", 61)},
		met + "n=3":              {runsWith("n=3", 1, 2), runsWith("n=5", 1, 61), runsWith("n=7", 1, unmeasured)},
		met + "every value of n": {runsWith("n=3", 1), runsWith("n=5", 2)},
		met + "n=3 and every value of p, and with n=5 or 7 and p=b": {
			runsWith("n=3 p=a", 1), runsWith("n=3 p=b", 1), runsWith("n=5 p=a", 61), runsWith("n=5 p=b", 1),
			runsWith("n=7 p=a", 61), runsWith("n=7 p=b", 1),
		},
		met + "n=5; also with n=3, but no-loss is violated": {
			withNoLoss(verdict.Violated, runsWith("n=3", 1, 1)), runsWith("n=5", 1, 1),
		},
		met + "n=3, but no-loss is undecided": {withNoLoss(verdict.Undecided, runsWith("n=3", 1)), runsWith("n=5", 61)},
		none + "the closest is n=5, where dead_listed reaches 70.0 s (limit 60.0 s) and no-loss is violated": {
			runsWith("n=3", 1, 90), withNoLoss(verdict.Violated, runsWith("n=5", 65, 70)), runsWith("n=7", 1, growing),
		},
		none + "with each of them, dead_listed is undecided": {runsWith("n=3", unmeasured), runsWith("n=5", growing)},
	} {
		_, got := variedScreen(t, results...)
		assert.Equal(t, answer, got)
	}
}

func TestWhatIfShowsTheMainFiguresWithoutObjectives(t *testing.T) {
	results := slices.Concat(runsWith("n=3", 20), runsWith("n=5", 70))
	for i := range results {
		r := &results[i]
		r.Verdicts = r.Verdicts[:1]
		r.Figures.Impacts = append(r.Figures.Impacts, verdict.Impact{Name: "elections", Unit: "count"})
	}
	table, answer := variedScreen(t, results)
	assert.Regexp(t, `n +dead_listed +properties\n─+\n3 +20.0 s +✓\n5 +70.0 s +✓\nHidden .*: elections\.\n`, table)
	assert.Contains(t, answer, "no objectives")
	assert.Subset(t, measure.ImpactNames(), mainFigures)
}

func TestWhatIfFitsATerminal(t *testing.T) {
	const field = "nacos.naming.client.expired.time="
	results := slices.Concat(runsWith(field+"1", 20, 21), runsWith(field+strings.Repeat("9", 300), 70, 71))
	for i := range results {
		for _, name := range measure.ImpactNames()[1:] {
			met := verdict.Objective{Limit: 5, Unit: "count", Measured: &verdict.Impact{Name: name, Unit: "count"}}
			results[i].Verdicts = append(results[i].Verdicts,
				verdict.Verdict{Property: name, Expected: verdict.Holds, Outcome: verdict.Holds, Objective: &met})
		}
	}
	table, _ := variedScreen(t, results)
	assert.LessOrEqual(t, text.LongestLineLen(table), words.Width, table)
	assert.Contains(t, table, "✗ 70.0 s")
	for _, name := range measure.ImpactNames() {
		assert.Contains(t, table, name)
	}
}

func TestSeveralSeedsAreSummedUpWithoutVary(t *testing.T) {
	const cell = "✗ 50.0 s / 80.0 s / 2 of 3"
	for _, seeds := range []int{1, 3} {
		results := runsWith("", 80, 10, 50)[:seeds]
		var table strings.Builder
		require.NoError(t, Table(&table, results, false))
		shown, err := indexOf("out", results, false)
		require.NoError(t, err)
		html, err := page("index.html", shown)
		require.NoError(t, err)
		assert.Equal(t, seeds > 1, strings.Contains(table.String(), cell), table.String())
		assert.Equal(t, seeds > 1, strings.Contains(string(html), `href="-seed1/report.html">`+cell))
	}
}

func TestIndexHasAGridForEachStudy(t *testing.T) {
	const odd = "<script>&"
	older := runsWith("n=7 p=a", 1)
	older[0].Run.Varied.Study = "another"
	shown, err := indexOf("out", slices.Concat(runsWith("n=3 p=a", 1, 2), runsWith("n=3 p="+odd, 61, growing),
		runsWith("n=5 p=a", unmeasured, unmeasured), older), false)
	require.NoError(t, err)
	require.Len(t, shown.Grids, 2, "runs of another version of the scenario are not mixed in")
	assert.NotEqual(t, shown.Grids[0].Heading, shown.Grids[1].Heading)
	s := shown.Grids[1]
	assert.Equal(t, "all objectives are met with n=3 and p=a", s.Answer)
	html, err := page("index.html", shown)
	require.NoError(t, err)
	assert.Contains(t, string(html), words.Capitalized(s.Answer))
	assert.NotContains(t, string(html), odd)
}

func TestWhatIfShowsTheTableOfTheWorstRun(t *testing.T) {
	results := slices.Concat(runsWith("lease=1m", 59, 61), runsWith("lease=2m", 121, 125, 122))
	for i := range results {
		results[i].Figures.Paths = &account.Table{Sides: []account.Column{{Cells: []account.Cell{{Prompt: i}}}}}
	}
	table, _ := variedScreen(t, results)
	assert.Regexp(t, `(?s)lease=2m seed 2 has the worst dead_listed: .* all 3 succeeded\n`, table)
}

// inPhases gives each run the next phase.
func inPhases(results []Result) []Result {
	for i := range results {
		results[i].Run.Phase = &run.Phase{Part: i % run.Phases, Period: 5 * time.Second, Shift: time.Second}
		results[i].Run.Replay = fmt.Sprintf("muster simulate lost.yaml --seed %d --as-nacos", i+1)
	}
	return results
}

func TestWhatIfRecommendsOnlyAfterAllPhases(t *testing.T) {
	all := slices.Repeat([]float64{31}, run.Phases)
	missed := inPhases(runsWith("lease=2m", 121))
	_, answer := variedScreen(t, inPhases(runsWith("lease=30s", all[1:]...)), missed)
	assert.Equal(t,
		"no recommendation yet: lease=30s may miss an objective if the faults begin at another moment; add --seeds 8",
		answer)

	proven := inPhases(runsWith("lease=30s", all...))
	_, answer = variedScreen(t, proven, missed)
	assert.Equal(t, "all objectives are met with lease=30s", answer)

	proven[0].Omitted = []run.Omission{{Kind: run.MayCome, What: "a node forgets", Why: "the run is short"}}
	table, answer := variedScreen(t, proven, missed)
	assert.Contains(t, table, "may happen after the run in 1 of 9 runs: a node forgets")
	assert.Equal(t,
		"all objectives are met with lease=30s, but the runs end before a timer that their faults may start", answer)
}

func TestAResultSaysHowManyPhasesItCovers(t *testing.T) {
	for seeds, want := range map[int]string{
		1:          `may be worse;.*1 s later than written\n +seeds +muster simulate lost.yaml --as-nacos --seeds 8\n`,
		3:          `other seeds may be worse; use --seeds 8\n`,
		run.Phases: "",
	} {
		var out strings.Builder
		require.NoError(t, Table(&out, inPhases(runsWith("", slices.Repeat([]float64{31}, seeds)...)), false))
		assert.Regexp(t, want, out.String())
		assert.Equal(t, want != "", strings.Contains(out.String(), phasesMatter), out.String())
	}
}

func TestARunWithoutACommandOffersNoneForAllPhases(t *testing.T) {
	killed := inPhases(runsWith("", 31))
	killed[0].Run.Replay = ""
	var out strings.Builder
	require.NoError(t, Table(&out, killed, false))
	assert.Contains(t, out.String(), phasesMatter)
	assert.NotContains(t, out.String(), "--seeds")
}

func TestManyNotesDoNotCutAMissedObjective(t *testing.T) {
	r := inPhases(runsWith("", 121))[0]
	const reason = "121.0 s, for a limit of 60 s: subscriber s1 listed the dead instance 10.1.0.1:8080#DEFAULT " +
		"from 39.8 s until 160.8 s"
	r.Verdicts[1].Reason = reason
	met := r.Verdicts[1]
	met.Property = "live_missing"
	met.Outcome = verdict.Holds
	r.Verdicts = append(r.Verdicts, met)
	for i := range 16 {
		what := fmt.Sprintf("option%d=one value instead of another", i)
		r.Omitted = append(r.Omitted, run.Omission{Kind: run.Changed, What: what, Why: "muster's client differs"})
	}
	var out strings.Builder
	require.NoError(t, Table(&out, []Result{r}, false))
	assert.Contains(t, strings.Join(strings.Fields(out.String()), " "), reason)
	assert.Contains(t, out.String(), "met: live_missing")
}

// withOutage gives each run a second objective, write_outage, with a limit of 5 s.
func withOutage(seconds float64, results []Result) []Result {
	impact := verdict.Impact{Name: "write_outage", Value: seconds * 1000, Unit: "ms"}
	v := verdict.Verdict{
		Property: impact.Name, Expected: verdict.Holds, Outcome: verdict.Holds,
		Objective: &verdict.Objective{Limit: 5000, Unit: "ms", Measured: &impact},
	}
	if seconds > 5 {
		v.Outcome = verdict.Violated
	}
	for i := range results {
		results[i].Verdicts = append(results[i].Verdicts, v)
	}
	return results
}

func TestOnlyAValueThatIsReallyCloserIsCalledTheClosest(t *testing.T) {
	const tradeOff = "none is the closest to every limit"
	const same = "with each of them, dead_listed reaches 61.1 s (limit 60.0 s)"
	value := func(n string, deadListed, outage float64) []Result {
		return withOutage(outage, runsWith("n="+n, deadListed))
	}
	for name, c := range map[string]struct {
		a, b []Result
		want string
	}{
		"a lead of 0.1 ms":           {value("1", 61.1, 1), value("2", 61.1001, 1), same},
		"a lead in what both meet":   {value("1", 61.1, 1), value("2", 61.1, 4), same},
		"each misses another":        {value("1", 70, 1.1), value("2", 10, 12.1), tradeOff},
		"each misses one by more":    {value("1", 70, 20), value("2", 90, 6), tradeOff},
		"a hair closer, far further": {value("1", 61.1001, 6), value("2", 61.1, 12.1), "the closest is n=1, where"},
	} {
		_, answer := variedScreen(t, c.a, c.b)
		assert.Contains(t, answer, "no value meets all objectives; "+c.want, name)
	}
}

func TestWhatIfShowsWhatSubscribersSawIfThatDiffers(t *testing.T) {
	slow, fast := runsWith("n=1", 61), runsWith("n=2", 61)
	slow[0].Verdicts[1].Objective.Measured.AtSubscribers = new(61_000.0)
	fast[0].Verdicts[1].Objective.Measured.AtSubscribers = new(700.0)
	table, _ := variedScreen(t, slow, fast)
	assert.Regexp(t, `\n1 +✗ 61.0 s +✓\n2 +✗ 61.0 s +✓\n +700 ms at subscribers\n`, table)
}
