package opening

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/model/run"
	"muster/model/words"
)

// The columns of several runs, besides the roles.
const (
	otherSides = "other nodes"
	worstSide  = "worst side"
	afterwards = "afterwards"
)

// maxRoles is how many sides fit a terminal.
const maxRoles = 3

// Run is one of several runs of a scenario.
type Run struct {
	Seed string
	// Page is the URL of its page.
	Page string
	// Table and Account may be nil.
	Table   *account.Table
	Account *account.Account
}

// OverSeeds returns the median and the worst of each cell over the runs of one scenario. The seed chooses the nodes, so
// a column stands for all sides with one role, and each run counts with the worst of those.
func OverSeeds(runs []Run) (over Table) {
	runs = slices.DeleteFunc(slices.Clone(runs), func(r Run) bool { return r.Table == nil || !isRectangular(r.Table) })
	var tables []*account.Table
	for _, r := range runs {
		tables = append(tables, r.Table)
	}
	if len(tables) == 0 {
		return over
	}
	over.Caption = captionOverSeeds(tables)
	over.Head = headOverSeeds(tables)
	samples := map[account.Row][][]Cell{}
	isNeeded := map[account.Row]bool{}
	over.Also = worstOverSeeds(runs)
	for i, t := range tables {
		for _, row := range withAllRows(run.Run{}, t, nil, 0).In(runs[i].Page).Rows {
			isNeeded[row.key] = isNeeded[row.key] || !row.isRedundant
			if samples[row.key] == nil {
				samples[row.key] = make([][]Cell, len(over.Head))
				over.Rows = append(over.Rows, row)
			}
			for column, cell := range worstByColumn(t, row, over.Head) {
				if cell.state != unknown {
					samples[row.key][column] = append(samples[row.key][column], cell)
				}
			}
		}
	}
	over.Rows = slices.DeleteFunc(over.Rows, func(row Row) bool { return !isNeeded[row.key] })
	slices.SortStableFunc(over.Rows, func(a, b Row) int { return cmp.Compare(placeOf(a.key), placeOf(b.key)) })
	for i, row := range over.Rows {
		over.Rows[i].Cells = nil
		for _, cells := range samples[row.key] {
			cell := withShare(medianAndWorst(cells, row), len(cells), len(tables))
			over.Rows[i].Cells = append(over.Rows[i].Cells, cell)
		}
	}
	return over
}

// withShare says in a cell that only some runs have a figure for it.
func withShare(c Cell, some, all int) Cell {
	if some == 0 || some == all {
		return c
	}
	return c.and(" ", plain(unknown, fmt.Sprintf("(%d of %d runs)", some, all)))
}

func captionOverSeeds(tables []*account.Table) string {
	caption := "The median of " + words.Counted(len(tables), "run") + ", and the worst if it differs."
	var kinds []string
	var lengths []time.Duration
	for _, t := range tables {
		lengths = append(lengths, t.Sides[0].Span().Length())
		for _, f := range t.Faults {
			kind := string(f.Kind)
			if f.OfLeader {
				kind += " (the leader)"
			}
			kinds = append(kinds, kind)
		}
	}
	if len(kinds) == 0 {
		return caption
	}
	period := "The faults"
	if slices.ContainsFunc(tables, func(t *account.Table) bool { return t.Periods > 1 }) {
		period = "The faults of each run's worst period"
	}
	slices.Sort(lengths)
	return fmt.Sprintf("%s %s, in force for %s: %s.", caption, period, Length(lengths[(len(lengths)-1)/2]),
		strings.Join(words.SortedNames(kinds), ", "))
}

// placeOf orders rows. A heading has no use, and precedes the writes of its path.
func placeOf(key account.Row) int {
	if key == account.RequestsRow {
		return math.MinInt
	}
	if key.Use == "" {
		return placeOf(account.Row{Path: key.Path, Use: account.Writes}) - 1
	}
	return 2 * slices.Index(account.Rows, key)
}

func headOverSeeds(tables []*account.Table) (head []string) {
	for _, role := range account.Roles {
		if slices.ContainsFunc(tables, func(t *account.Table) bool {
			return slices.ContainsFunc(t.Sides, func(side account.Column) bool { return side.Role == role })
		}) {
			head = append(head, cmp.Or(string(role), otherSides))
		}
	}
	if len(head) == 0 || len(head) > maxRoles {
		head = []string{worstSide}
	}
	if slices.ContainsFunc(tables, func(t *account.Table) bool { return t.After != nil }) {
		head = append(head, afterwards)
	}
	return head
}

// worstByColumn returns the worst of a run's cells for each column of head.
func worstByColumn(t *account.Table, row Row, head []string) []Cell {
	worst := make([]Cell, len(head))
	for i, cell := range row.Cells {
		column := len(head) - 1
		if i < len(t.Sides) {
			column = max(0, slices.Index(head, cmp.Or(string(t.Sides[i].Role), otherSides)))
		}
		worst[column] = slices.MaxFunc([]Cell{worst[column], cell}, compareCells)
	}
	return worst
}

// medianAndWorst sorts cells. Of two middle ones it takes the better, so that each figure is that of a run.
func medianAndWorst(cells []Cell, row Row) Cell {
	switch {
	case len(cells) > 0:
	case row.key.Use == "", row.key.Use == account.Subscribers, row.key == account.RequestsRow:
		return Cell{}
	default:
		return plain(unknown, "no calls")
	}
	slices.SortStableFunc(cells, compareCells)
	median := cells[(len(cells)-1)/2]
	worst := cells[len(cells)-1]
	if median.gist != worst.gist && median.isRecovery() && worst.isRecovery() {
		median.gist = backWithin
		worst.gist = backWithin
	}
	// retold returns another text that leads to the lapse of a cell.
	retold := func(c Cell, text string) Cell {
		told := plain(worst.state, text)
		told.Parts = []Linked{{text, c.AllParts()[0].Link}}
		return told
	}
	switch {
	case median.short() == worst.short():
		return retold(worst, worst.short())
	case median.gist == worst.gist:
		return retold(median, median.short()).and(", ", retold(worst, "worst "+Length(worst.took)))
	}
	return retold(median, median.short()).and("; ", retold(worst, "worst: "+worst.short()))
}
