// Package opening words the table with which a run's results open, and lays it out for terminals, Markdown and pages.
// It only reads an account.Table, and measures nothing. [account.Rows] has the steps for adding a row.
package opening

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model/run"
	"muster/model/words"
)

// Table is the table of one run or of several, in words. The zero value shows nothing.
type Table struct {
	// Captions say what the table describes. Each says the same in fewer words than the one before.
	Captions []string
	Head     []string
	Rows     []Row
	// Footer says what the columns cannot, such as what subscribers saw.
	Footer string
}

// Caption returns the longest caption.
func (t Table) Caption() string {
	if len(t.Captions) == 0 {
		return ""
	}
	return t.Captions[0]
}

// OnlyTroubled returns the table without the rows in which everything worked, and without headings that have no rows.
func (t Table) OnlyTroubled() Table {
	isTroubled := func(row Row) bool {
		return slices.ContainsFunc(row.Cells, func(c Cell) bool { return c.state > worked })
	}
	all := t.Rows
	t.Rows = slices.DeleteFunc(slices.Clone(all), func(row Row) bool {
		if row.Heading {
			return !slices.ContainsFunc(all, func(r Row) bool { return r.key.Path == row.key.Path && isTroubled(r) })
		}
		return !isTroubled(row)
	})
	return t
}

// Row has a cell for each column.
type Row struct {
	Name string
	// Heading is set for the first row of a path. Its cells describe the leader, if the path has one.
	Heading bool
	Cells   []Cell
	// key identifies the row among several runs.
	key account.Row
}

// Of words the table of a run. t may be nil.
func Of(r run.Run, t *account.Table) Table {
	if t == nil || !isRectangular(t) {
		return Table{}
	}
	shown := Table{Captions: captions(t), Footer: footer(r, t)}
	columns := t.Columns()
	for _, side := range t.Sides {
		shown.Head = append(shown.Head, sideName(side))
	}
	if t.After != nil {
		shown.Head = append(shown.Head, afterName(t, r))
	}
	if t.Requests != nil {
		shown.Rows = append(shown.Rows, requestsRow(columns))
	}
	for i, first := range columns[0].Cells {
		if i == 0 || first.Path != columns[0].Cells[i-1].Path {
			shown.addHeading(first.Path, columns)
		}
		row := Row{Name: string(first.Use), key: first.Row}
		for _, c := range columns {
			row.Cells = append(row.Cells, cellOf(c.Cells[i], c))
		}
		shown.Rows = append(shown.Rows, row)
	}
	return shown
}

// isRectangular is false if figures.json was edited.
func isRectangular(t *account.Table) bool {
	return len(t.Sides) > 0 &&
		!slices.ContainsFunc(t.Columns(), func(c account.Column) bool { return len(c.Cells) != len(t.Sides[0].Cells) })
}

// addHeading begins the rows of a path. A system with one path needs no heading, but may have a leader.
func (t *Table) addHeading(path account.Path, columns []account.Column) {
	row := Row{Name: path.Title(), Heading: true, Cells: make([]Cell, len(columns)), key: account.Row{Path: path}}
	if path == account.Only {
		if columns[0].Leader == nil {
			return
		}
		row.Name = "leader"
		row.Heading = false
	}
	for i, c := range columns {
		if path != account.Distro && c.Leader != nil {
			row.Cells[i] = leaderCell(c)
		}
	}
	t.Rows = append(t.Rows, row)
}

// maxNames is how many nodes are named in one place. More are counted.
const maxNames = 5

// known returns the nodes without the unknown one.
func known(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return node == "" })
}

func namesOf(nodes []string) string {
	switch nodes = known(nodes); {
	case len(nodes) == 0:
		return "any node"
	case len(nodes) > maxNames:
		return words.Counted(len(nodes), "node")
	}
	return strings.Join(nodes, ", ")
}

func sideName(side account.Column) string {
	switch {
	case len(known(side.Nodes)) == 0:
		return "node not known"
	case side.Role == account.AllNodes:
		return string(side.Role)
	case side.Role == "", side.Role == account.Untargeted, side.Role == account.Targeted:
		return namesOf(side.Nodes)
	}
	return fmt.Sprintf("%s (%s)", namesOf(side.Nodes), side.Role)
}

func afterName(t *account.Table, r run.Run) string {
	from := words.Tenths(t.After.From)
	switch {
	case t.After.Role != account.AllNodes:
		return namesOf(t.After.Nodes) + " from " + from + " on"
	case t.After.From != t.Sides[0].To:
		return "in the end, from " + from
	case t.Periods > 1 && t.After.To < r.Lasted:
		return "then, until " + words.Tenths(t.After.To)
	case t.Remedy.Has(run.HealsNetwork), t.Remedy.HasOnly(run.Boots):
		return "after the " + string(t.Remedy)
	}
	return "from " + from + " on"
}

// captions name all faults in force: with their times, with their targets, and by their kinds. If there is room, they
// name the run's other faults too.
func captions(t *account.Table) []string {
	if len(t.Faults) == 0 {
		return []string{"No fault of a node or link was recorded."}
	}
	period := fmt.Sprintf("from %s to %s", words.Tenths(t.Sides[0].From), words.Tenths(t.Sides[0].To))
	var sentences []string
	lead := "In force at some time " + period
	if t.Periods > 1 {
		lead = fmt.Sprintf("The worst of %d periods with faults was %s", t.Periods, period)
		sentences = []string{lead + "."}
	}
	for _, f := range t.Faults {
		sentences = append(sentences, f.Sentence)
	}
	targeted, kinds := byKind(t.Faults)
	all := []string{strings.Join(sentences, " "), lead + ": " + targeted + ".", lead + ": " + kinds + "."}
	const maxSentences, maxOtherSentences = 8, 2
	if len(sentences) > maxSentences {
		all = all[1:]
	}
	others, _ := byKind(t.OtherFaults)
	if others == "" {
		return all
	}
	withOthers := []string{all[0] + " At other times: " + others + "."}
	if len(t.OtherFaults) <= maxOtherSentences {
		described := all[0] + " At other times:"
		for _, f := range t.OtherFaults {
			described += " " + f.Sentence
		}
		withOthers = slices.Insert(withOthers, 0, described)
	}
	return append(withOthers, all...)
}

// byKind lists the kinds of some faults, with and without their targets.
func byKind(faults []account.Fault) (targeted, kinds string) {
	of, names := facts.Grouped(faults, func(f account.Fault) string { return string(f.Kind) }, strings.Compare)
	var withTargets []string
	for _, kind := range names {
		var machines []string
		for _, f := range of[kind] {
			machines = append(machines, f.Machines...)
		}
		if len(machines) > 0 {
			kind += " (" + strings.Join(words.SortedNames(machines), ", ") + ")"
		}
		withTargets = append(withTargets, kind)
	}
	return strings.Join(withTargets, ", "), strings.Join(names, ", ")
}

// footer returns the sentences below the table.
func footer(r run.Run, t *account.Table) string {
	var sentences []string
	if len(t.Elsewhere) > 0 {
		sentences = append(sentences, ofWholeCluster(t.Elsewhere))
	}
	if t.Recovered {
		sentences = append(sentences, "After the last fault, all members served again.")
	}
	if t.Subscribers != nil {
		sentences = append(sentences, ofSubscribers(r, t.Subscribers))
	}
	if len(r.Applications()) > 0 {
		sentences = append(sentences, ofApplications(t)...)
	}
	if r.Interrupted != "" {
		sentences = append(sentences, "The run ended early, so a recovery may be missing.")
	}
	return strings.Join(sentences, " ")
}

func ofWholeCluster(outages []account.Outage) string {
	var clauses []string
	for _, o := range outages {
		length := Length(o.Length())
		if o.IsOngoing || o.EndsUnseen {
			length = "at least " + length
		}
		clauses = append(clauses, fmt.Sprintf("%s for %s from %s", o.Title(), length, words.Tenths(o.From)))
	}
	return "Stopped at all nodes: " + strings.Join(clauses, ", ") + "."
}

func ofSubscribers(r run.Run, f *account.Flawed) string {
	who := "Subscribers"
	if len(r.Applications()) > 0 {
		who = "Consumers"
	}
	longest := Length(f.Whole)
	if f.WithinLease {
		return fmt.Sprintf("%s: %s expired on time, after %s.", who, flawedInstances(*f), longest)
	}
	ending := "last out of date at " + words.Tenths(f.Until)
	if f.ToTheEnd || f.Until >= r.Lasted {
		ending = "not up to date in the end"
	} else if f.EndsInAbsence {
		ending = "not up to date when last seen at " + words.Tenths(f.Until)
	}
	return fmt.Sprintf("%s: %s at %s for up to %s; %s.", who, flawedInstances(*f), words.SomeOf(f.Holders),
		longest, ending)
}
