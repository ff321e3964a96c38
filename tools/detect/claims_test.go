package main

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

// Reading the table checks its quotations. Package patches checks that its patches apply.
func TestEveryScenarioHasABluntBug(t *testing.T) {
	table, err := claimsIn("../patches/blunt")
	require.NoError(t, err)
	for _, s := range scenarios.Catalog() {
		hasRow := slices.ContainsFunc(table, func(c change) bool { return c.row.scenario.Name == s.Name })
		require.True(t, hasRow, "%s has no row in %s", s.Name, claimsFile)
	}
	patch, err := os.ReadFile("../patches/blunt/break.patch")
	require.NoError(t, err)
	for _, c := range table {
		if name, found := strings.CutPrefix(c.row.bug.name, "break/"); found {
			for word := range strings.SplitSeq(name, "@") {
				require.True(t, strings.Contains(string(patch), strconv.Quote(word)), "%s: unknown %s", c.name, word)
			}
		}
	}
	everyday, err := new(detector).choose(table, "everyday")
	require.NoError(t, err)
	require.Equal(t, scenarios.Catalog()[everydayScenarios-1].Name, everyday[len(everyday)-1].row.scenario.Name)
}

func TestAWrongRowIsRefused(t *testing.T) {
	for text, problem := range map[string]string{
		"\n  distro/skipSync agree":        "a row must follow the name of a scenario",
		"clam\n  distro/skipSync agree":    "a row must follow the name of a scenario",
		"calm\n  distro/skipSync":          "the row must quote a part",
		"calm\n  distro/skipSync disagree": "the row must quote a part",
		"calm\n  missing agree":            "missing is neither a built-in defect nor a patch",
	} {
		folder := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(folder, claimsFile), []byte(text), 0o666))
		_, err := claimsIn(folder)
		require.ErrorContains(t, err, claimsFile+":2: "+problem)
	}
}

func TestTheRuleForRows(t *testing.T) {
	const holds, violated, undecided = verdict.Holds, verdict.Violated, verdict.Undecided
	judged := func(property verdict.Property, outcome, expected verdict.Outcome) reports.Result {
		return reports.Result{Run: run.Run{Lasted: 1}, Judged: true, Verdicts: []verdict.Verdict{
			{Property: property, Outcome: outcome, Expected: expected},
		}}
	}
	passed := judged(verdict.Durable, holds, holds)
	failed := judged(verdict.Durable, violated, holds)
	open := judged(verdict.Durable, undecided, holds)
	for name, c := range map[string]struct {
		broken, control reports.Result
		want            bool
	}{
		"a violation":              {failed, passed, true},
		"a violation is missing":   {judged(verdict.Durable, holds, violated), passed, true},
		"an expected violation":    {judged(verdict.Durable, violated, violated), passed, false},
		"a pass":                   {passed, passed, false},
		"undecided":                {open, passed, false},
		"an assertion":             {judged(verdict.Asserted, violated, holds), passed, false},
		"too little was tested":    {judged(verdict.Exercised, violated, holds), passed, false},
		"the control fails":        {failed, failed, false},
		"the control is undecided": {failed, open, false},
		"the control is missing":   {failed, reports.Result{}, false},
	} {
		_, counts := refutes(c.broken, []reports.Result{c.control})
		require.Equal(t, c.want, counts, name)
	}
}
