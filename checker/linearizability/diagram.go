package linearizability

import (
	"cmp"
	"context"
	"html"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"muster/model/words"
)

// Diagram is porcupine's visualization of the history of one service or key.
type Diagram struct {
	Name string `json:"name"`
	// IsViolation is set if the history has no order. It then ends with the first answer that shows this.
	IsViolation bool `json:"isViolation"`
	// Clients names the rows, which porcupine only numbers.
	Clients []string `json:"clients"`
	// MarkedAt holds the times of the calls that have no place in the order. Porcupine keeps only their rank.
	MarkedAt []time.Duration `json:"markedAt"`
	// Page is a whole HTML document.
	Page string `json:"page"`
}

// Diagrams collects as many diagrams as a page can hold.
type Diagrams struct {
	Drawn []Diagram
	// Omitted counts the histories that are too large to draw.
	Omitted int
	// Violations have room of their own, so that other histories cannot crowd them out.
	violationsSize, othersSize int
}

// A size counts the entries of all states, about 50 bytes each, and the other parts of a page in the same unit.
const (
	maxSize       = 200_000
	pageSize      = 3_000
	operationSize = 15
)

// diagramSteps limits the search behind a diagram.
const diagramSteps = 100_000

// Call is an operation in a diagram.
type Call struct {
	Client   string
	From, To time.Duration
	// Input is passed to the model. If it is nil, the call is only marked, and has no place in the order.
	Input any
	// Text is written on the call, and Details are shown on request. Neither is HTML.
	Text, Details string
}

// Reserve makes room for a history whose states have up to a number of entries, or else counts it as omitted.
func (d *Diagrams) Reserve(operations, entries int, isViolation bool) bool {
	used := &d.othersSize
	if isViolation {
		used = &d.violationsSize
	}
	size := pageSize + operations*(operationSize+entries)
	if *used+size > maxSize {
		d.Omitted++
		return false
	}
	*used += size
	return true
}

// Draw completes a diagram from its name and IsViolation, and adds it. The model describes its states as plain text.
func (d *Diagrams) Draw(ctx context.Context, diagram Diagram, model porcupine.Model, calls []Call) {
	for _, c := range calls {
		diagram.Clients = append(diagram.Clients, c.Client)
	}
	byNumber := func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) } // p9, p10
	diagram.Clients = slices.Compact(slices.SortedFunc(slices.Values(diagram.Clients), byNumber))
	var operations []porcupine.Operation
	var marks []porcupine.Annotation
	for _, c := range calls {
		row := slices.Index(diagram.Clients, c.Client)
		text := words.Seconds(c.From) + " " + c.Text
		if c.Input == nil {
			marks = append(marks,
				porcupine.Annotation{ClientId: row, Start: int64(c.From), Description: text, Details: c.Details})
			diagram.MarkedAt = append(diagram.MarkedAt, c.From)
			continue
		}
		operations = append(operations, porcupine.Operation{
			ClientId: row, Input: c.Input, Output: text, Call: int64(c.From), Return: int64(c.To),
			Metadata: html.EscapeString(c.Details),
		})
	}
	var isOrdered bool
	var info porcupine.LinearizationInfo
	limited(model, NewBudget(ctx, diagramSteps, time.Time{}), func(m porcupine.Model) {
		var result porcupine.CheckResult
		result, info = porcupine.CheckOperationsVerbose(m, operations, 0)
		isOrdered = result == porcupine.Ok
	})
	info.AddAnnotations(marks)
	// Porcupine's script takes a state and metadata as HTML, and the other texts as they are.
	described := model
	described.DescribeState = func(state any) string { return html.EscapeString(model.DescribeState(state)) }
	described.DescribeOperation = func(_, text any) string { return text.(string) }
	var page strings.Builder
	looksViolated := !isOrdered && !diagram.IsViolation // the search gave up
	if looksViolated || porcupine.Visualize(described, info, &page) != nil {
		d.Omitted++
		return
	}
	diagram.Page = page.String()
	d.Drawn = append(d.Drawn, diagram)
}
