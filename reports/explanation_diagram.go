package reports

import (
	"cmp"
	"slices"
	"time"

	"muster/model/explanation"
	"muster/model/words"
)

// diagram is a space-time diagram. Machines are vertical lines, and time runs down, one event in each row.
// Rows are as high as their captions, so positions are rows of a CSS grid and percentages of the width.
type diagram struct {
	Lanes []diagramMachine
	Rows  []diagramEvent
}

type diagramMachine struct {
	Name string
	X    int
}

// diagramEvent is a line from X in Row to ToX just before EndRow, with its caption.
type diagramEvent struct {
	At time.Duration
	// Class is message, lost, suspect, fault, certain or shown.
	Class, Text, Detail string
	X, ToX, Row, EndRow int

	arrived time.Duration
}

// diagramOf lays out an explanation's messages among its faults and moments. It is empty without messages.
func diagramOf(e explanation.Explanation) (d diagram) {
	var names []string
	for _, m := range e.Messages {
		names = append(names, m.From, m.To)
	}
	if names = words.SortedNames(names); len(names) == 0 {
		return d
	}
	x := func(machine string) int { return (100*slices.Index(names, machine) + 50) / len(names) }
	for _, name := range names {
		d.Lanes = append(d.Lanes, diagramMachine{name, x(name)})
	}
	across := func(at time.Duration, class, text string) {
		d.Rows = append(d.Rows, diagramEvent{At: at, Class: class, Text: text, ToX: 100})
	}
	for _, f := range e.Faults {
		if f.Needed() && f.At > 0 {
			across(f.At, "fault", f.Text)
		}
	}
	if len(e.Lines) > 0 && slices.Contains(names, e.Lines[0].Machine) {
		s := e.Lines[0]
		d.Rows = append(d.Rows, diagramEvent{
			At: s.At, Class: "suspect", Text: s.Machine + " runs " + s.Place(), X: x(s.Machine), ToX: x(s.Machine),
		})
	}
	for _, m := range e.Messages {
		row := diagramEvent{
			At: m.Sent, Class: "message", Text: m.Summary, Detail: m.Body, X: x(m.From), ToX: x(m.To),
			arrived: m.Arrived,
		}
		if m.Arrived == 0 {
			row.Class, row.Text = "lost", "never arrives: "+row.Text
		}
		d.Rows = append(d.Rows, row)
	}
	if m := e.Moment; m != nil && m.Certain > 0 && m.After.Of > 0 {
		across(m.Certain, "certain", "the failure is certain")
	}
	across(e.Shown, "shown", e.Symptom)
	slices.SortStableFunc(d.Rows, func(a, b diagramEvent) int { return cmp.Compare(a.At, b.At) })
	for i := range d.Rows {
		row := &d.Rows[i]
		row.Row, row.EndRow = i+2, i+3 // the first row has the machines' names
		for _, later := range d.Rows[i+1:] {
			if later.At < row.arrived {
				row.EndRow++
			}
		}
	}
	return d
}
