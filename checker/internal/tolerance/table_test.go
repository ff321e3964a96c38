package tolerance

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/base/verdict"
)

//go:generate go test . -run TestThePageHasTheTable -update

var update = flag.Bool("update", false, "rewrite the table in docs/reference/tolerances.md")

func TestTheTableDefinesEachToleranceOnce(t *testing.T) {
	var names []verdict.Tolerance
	for _, d := range table {
		names = append(names, d.name)
		require.True(t, len(d.rules) > 0 || d.changesGroups, "%s has no rule", d.name)
		for _, sentence := range []string{d.weakness, d.allows} {
			require.Regexp(t, `^[A-Z][^.]*\.$`, sentence, "%s must be described in two sentences", d.name)
		}
	}
	require.ElementsMatch(t, verdict.Tolerances(), names)
}

func TestThePageHasTheTable(t *testing.T) {
	const path = "../../../docs/reference/tolerances.md"
	const header = "| tolerance | the weakness | what it allows | properties |\n"
	rows := "|---|---|---|---|"
	for _, d := range table {
		var properties []string
		for _, b := range d.rules {
			for _, property := range b.properties {
				properties = append(properties, "`"+string(property)+"`")
			}
		}
		slices.Sort(properties)
		if d.changesGroups {
			properties = []string{"all that allow for faults"}
		}
		rows += fmt.Sprintf("\n| `%s` | %s | %s | %s |", d.name, d.weakness, d.allows,
			strings.Join(slices.Compact(properties), ", "))
	}
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	before, rest, found := strings.Cut(string(page), header)
	require.True(t, found, "the page has no table")
	written, after, _ := strings.Cut(rest, "\n\n")
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(before+header+rows+"\n\n"+after), 0o644))
		return
	}
	require.Equal(t, rows, written, "run make generate")
}
