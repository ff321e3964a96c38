package opening

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/reports/timeline/link"
)

// This file leads from the figures on a page to their lapses in the timeline.

// Linked is a text that leads to its evidence.
type Linked struct {
	Text string
	// Link is a URL that is relative to the run's page. It may be empty.
	Link string
}

func (l Linked) String() string { return l.Text }

// LinkTo returns the link that opens the timeline at a lapse.
func LinkTo(l account.Lapse, label string) string {
	f := link.Focus{From: l.From, To: l.To, Viewers: []string{l.Viewer}, Label: label}
	if l.Place == account.AtClients {
		f.Viewers = l.Nodes
	}
	if !l.IsOfCalls() {
		f.Service, f.Address = l.Listing.Service.String(), l.Listing.Instance
	}
	return link.To(f)
}

// LinkToImpact returns the link that opens the timeline at the worst case of an impact, or "" if it has none.
func LinkToImpact(i *verdict.Impact) string {
	if i == nil || i.Worst == nil {
		return ""
	}
	label := fmt.Sprintf("%s is %v: %s", i.Name, i, i.Worst.Text)
	return LinkToEvidence(*i.Worst, facts.Span{From: cmp.Or(i.Began, i.Worst.T), To: i.Ended}, label)
}

// LinkToEvidence returns the link that opens the timeline at some evidence, which stands for a period.
func LinkToEvidence(e verdict.Evidence, period facts.Span, label string) string {
	f := link.Focus{From: period.From, To: period.To, Viewers: known([]string{e.Node}), Label: label}
	if e.Service != nil {
		f.Service, f.Address = e.Service.String(), e.Instance
	}
	return link.To(f)
}

// In returns the table with links that are relative to another page. page leads from there to that of the run.
func (t Table) In(page string) Table {
	moved := func(all []Linked) []Linked {
		all = slices.Clone(all)
		for i, l := range all {
			if l.Link != "" {
				all[i].Link = page + l.Link
			}
		}
		return all
	}
	t.Also, t.Clocks, t.Rows = moved(t.Also), moved(t.Clocks), slices.Clone(t.Rows)
	for i, row := range t.Rows {
		t.Rows[i].Cells = slices.Clone(row.Cells)
		for n, cell := range row.Cells {
			t.Rows[i].Cells[n].Parts = moved(cell.Parts)
		}
	}
	return t
}
