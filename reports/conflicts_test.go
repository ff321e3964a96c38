package reports

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

func TestAConflictIsShownAndItsPictureLinked(t *testing.T) {
	operations := []verdict.ConflictingOperation{{Text: "read <img>", From: 0, To: 1e12, Culprit: true}}
	for i := range int64(10) {
		operations = append(operations, verdict.ConflictingOperation{
			Text: fmt.Sprint("write ", i), From: 2*i + 1, To: 2*i + 2, Open: i == 9,
		})
	}
	s := &shownRun{Result: Result{Folder: run.Folder(t.TempDir()), Verdicts: []verdict.Verdict{{
		Property: verdict.Linearizable, Outcome: verdict.Violated,
		Evidence: []verdict.Evidence{{File: "porcupine.html"}, {Conflict: verdict.NewConflict(operations)}},
	}}}}
	require.NoError(t, s.Folder.WriteFile("porcupine.html", []byte("picture")))
	violations, err := s.violations()
	require.NoError(t, err)
	section, err := page("violations", runPage{Violations: violations})
	require.NoError(t, err)
	for _, want := range []string{
		"read &lt;img&gt;", "write 3", "3 earlier operations are not shown", `href="porcupine.html"`,
		`"margin-left:1.0%;width:98.0%"`, `"margin-left:7.7%;width:11.3%"`, `"margin-left:87.7%;width:12.3%"`,
	} {
		require.Contains(t, string(section), want)
	}
	require.Equal(t, 8, strings.Count(string(section), "<li"))
}
