package main

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/markdown"
	"muster/sim/guest"
)

// TestSmallPrograms runs three programs that compile quickly. make programs runs all.
func TestSmallPrograms(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: run this on Linux, which simulated machines are compared with")
	}
	file := filepath.Join(t.TempDir(), "programs.md")
	require.NoError(t, os.WriteFile(file, []byte(tableBegin+markdown.TableEnd), 0o666))
	var out strings.Builder
	err := run(t.Context(), []string{"bbolt", "flock", "fsnotify"}, file, &out)
	require.NoError(t, err, out.String())
	written, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(written), "3 of 3 programs pass")
	require.Contains(t, string(written), "| passes | keeps synced writes |")
}

func TestFailuresAreNoticed(t *testing.T) {
	m, err := openModule()
	require.NoError(t, err)
	bbolt, err := load(t.Context(), m.options("bbolt"))
	require.NoError(t, err)

	assert.ErrorContains(t, smokeTest(t.Context(), bbolt, []string{"second open: works"}),
		`line 1 is "second open: timeout", but natively "second open: works"`)
	assert.ErrorIs(t, cutPower(t.Context(), bbolt, "unsynced"), errLost)

	bbolt.WorkLimit = 1000
	assert.ErrorContains(t, smokeTest(t.Context(), bbolt, nil), "exits with ")
}

func TestFirstDifference(t *testing.T) {
	for _, c := range []struct{ native, simulated, want string }{
		{"a b", "a b", ""},
		{"a b", "a c", `line 2 is "c", but natively "b"`},
		{"a b", "a", `line 2 is missing, but natively "b"`},
		{"a", "a missing", `line 2 is "missing", but natively missing`},
	} {
		assert.Equal(t, c.want, firstDifference(strings.Fields(c.native), strings.Fields(c.simulated)))
	}
}

func TestTableKeepsOtherRowsAndShowsFailures(t *testing.T) {
	chosen, err := choose([]string{"wal", "flock", "bbolt"})
	require.NoError(t, err)
	table := "| `gone` | v1 | nothing | passes | | |\n"
	for _, r := range []result{
		{program: chosen[0], smoke: errors.New("fixed since")},
		{program: chosen[1], smoke: errors.New("does not build:\n  a | <b>\nmore")},
		{program: chosen[2], powerCut: errors.New("loses records\n\tits log")},
		{program: chosen[0], differences: []guest.Obstacle{
			{Package: "c.org/d", What: "uses this"}, {Package: "github.com/a/b", What: "uses this"},
			{Package: "e.org/f", What: "uses that"},
		}},
	} {
		table = withRow(table, r)
	}
	assert.Regexp(t, "(?s)1 of 3 programs pass.*`bbolt`.*`wal`.*`flock`", table)
	assert.Contains(t, table, "| passes | **fails**: loses records |  |\n")
	assert.Contains(t, table, "| passes | keeps synced writes | that: e.org/f; this: a/b, c.org/d |\n")
	assert.Contains(t, table, `| **fails**: does not build: a \| &lt;b> |  |  |`+"\n")
	assert.NotRegexp(t, "gone|fixed since", table)
}

func TestUnknownNameListsThePrograms(t *testing.T) {
	_, err := choose([]string{"bbolt", "bolt"})
	assert.ErrorContains(t, err, `there is no program "bolt"; choose from badger, bbolt, `)
}

// TestPageIsCurrent checks that the catalog, the module and the published table have the same programs and versions.
func TestPageIsCurrent(t *testing.T) {
	m, err := openModule()
	require.NoError(t, err)
	text, err := os.ReadFile("../../docs/reference/programs.md")
	require.NoError(t, err)
	var files []string
	for _, p := range catalog {
		files = append(files, filepath.Join(m.folder, p.name, "main.go"))
		described, _, _ := strings.Cut(result{program: p, releases: m.releases(p)}.row(), "| passes")
		assert.True(t, strings.Contains(string(text), described), "run make programs PROGRAM=%s", p.name)
	}
	found, err := filepath.Glob(filepath.Join(m.folder, "*", "main.go"))
	require.NoError(t, err)
	assert.ElementsMatch(t, files, found)
}
