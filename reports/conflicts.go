package reports

import (
	"fmt"
	"html/template"
	"slices"

	"muster/checker/verdict"
)

// shownConflict is a diagram with a row for each operation of a conflict. Its axis keeps only the order of events,
// because operations take milliseconds and may be a minute apart.
type shownConflict struct {
	Service string
	Rows    []conflictRow
	Omitted int
}

type conflictRow struct {
	verdict.ConflictingOperation
	// Bar places the operation on the axis.
	Bar template.CSS
}

// showConflict needs evidence that has a conflict.
func showConflict(e verdict.Evidence) shownConflict {
	shown := shownConflict{Omitted: e.Conflict.Omitted}
	if e.Service != nil {
		shown.Service = e.Service.String()
	}
	var events []int64
	for _, o := range e.Conflict.Operations {
		events = append(events, o.From)
		if !o.Open {
			events = append(events, o.To)
		}
	}
	slices.Sort(events)
	events = slices.Compact(events)
	// Each event has a column. A bar covers most of its first and last column, so simultaneous events overlap.
	const gap = 0.15
	column := 100 / float64(len(events))
	for _, o := range e.Conflict.Operations {
		left := (float64(slices.Index(events, o.From)) + gap) * column
		right := 100.0
		if !o.Open {
			right = (float64(slices.Index(events, o.To)) + 1 - gap) * column
		}
		bar := template.CSS(fmt.Sprintf("margin-left:%.1f%%;width:%.1f%%", left, right-left))
		shown.Rows = append(shown.Rows, conflictRow{o, bar})
	}
	return shown
}
