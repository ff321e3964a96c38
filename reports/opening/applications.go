package opening

import (
	"cmp"
	"fmt"

	"muster/checker/account"
	"muster/model/words"
)

// This file words what a table says about a team's own applications.

// requestsRow returns the row of the requests to the consumers. They belong to no node, so only one side has a cell.
func requestsRow(columns []account.Column) Row {
	row := Row{Name: string(account.RequestsRow.Use), key: account.RequestsRow, Cells: make([]Cell, len(columns))}
	for i, c := range columns {
		if c.Requests != nil {
			row.Cells[i] = requestsCell(*c.Requests)
		}
	}
	return row
}

func requestsCell(r account.Requests) Cell {
	switch {
	case r.Sent == 0:
		return plain(unknown, "none sent")
	case r.Failed == 0:
		return plain(worked, "all succeeded").inFull("all %d succeeded", r.Sent)
	case r.Failed == r.Sent:
		return plain(stopped, "none succeeded").inFull("0 of %d succeeded", r.Sent).of(r.Worst)
	}
	outage := cmp.Or(r.Worst, &account.Lapse{}).Length()
	return timed(impaired, "some failed for", outage).
		inFull("%d of %d failed, for up to %s", r.Failed, r.Sent, Length(outage)).
		orElse("%d/%d failed, %s", r.Failed, r.Sent, Length(outage)).of(r.Worst)
}

// ofApplications returns the remarks about the applications.
func ofApplications(t *account.Table) (sentences []string) {
	if len(t.Killed) > 0 {
		killed := words.SortedNames(t.Killed)
		sentences = append(sentences, fmt.Sprintf("%s %s killed at the end of the grace period.",
			words.SomeOf(killed), words.Were(len(killed))))
	}
	if len(t.Exited) > 0 {
		sentences = append(sentences, fmt.Sprintf("Restarted after %s: %s.",
			words.Counted(len(t.Exited), "unexpected exit"), words.SomeOf(words.SortedNames(t.Exited))))
	}
	if t.Requests == nil {
		return append(sentences, "The calls are those of muster's own clients.")
	}
	return append(sentences, "The other rows are about muster's own clients.")
}
