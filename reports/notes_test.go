package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

// weakened returns a run with a value of dead_listed, a tolerance that it has used, and two omissions.
func weakened(scenario string, deadListed float64) Result {
	r := runsWith("", deadListed)[0]
	r.Run.Scenario = scenario
	r.Verdicts[0].Excused = []verdict.Excuse{{Tolerance: verdict.LatePush, Count: 1}}
	r.Omitted = []run.Omission{
		{Kind: run.NotInjected, What: "crash", Why: "no means"},
		{Kind: run.Changed, What: "retries=1", Why: "muster's client differs", OfDefault: true},
	}
	return r
}

func TestOnlyNotesThatChangeADecisionAreInSight(t *testing.T) {
	const asked, weakness, detail = "not injected: crash", "subscribers learned of changes late (late-push", "retries=1"
	for deadListed, hasPassed := range map[float64]bool{10: true, 70: false} {
		results := []Result{weakened("a", deadListed), weakened("b", deadListed)}
		var one, many, verbose, summary strings.Builder
		require.NoError(t, Table(&one, results[:1], false))
		require.NoError(t, Table(&many, results, false))
		require.NoError(t, Details(&verbose, results))
		require.NoError(t, WriteMarkdown(&summary, results, "out", ""))
		index, err := indexOf("out", results, false)
		require.NoError(t, err)
		html, err := page("index.html", index)
		require.NoError(t, err)
		_, onPage, _ := strings.Cut(string(html), `id="notes"`)
		for _, text := range []string{
			one.String() + "<details" + verbose.String(), many.String() + "<details" + verbose.String(),
			summary.String(), onPage,
		} {
			inSight, folded, _ := strings.Cut(text, "<details")
			assert.Contains(t, inSight, asked)
			assert.Equal(t, hasPassed, strings.Contains(inSight, weakness), inSight)
			assert.NotContains(t, inSight, detail)
			assert.Contains(t, folded, detail)
			assert.Contains(t, text, weakness)
		}
	}
}

func TestAReviewBeginsWithItsAnswerAndGivesOneViolationForEachScenario(t *testing.T) {
	results := append(withNoLoss(verdict.Violated, []Result{weakened("a", 70)}), weakened("b", 10))
	results[0].Verdicts = append(results[0].Verdicts,
		verdict.Verdict{Property: verdict.Durable, Expected: verdict.Holds, Outcome: verdict.Violated})
	var screen, summary strings.Builder
	require.NoError(t, Table(&screen, results, false))
	assert.Regexp(t, "^1 of 2 scenarios meet all their objectives; 1 of 2 runs not as expected\n\nReview of 2 ",
		screen.String())
	assert.Regexp(t, `objectives:\n- a seed 1, violated: n2 lacked e1\. Violates no-loss .* has 1 more\.\n\n`,
		screen.String())
	require.NoError(t, WriteMarkdown(&summary, results, "out", ""))
	assert.Regexp(t, "^## muster: 1 of 2 runs not as expected\n\n### Review of 2 ", summary.String())
}

func TestAPageHasItsNotesInOneList(t *testing.T) {
	folder := asExpected(1).write(t, run.Folder(t.TempDir()))
	var omitted []run.Omission
	for _, why := range []string{"one", "two", "three"} {
		omitted = append(omitted, run.Omission{Kind: run.NotApplied, What: "a field", Why: why})
	}
	require.NoError(t, folder.WriteOmissions(run.OmittedFile, omitted))
	require.NoError(t, WriteRun(t.Context(), folder))
	text, root := parsePage(t, folder.Path(run.ReportFile))
	assert.Contains(t, textOf(byID(t, root, "notes")), "a field (three)")
	assert.NotRegexp(t, `class="notice[^>]*>not applied`, text)
}
