package scenarios_test

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

var (
	// jargon matches the words that readers did not understand. Fields keep their names.
	jargon = regexp.MustCompile(`(?i).{0,40}\b(roll[ -]calls?|phases?|standings?|episodes?|excus\w+|not judged|` +
		`only in part|muster lost|showed a later one)\b[^"=].{0,40}`)
	markup = regexp.MustCompile(`(?s)<script.*?</script>|<style.*?</style>|<[^>]*>`)
	// unclearProperties have names that are no ordinary words in a report.
	unclearProperties = []verdict.Property{
		verdict.Durable, verdict.Converged, verdict.NoLoss, verdict.NoGhost, verdict.Spread, verdict.AsWritten,
		verdict.Scoped, verdict.Steady, verdict.Exercised,
	}
)

// wordyPlans pass, fail and stay undecided, with harm that is allowed and with parts that are not checked.
var wordyPlans = map[string]string{
	"cut": "plan: [{at: 15s, for: 45s, kind: partition, sides: [[leader], [follower]]}]",
	"lossy": "plan: [{at: 15s, for: 10s, kind: lossy-link, share: 0.05}, {at: 30s, for: 2s, kind: crash, on: all}]\n" +
		"objectives: {live_missing: 0s}",
	"late":  "plan: [{at: 15s, for: 40s, kind: isolate, on: n3}]\nbounds: {converge: 100ms}",
	"short": "plan: [{at: 15s, for: 5s, kind: isolate, on: n3, udp: true}]\nlasts: 30s",
}

func TestScreensAndPagesUseTheReadersWords(t *testing.T) {
	slow.Test(t, "it makes four runs, and their pages")
	t.Parallel()
	texts, out := map[string]string{}, t.TempDir()
	show := func(name string, write func(*strings.Builder) error) {
		var text strings.Builder
		require.NoError(t, write(&text), name)
		texts[name] = text.String()
	}
	showPage := func(name, path string) {
		page, err := os.ReadFile(path)
		require.NoError(t, err)
		texts[name] = html.UnescapeString(markup.ReplaceAllString(string(page), " "))
	}
	var folders []run.Folder
	for name, plan := range wordyPlans {
		path := filepath.Join(t.TempDir(), name+".yaml")
		require.NoError(t, os.WriteFile(path, []byte(plan), 0o666))
		read, err := scenarios.ReadFile(path)
		require.NoError(t, err)
		_, folder := runOnce(t, read[0], 1, trace.None)
		_, _, err = checker.JudgeFolder(t.Context(), folder)
		require.NoError(t, err)
		require.NoError(t, folder.WriteOmissions(run.OmittedFile, read[0].Undecidable(scenarios.OwnNode())))
		require.NoError(t, reports.WriteRun(t.Context(), folder))
		showPage("the page of "+name, folder.Path(run.ReportFile))
		one, err := reports.ReadResults([]run.Folder{folder})
		require.NoError(t, err)
		show("the screen of "+name, func(w *strings.Builder) error { return reports.Table(w, one, false) })
		show("the details of "+name, func(w *strings.Builder) error { return reports.Details(w, one) })
		folders = append(folders, folder)
	}
	all, err := reports.ReadResults(folders)
	require.NoError(t, err)
	show("the table", func(w *strings.Builder) error { return reports.Table(w, all, false) })
	show("the summary", func(w *strings.Builder) error { return reports.WriteMarkdown(w, all, out, "") })
	require.NoError(t, reports.WriteIndex(out, folders))
	showPage("the index", filepath.Join(out, reports.IndexFile))

	screens := ""
	for name, text := range texts {
		if strings.HasPrefix(name, "the screen") {
			screens += text
		}
		text = strings.Join(strings.Fields(text), " ")
		assert.Empty(t, jargon.FindAllString(text, 3), name)
		for _, property := range unclearProperties {
			isNamed := regexp.MustCompile(`\b` + string(property) + `\b`).MatchString(text)
			assert.False(t, isNamed && !strings.Contains(text, property.Phrase()), "%s has a bare %s", name, property)
		}
	}
	for _, want := range []string{"FAILED", "UNDECIDED", verdict.Allowed, string(run.NotChecked)} {
		require.True(t, strings.Contains(screens, want), "no run shows %q", want)
	}
}
