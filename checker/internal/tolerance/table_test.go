package tolerance

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/markdown"
)

//go:generate go test . -run TestThePageHasTheTable -update

var update = flag.Bool("update", false, "rewrite the table in docs/reference/tolerances.md")

func TestTheTableDefinesEachToleranceOnce(t *testing.T) {
	var names []verdict.Tolerance
	for _, d := range table {
		names = append(names, d.name)
		require.True(t, len(d.rules) > 0 || d.changesGroups || d.movesBound, "%s has no rule", d.name)
		require.Regexp(t, `^[A-Z][^.;]*\.$`, d.statement, "%s must be described in one sentence", d.name)
		require.LessOrEqual(t, len(strings.Fields(d.statement)), 40, "%s must be described in 40 words", d.name)
	}
	require.ElementsMatch(t, verdict.Tolerances(), names)
}

func TestThePageHasTheTable(t *testing.T) {
	const path = "../../../docs/reference/tolerances.md"
	const begin = "<!-- written by make generate -->\n"
	rows := markdown.Header("tolerance", "the weakness, and what it excuses")
	for _, d := range table {
		rows += markdown.Row("`"+d.name+"`", d.statement)
	}
	if *update {
		require.NoError(t, markdown.Update(path, begin, func(string) string { return rows }))
	}
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Contains(t, string(page), begin+rows+markdown.TableEnd, "run make generate")
}
