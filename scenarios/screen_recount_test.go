package scenarios_test

import (
	"cmp"
	"fmt"
	"html"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/model/words"
	"muster/reports"
	"muster/reports/opening"
	"muster/scenarios"
	"muster/sim/trace"
)

// Each count and duration on the screen, the page and the index of a run is found again in its history. The screen has
// each fault, and the longest harm of each kind.
func TestViewsOfDrawnRunsAgreeWithTheHistory(t *testing.T) {
	slow.Test(t, "it makes a run for each plan")
	scenario, err := scenarios.Find("anything-goes")
	require.NoError(t, err)
	for i := range uint64(slow.Size(10, 100)) {
		seed := *seedFlag + 1 + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			_, folder := runOnce(t, scenario, seed, trace.None)
			verdictsOn(t, scenario, seed, folder)
			recountViews(t, folder)
		})
	}
}

func recountViews(t *testing.T, folder run.Folder) {
	recountTable(t, folder)
	r := readRecords(t, folder)
	result, err := reports.ReadResult(folder)
	require.NoError(t, err)
	var harms []saidHarm
	for _, h := range result.Figures.Account.Harms {
		harms = append(harms, parseHarm(t, opening.Harm(h), r.Run))
	}
	r.recountCalls(t, harms)
	r.recountLists(t, harms, result.Figures.Paths)

	var screen strings.Builder
	require.NoError(t, reports.Table(&screen, []reports.Result{result}, false))
	require.NoError(t, reports.WriteRun(t.Context(), folder))
	out := run.Folder(t.TempDir())
	require.NoError(t, reports.WriteIndex(string(out), []run.Folder{folder}))
	v := views{t, r, result.Figures.Paths, result.Figures.Account.Harms}
	page := readPage(t, folder.Path(run.ReportFile))
	cells := v.checkPage(page)
	assert.Equal(t, cells, v.checkPage(readPage(t, out.Path(reports.IndexFile))), "the index has the page's table")
	v.checkScreen(screen.String(), cells)
	for _, h := range v.harms {
		assert.True(t, h.InTable || strings.Contains(page, opening.Harm(h)), "the page lacks %s", opening.Harm(h))
	}
}

func readPage(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return strings.ReplaceAll(html.UnescapeString(string(text)), "\u00a0", " ")
}

// views compares what people read with the table and the harms, which have been recounted.
type views struct {
	*testing.T
	*records
	table *account.Table
	harms []account.Harm
}

var (
	// figure matches a count or a time, but not the number in a name.
	figure    = regexp.MustCompile(`\b\d+(?:\.\d+)?(?: s)?\b`)
	paragraph = regexp.MustCompile(`<p>((?:Raft|Distro) at .*?|The report has \d+ lesser.*?)</p>`)
	tableRow  = regexp.MustCompile(`(?s)<th scope="row">(writes|reads|lists|heartbeats|Raft \(CP\))</th>(.*?)</tr>`)
	tableCell = regexp.MustCompile(`<td class="\w+">(.*?)</td>`)
)

// checkPage checks the harms and the cells of a page. It returns the texts of the cells, by row and column.
func (v views) checkPage(page string) map[account.Row][]string {
	for _, found := range paragraph.FindAllStringSubmatch(page, -1) {
		v.checkSentence(found[1])
	}
	cells := map[account.Row][]string{}
	columns := v.table.Columns()
	for n, found := range tableRow.FindAllStringSubmatch(page, -1) {
		for i, cell := range tableCell.FindAllStringSubmatch(found[2], -1) {
			row, known := account.Row{}, figuresOfLeader(columns[i].Leader)
			if n > 0 {
				row, known = columns[i].Cells[n-1].Row, figuresOfCell(columns[i].Cells[n-1], columns[i])
			}
			assert.Subset(v, known, figure.FindAllString(cell[1], -1), "%s: %s", row.Title(), cell[1])
			cells[row] = append(cells[row], cell[1])
		}
	}
	require.Len(v, cells, 1+len(columns[0].Cells))
	return cells
}

// checkSentence checks a sentence about one harm, or about those that a view leaves out.
func (v views) checkSentence(text string) {
	if !strings.HasPrefix(text, "The report has") {
		assert.True(v, slices.ContainsFunc(v.harms, func(h account.Harm) bool { return opening.Harm(h) == text }), text)
		return
	}
	for _, length := range figure.FindAllString(text, -1)[1:] {
		assert.True(v, slices.ContainsFunc(v.harms, func(h account.Harm) bool {
			return opening.Length(h.Length) == length
		}), "%s in %s", length, text)
	}
}

func figuresOfLeader(l *account.Leader) []string {
	l = cmp.Or(l, &account.Leader{})
	return []string{strconv.Itoa(l.Elections), opening.Length(l.Vacant), opening.Length(l.Whole)}
}

func figuresOfCell(cell account.Cell, c account.Column) (all []string) {
	flawed := cmp.Or(cell.Flawed, &account.Flawed{})
	back := cmp.Or(cell.Back, &account.Recovery{})
	whole := cmp.Or(cell.Whole, &account.Outage{})
	for _, count := range []int{0, cell.Calls(), cell.Failed + cell.Open, cell.Slow, flawed.Instances} {
		all = append(all, strconv.Itoa(count))
	}
	for _, length := range []time.Duration{
		cell.Failing, cell.Slowest, back.After, back.Idle, whole.Length(), flawed.Whole, flawed.Until - c.From,
	} {
		all = append(all, opening.Length(length))
	}
	return append(all, words.Tenths(whole.To))
}

// checkScreen checks the figures of a screen, and that it lacks neither a fault nor the longest harm of a kind.
func (v views) checkScreen(screen string, cells map[account.Row][]string) {
	parts := strings.Split(screen, "\n\n")
	at := slices.IndexFunc(parts, func(part string) bool { return strings.Contains(part, "Distro (AP)") })
	table, _, _ := strings.Cut(parts[at][strings.Index(parts[at], "Raft (CP)"):], "\n  also")
	unit := regexp.MustCompile(` s\b`)
	var ofCells []string
	for _, row := range cells {
		ofCells = append(ofCells, figure.FindAllString(unit.ReplaceAllString(strings.Join(row, " | "), ""), -1)...)
	}
	assert.Subset(v, ofCells, figure.FindAllString(unit.ReplaceAllString(table, ""), -1), screen)

	flat := strings.Join(strings.Fields(screen), " ")
	assert.NotContains(v, flat, "…")
	faults := strings.Join(strings.Fields(strings.Join(parts[:at], " ")), " ")
	for _, s := range v.Plan.Injections {
		if s.Harms() && s.HadEffect {
			assert.Regexp(v, `(?i)(from|at) `+words.Tenths(s.At), faults, "the screen lacks %s", s.Text)
		}
	}
	others := slices.DeleteFunc(slices.Clone(v.harms), func(h account.Harm) bool { return h.InTable })
	shown := regexp.MustCompile(`(?:Raft|Distro) at [^:]+: .*?\)\.`).FindAllString(flat, -1)
	for i, text := range shown {
		assert.Equal(v, opening.Harm(others[i]), text, "only the end of the list may be left out")
	}
	rest := regexp.MustCompile(`The report has (\d+) lesser harms.*?\.( |$)`).FindStringSubmatch(flat)
	if len(shown) < len(others) && assert.NotNil(v, rest, screen) {
		assert.Equal(v, strconv.Itoa(len(others)-len(shown)), rest[1])
		v.checkSentence(rest[0])
		shown = append(shown, rest[0])
	}
	for _, h := range v.harms {
		isLonger := func(other account.Harm) bool { return other.IsLike(h) && other.Length > h.Length }
		hasLonger := slices.ContainsFunc(v.harms, isLonger)
		length := regexp.MustCompile(`(for|up to|over) ` + opening.Length(h.Length))
		isTold := slices.ContainsFunc(shown, length.MatchString)
		assert.True(v, hasLonger || isTold || v.isInCells(h, cells), "%s\nlacks %s", screen, opening.Harm(h))
	}
}

// isInCells reports whether a cell at a harm's place and time says that calls failed, or gives a time that is as long.
func (v views) isInCells(h account.Harm, cells map[account.Row][]string) bool {
	rows, failure := []account.RowCount{{Row: account.Row{Path: h.Path, Use: account.Lists}}}, h.Kind
	if len(h.Calls) > 0 {
		rows, failure = h.Calls, "failed|0 of|none succeeded|stopped|back |slow"
	}
	isLongEnough := func(said string) bool { return seconds(said) >= h.Length-time.Second/2 }
	for i, c := range v.table.Columns() {
		isThere := slices.ContainsFunc(h.Place, func(node string) bool { return slices.Contains(c.Nodes, node) })
		isThen := c.From <= h.To && h.From < c.To
		for _, row := range rows {
			text := cells[row.Row][i]
			// The calls of a cell are counted or have all failed, and an outage may begin in the column before.
			isCounted := len(h.Calls) > 0 && regexp.MustCompile(`failed|0 of|none succeeded|back `).MatchString(text)
			hasFigure := isCounted || slices.ContainsFunc(figure.FindAllString(text, -1), isLongEnough)
			if isThere && isThen && regexp.MustCompile(failure).MatchString(text) && hasFigure {
				return true
			}
		}
	}
	return false
}

// seconds parses "2.5 s".
func seconds(text string) time.Duration {
	d, _ := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return d
}
