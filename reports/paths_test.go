package reports

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/words"
)

func resultWith(table *account.Table) Result {
	holds := verdict.Verdict{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds}
	return Result{Judged: true, Verdicts: []verdict.Verdict{holds}, Figures: measure.Figures{Paths: table}}
}

func TestSeedsShowTheMedianAndTheWorst(t *testing.T) {
	back := func(seconds time.Duration) account.Cell {
		l := &account.Lapse{To: seconds * time.Second, Calls: account.Calls{ServedAfter: seconds * time.Second}}
		return account.Cell{Prompt: 9, Failed: 1, Recovery: l}
	}
	slow := account.Cell{Prompt: 3, Slow: 1, Slowest: &account.Lapse{Calls: account.Calls{Slowest: time.Second}}}
	unwatched := back(4)
	unwatched.Recovery.To = 2 * time.Second
	for want, cells := range map[string][]account.Cell{
		"back within 2.0 s, worst 4.0 s\n":     {back(1), back(2), unwatched},
		"back after 2.0 s, worst 9.0 s\n":      {back(9), back(1), back(2)},
		"back after 1.0 s \\(2 of 3 runs\\)\n": {back(1), back(1), {}},
		"back after 2.0 s; worst: never recovered\n": {
			back(2), {Failed: 3, Stuck: []*account.Lapse{{Viewer: "n2"}}}, back(1),
		},
		"some took up to 1.0 s; worst: one failed\n": {slow, {Prompt: 3, Failed: 1}, slow},
		"all succeeded; worst: none succeeded\n":     {{Prompt: 3}, {Failed: 3}, {Prompt: 4}},
	} {
		var results []Result
		for _, cell := range cells {
			cell.Row = account.Row{Path: account.Raft, Use: account.Writes}
			side := account.Column{Role: account.Majority, Cells: []account.Cell{cell}}
			results = append(results, resultWith(&account.Table{Sides: []account.Column{side}}))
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
		table := &account.Table{Periods: random.IntN(3), Faults: []account.Fault{{Sentence: names[2]}}}
		for range random.IntN(6) {
			c := account.Column{Nodes: nodes(), Role: account.Roles[random.IntN(len(account.Roles))]}
			for _, row := range account.Rows[:6-random.IntN(20)/19] {
				c.Cells = append(c.Cells, account.Cell{
					Row: row, Prompt: random.IntN(3), Failed: random.IntN(3), Failing: facts.Span{To: length()},
					Outage: &account.Lapse{To: length()}, OnlyAt: nodes(), Unconfirmed: nodes(),
					Flaws: []account.Flawed{
						{Worst: account.Lapse{Kind: account.Stale, To: length()}, Viewers: nodes()},
					},
				})
			}
			table.Sides = append(table.Sides, c)
		}
		r := resultWith(table)
		text := r.firstScreen(false) + tableText("", group{results: []Result{r, r}}.table(unlinked))
		for line := range strings.SplitSeq(text, "\n") {
			require.LessOrEqual(t, utf8.RuneCountInString(line), words.Width, line)
			require.NotContains(t, line, "\x1b")
		}
	}
}
