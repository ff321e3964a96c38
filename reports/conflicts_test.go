package reports

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

func TestAConflictIsShown(t *testing.T) {
	operations := []verdict.ConflictingOperation{{Text: "read <img>", From: 0, To: 1e12, Culprit: true}}
	for i := range int64(10) {
		operations = append(operations, verdict.ConflictingOperation{
			Text: fmt.Sprint("write ", i), From: 2*i + 1, To: 2*i + 2, Open: i == 9,
		})
	}
	s := &shownRun{Result: Result{Verdicts: []verdict.Verdict{{
		Property: verdict.Linearizable, Outcome: verdict.Violated,
		Evidence: []verdict.Evidence{{Conflict: verdict.NewConflict(operations)}},
	}}}}
	section, err := page("violations", runPage{Violations: s.violations()})
	require.NoError(t, err)
	for _, want := range []string{
		"read &lt;img&gt;", "write 3", "3 earlier operations are not shown", `href="#linearizability"`,
		`"margin-left:1.0%;width:98.0%"`, `"margin-left:7.7%;width:11.3%"`, `"margin-left:87.7%;width:12.3%"`,
	} {
		require.Contains(t, string(section), want)
	}
	require.Equal(t, 8, strings.Count(string(section), "<li"))
}
