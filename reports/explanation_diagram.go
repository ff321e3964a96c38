package reports

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/engine/explanation"
	"muster/internal/engine/words"
)

// The dimensions of a diagram, in pixels.
const (
	diagramLane = 64
	diagramRow  = 22
)

// diagram is a space-time diagram. Machines are vertical lines, and time runs down, one event in each row.
type diagram struct {
	Width, Height int
	Lanes         []diagramMachine
	Rows          []diagramEvent
}

type diagramMachine struct {
	Name string
	X    int
}

// diagramEvent is a line from (X, Y) to (ToX, ToY), with its caption.
type diagramEvent struct {
	At time.Duration
	// Class is message, lost, suspect, fault, certain or shown.
	Class, Text, Detail string
	X, Y, ToX, ToY      int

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
	x := func(machine string) int { return slices.Index(names, machine)*diagramLane + diagramLane/2 }
	for _, name := range names {
		d.Lanes = append(d.Lanes, diagramMachine{name, x(name)})
	}
	d.Width = len(names) * diagramLane
	across := func(at time.Duration, class, text string) {
		d.Rows = append(d.Rows, diagramEvent{At: at, Class: class, Text: text, ToX: d.Width})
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
		row.Y = (i+1)*diagramRow + diagramRow/2
		if row.ToY = row.Y; row.arrived > 0 {
			row.ToY += diagramRow / 2
		}
		for _, later := range d.Rows[i+1:] {
			if later.At < row.arrived {
				row.ToY += diagramRow
			}
		}
	}
	d.Height = (len(d.Rows) + 1) * diagramRow
	return d
}
