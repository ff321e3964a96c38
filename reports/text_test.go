package reports

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestNoFileHasCharactersThatHideOrReorderText(t *testing.T) {
	const hiding = "\x1b\u009b\u202e\u2066"
	hostile := newFixture(1)
	hostile.change = func(r *run.Run) {
		r.Claim = "before" + hiding + "after"
		r.Interrupted = r.Claim
	}
	out := t.TempDir()
	folders := writeFolders(t, out, hostile)
	results, err := ReadResults(folders)
	require.NoError(t, err)
	require.NoError(t, WriteRun(t.Context(), folders[0]))
	require.NoError(t, WriteIndex(out, folders))
	var junit, summary strings.Builder
	require.NoError(t, WriteJUnit(&junit, folders))
	require.NoError(t, WriteMarkdown(&summary, results, out, "https://ci/"+hiding))
	texts := []string{junit.String(), summary.String()}
	for _, path := range []string{folders[0].Path(run.ReportFile), filepath.Join(out, IndexFile)} {
		page, err := os.ReadFile(path)
		require.NoError(t, err)
		texts = append(texts, string(page))
	}
	for i, text := range texts {
		require.True(t, strings.Contains(text, "before"), i)
		require.False(t, strings.ContainsAny(text, hiding), i)
	}
}

func TestNoTwoCasesOfJUnitHaveTheSameName(t *testing.T) {
	var fixtures []fixture
	for i, change := range []func(*run.Run){
		func(*run.Run) {},
		func(r *run.Run) { r.Profile = "nacos1" },
		func(r *run.Run) { r.Stage = "live" },
		func(r *run.Run) { r.Scenario = "a.b" },
		func(r *run.Run) { r.Scenario = "a-b" },
	} {
		f := asExpected(uint64(i + 1))
		f.change = func(r *run.Run) {
			r.Seed = 1
			change(r)
		}
		fixtures = append(fixtures, f)
	}
	var text strings.Builder
	require.NoError(t, WriteJUnit(&text, writeFolders(t, t.TempDir(), fixtures...)))
	var all junitSuites
	require.NoError(t, xml.Unmarshal([]byte(text.String()), &all))
	seen := map[[2]string]bool{}
	for _, suite := range all.Suites {
		for _, c := range suite.Cases {
			require.False(t, seen[[2]string{c.Classname, c.Name}], c)
			seen[[2]string{c.Classname, c.Name}] = true
		}
	}
	require.Regexp(t, `classname="muster\.[a-z-]+-nacos1"`, text.String())
	require.Regexp(t, `classname="muster\.[a-z-]+-live"`, text.String())
}
