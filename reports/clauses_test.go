package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"muster/checker"
	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model/run"
)

// Each clause of the story links to what shows that it is true.
func TestClausesLinkToTheirEvidence(t *testing.T) {
	folder := newFixture(1).write(t, run.Folder(t.TempDir()))
	_, verdicts, err := checker.ReadStory(folder)
	require.NoError(t, err)
	require.NoError(t, folder.WriteJSON(run.VerdictsFile, map[string]any{
		"format": checker.VerdictsFormat, "verdicts": verdicts,
		"story": []story.Sentence{
			{Text: "All was well.", About: story.AboutClients},
			{Text: "n1 led.", Clauses: []story.Clause{{Text: "n1 led.", Shown: "n1 said so"}}},
			{Text: "It fell."}, // as older builds write it
			{
				Text: "c4 wrote; it is gone.", Property: verdict.Durable,
				Clauses: []story.Clause{
					{Text: "c4 wrote;", Shown: "operation 3"}, {Text: "it is gone.", Shown: "0 of 9 lists"},
				},
			},
		},
	}))
	require.NoError(t, WriteRun(t.Context(), folder))
	_, root := parsePage(t, folder.Path(run.ReportFile))
	summary := byID(t, root, "told")
	require.True(t, strings.HasPrefix(textOf(summary),
		"Clients: All was well. Events: n1 led. It fell. Violation of durable: c4 wrote; it is gone. verdict"),
		textOf(summary))
	var shown []string
	for _, clause := range elements(summary, func(n *html.Node) bool { return attribute(n, "class") == "clause" }) {
		shown = append(shown, textOf(byID(t, root, strings.TrimPrefix(attribute(clause, "href"), "#"))))
	}
	require.Equal(t, []string{"n1 led. n1 said so", "c4 wrote; operation 3", "it is gone. 0 of 9 lists"}, shown)
}
