package brief

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/base/verdict"
	"muster/internal/base/visible"
	"muster/internal/base/words"
	"muster/internal/results/narrative"
)

// MaxLines limits the screen of a run with one incident. It leaves room for a line of progress within 15.
const MaxLines = 14

// maxOfSeveral limits the screen of a run with several items.
const maxOfSeveral = 17

// Row is a labelled line that ends a screen, such as the path of the report. It is never wrapped or cut.
type Row struct{ Label, Text string }

// detail says how much of a brief is shown.
type detail struct {
	examples, reasons bool
	// events limits what is described of the time before an item, length the characters of a sentence, and items
	// the items that are described in full.
	events, length, items int
}

// details are tried in this order until a screen fits.
var details = []detail{
	{examples: true, reasons: true, events: 4, length: 1200, items: math.MaxInt},
	{examples: true, events: 3, length: 1200, items: math.MaxInt},
	{examples: true, events: 2, length: 600, items: 2},
	{events: 2, length: 600, items: 1},
	{events: 1, length: 400, items: 1},
	{events: 1, length: 200, items: 1},
	{events: 1, length: 100, items: 1},
}

// Screen returns the lines for a terminal, with control characters escaped. title names the run. It leaves out details
// until the lines fit, but never an item or the names in a note.
func (b Brief) Screen(title string, rows ...Row) (lines []string) {
	limit := MaxLines
	if len(b.Items) > 1 {
		limit = maxOfSeveral
	}
	for _, d := range details {
		lines = slices.Concat(narrative.Wrapped(title+": "+b.Result(), narrative.Width), []string{""}, b.body(d))
		for _, row := range rows {
			if row.Text != "" {
				lines = append(lines, fmt.Sprintf("  %-6s  %s", row.Label, visible.Line(row.Text)))
			}
		}
		if len(lines) <= limit || !slices.ContainsFunc(b.Items, Item.Fails) { // advice is useful only if it is whole
			break
		}
	}
	return lines
}

func (b Brief) body(d detail) (lines []string) {
	width := 0
	for _, item := range b.Items {
		width = max(width, len(item.Label))
	}
	for n, paragraphs := range b.paragraphs(d) {
		prefix := fmt.Sprintf("  %-*s  ", width, visible.Line(b.Items[n].Label))
		for _, text := range paragraphs {
			for _, line := range narrative.Wrapped(text, narrative.Width-len(prefix)) {
				lines, prefix = append(lines, prefix+line), strings.Repeat(" ", len(prefix))
			}
		}
	}

	lines = append(lines, "")
	for _, text := range append([]string{b.Counts()}, b.notes(d)...) {
		for _, line := range narrative.Wrapped(text, narrative.Width-2) {
			if line != "" {
				lines = append(lines, "  "+line)
			}
		}
	}
	return lines
}

// notes returns the texts of the notes. Those that lose their reasons share one.
func (b Brief) notes(d detail) (texts []string) {
	var shortened strings.Builder
	for n, note := range b.Notes {
		switch {
		case d.reasons || note.Why == "":
			texts = append(texts, note.String())
		case shortened.Len() == 0:
			shortened.WriteString(note.Short())
		case note.Label != "" && note.Label == b.Notes[n-1].Label:
			shortened.WriteString(", " + note.Text)
		default:
			shortened.WriteString("; " + note.Short())
		}
	}
	return slices.Insert(texts, 0, shortened.String())
}

// Counts returns the sentences about the incidents and checks that are not described.
func (b Brief) Counts() string {
	if b.More == 0 {
		return b.Holding
	}
	return words.Plural(b.More, "more incident is", "more incidents are") + " in the report. " + b.Holding
}

// Paragraphs returns the texts of each item in full.
func (b Brief) Paragraphs() [][]string { return b.paragraphs(details[0]) }

// Texts returns each item on one line.
func (b Brief) Texts() (texts []string) {
	for n, paragraphs := range b.Paragraphs() {
		texts = append(texts, b.Items[n].Label+": "+strings.Join(paragraphs, " "))
	}
	return texts
}

func (b Brief) String() string { return strings.Join(b.Texts(), " ") }

// paragraphs returns the texts of each item. What preceded several items is said once.
func (b Brief) paragraphs(d detail) (all [][]string) {
	said := map[string]bool{}
	for n, item := range b.Items {
		harm := words.Elided(item.Text, d.length)
		if d.examples && item.Example != "" {
			harm += " " + words.Elided(item.Example, d.length/2)
		}
		before := ""
		if n < d.items {
			before = describeBefore(item.Before, d, said)
		}
		texts := []string{harm, item.Limit, before}
		texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
		if last := len(texts) - 1; item.Violates != "" {
			texts[last] += " " + item.Violates
		}
		all = append(all, texts)
	}
	return all
}

// describeBefore returns the most relevant events in the order of time, unless they are all in said. It adds them
// there.
func describeBefore(before checker.Before, d detail, said map[string]bool) string {
	events := slices.Clone(before.Events[:min(len(before.Events), d.events)])
	slices.SortStableFunc(events, func(a, b verdict.Event) int { return cmp.Compare(a.T, b.T) })
	if before.Calm {
		events = append(events, verdict.Event{Text: "No node or link had a fault."})
	}
	first := len(said) == 0
	var texts []string
	for _, e := range events {
		if !said[e.Text] {
			texts, said[e.Text] = append(texts, words.Elided(e.Text, d.length)), true
		}
	}
	others := before.Others + max(0, len(before.Events)-d.events)
	switch {
	case len(texts) == 0:
		return ""
	case !first:
		return "Also before: " + strings.Join(texts, " ")
	case others > 0:
		texts = append(texts, fmt.Sprintf("The report has %d more.", others))
	}
	return "Before: " + strings.Join(texts, " ")
}
