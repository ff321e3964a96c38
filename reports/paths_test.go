package reports

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/base/paths"
)

func resultWith(table *paths.Table) Result {
	holds := checker.Verdict{Property: checker.Durable, Outcome: checker.Holds, Expected: checker.Holds}
	return Result{Judged: true, Verdicts: []checker.Verdict{holds}, Figures: checker.Figures{Paths: table}}
}

func TestSeedsShowTheMedianAndTheWorst(t *testing.T) {
	back := func(seconds time.Duration) paths.Cell {
		return paths.Cell{Prompt: 9, Failed: 1, Back: &paths.Recovery{After: seconds * time.Second}}
	}
	unwatched := back(4)
	unwatched.Back.Idle = 2 * time.Second
	for want, cells := range map[string][]paths.Cell{
		"back within 2.0 s, worst 4.0 s\n":           {back(1), back(2), unwatched},
		"back after 2.0 s, worst 9.0 s\n":            {back(9), back(1), back(2)},
		"back after 1.0 s \\(2 of 3 runs\\)\n":       {back(1), back(1), {}},
		"back after 2.0 s; worst: never recovered\n": {back(2), {Failed: 3, Stuck: []string{"n2"}}, back(1)},
		"all succeeded; worst: none succeeded\n":     {{Prompt: 3}, {Failed: 3}, {Prompt: 4}},
	} {
		var results []Result
		for _, cell := range cells {
			cell.Row = paths.Row{Path: paths.Raft, Use: paths.Writes}
			side := paths.Column{Role: paths.Majority, Cells: []paths.Cell{cell}}
			results = append(results, resultWith(&paths.Table{Sides: []paths.Column{side}}))
		}
		var text strings.Builder
		require.NoError(t, Table(&text, results, false))
		require.Regexp(t, `majority\n  Raft \(CP\)\n    writes +`+want, text.String())
	}
}

// Even the table of an edited figures.json fits the width of a terminal, and its text stays text.
func TestAnyTableFitsATerminal(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	names := []string{"", "n1", "\x1b[2J", strings.Repeat("é", 200), "n4", "n5", "n6", "n7"}
	nodes := func() []string { return names[:random.IntN(len(names)+1)] }
	length := func() time.Duration { return time.Duration(random.IntN(3)-1) * time.Hour }
	for range 200 {
		table := &paths.Table{Periods: random.IntN(3), Faults: []paths.Fault{{Sentence: names[2]}}}
		for range random.IntN(6) {
			c := paths.Column{Nodes: nodes(), Role: paths.Roles[random.IntN(len(paths.Roles))]}
			for _, row := range paths.Rows[:6-random.IntN(20)/19] {
				c.Cells = append(c.Cells, paths.Cell{
					Row: row, Prompt: random.IntN(3), Failed: random.IntN(3), Failing: length(), Outage: length(),
					OutageAt: nodes(), Untried: nodes(), Flawed: &paths.Flawed{Flaw: "stale", Longest: length()},
				})
			}
			table.Sides = append(table.Sides, c)
		}
		r := resultWith(table)
		text := r.firstScreen(false) + tableText("", group{results: []Result{r, r}}.table())
		for line := range strings.SplitSeq(text, "\n") {
			require.LessOrEqual(t, utf8.RuneCountInString(line), tableWidth, line)
			require.NotContains(t, line, "\x1b")
		}
	}
}
