package brief

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/words"
	"muster/reports/opening"
)

// Row is a labelled line that ends a screen, such as the path of the report. It is never wrapped, so that it can be
// copied.
type Row struct{ Label, Text string }

// Screen returns the lines for a terminal, with control characters escaped. title names the run. Long lines are
// wrapped, and nothing is cut.
func (b Brief) Screen(title string, rows ...Row) []string {
	heading := title + ": " + b.Result()
	faults := b.Table.Faults
	if len(faults) <= 1 && len(b.Table.Rows) > 0 && len(b.Items) == 0 { // a simple run saves two lines
		heading += ". " + cmp.Or(strings.Join(faults, ""), NoFaults)
		faults = nil
	}
	table := b.Table.Lines()
	if b.Table.Caption != "" {
		table = append(words.Hanging("  ", b.Table.Caption, words.Width), table...)
	}
	lines := words.Hanging("", heading, words.Width)
	for _, part := range [][]string{b.itemLines(), opening.Labelled("faults", faults...), table, b.lastLines(rows)} {
		if len(part) > 0 {
			lines = append(append(lines, ""), part...)
		}
	}
	return lines
}

// NoFaults stands for the faults of a run that had none.
const NoFaults = "No fault of a node or link was recorded."

func (b Brief) itemLines() (lines []string) {
	width := 0
	for _, item := range b.Items {
		width = max(width, len(item.Label))
	}
	for n, paragraphs := range b.Paragraphs() {
		prefix := fmt.Sprintf("  %-*s  ", width, words.VisibleLine(b.Items[n].Label))
		for _, text := range paragraphs {
			lines = append(lines, words.Hanging(prefix, text, words.Width)...)
			prefix = strings.Repeat(" ", len(prefix))
		}
	}
	return lines
}

// lastLines returns the counts, the notes and some rows.
func (b Brief) lastLines(rows []Row) (lines []string) {
	texts := []string{b.Counts()}
	for _, note := range b.Notes {
		texts = append(texts, note.String())
	}
	for _, text := range texts {
		if strings.TrimSpace(text) != "" {
			lines = append(lines, words.Hanging("  ", text, words.Width)...)
		}
	}
	for _, row := range rows {
		if row.Text != "" {
			lines = append(lines, fmt.Sprintf("  %-6s  %s", row.Label, words.VisibleLine(row.Text)))
		}
	}
	return lines
}

// Counts returns the sentences about the incidents and checks that are not described.
func (b Brief) Counts() string {
	if b.More == 0 {
		return b.Holding
	}
	return words.Plural(b.More, "more incident is", "more incidents are") + " in the report. " + b.Holding
}

// Texts returns each item on one line.
func (b Brief) Texts() (texts []string) {
	for n, paragraphs := range b.Paragraphs() {
		texts = append(texts, b.Items[n].Label+": "+strings.Join(paragraphs, " "))
	}
	return texts
}

func (b Brief) String() string { return strings.Join(b.Texts(), " ") }

const (
	// maxEvents limits what is described of the time before an item, and maxOutput the lines that a program printed.
	maxEvents, maxOutput = 4, 2
	// fewFaults is the number of faults up to which readers need no hint at those that matter.
	fewFaults = 2
)

// Paragraphs returns the texts of each item. What preceded several items is said once.
func (b Brief) Paragraphs() (all [][]string) {
	said := map[string]bool{}
	if len(b.Table.Faults) <= fewFaults {
		for _, fault := range b.Table.Faults {
			said[fault] = true
		}
	}
	label := "Before: "
	for _, item := range b.Items {
		texts := []string{strings.TrimSpace(item.Text + " " + item.Example), item.Limit, item.Blame}
		texts = append(texts, item.Output[:min(len(item.Output), maxOutput)]...)
		if before := describeBefore(item.Before, said); before != "" {
			texts = append(texts, label+before)
			label = "Also before: "
		}
		if troubles := describeTroubles(item.Before); troubles != "" && !said[troubles] {
			texts = append(texts, troubles)
			said[troubles] = true
		}
		texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
		if last := len(texts) - 1; item.Violates != "" {
			texts[last] += " " + item.Violates
		}
		all = append(all, texts)
	}
	return all
}

// describeTroubles returns the calls and absences that can explain a failure of one instance, or "".
func describeTroubles(before verdict.Before) string {
	if len(before.Troubles) == 0 {
		return ""
	}
	text := "About " + before.Instance + ":"
	for _, e := range before.Troubles {
		text += " " + e.Text
	}
	return text
}

// describeBefore returns the most relevant events in the order of time, unless they are all in said. It adds them
// there.
func describeBefore(before verdict.Before, said map[string]bool) string {
	events := slices.Clone(before.Events[:min(len(before.Events), maxEvents)])
	slices.SortStableFunc(events, func(a, b verdict.Event) int { return cmp.Compare(a.T, b.T) })
	if before.Calm {
		events = append(events, verdict.Event{Text: "No node or link had a fault."})
	}
	isFirst := len(said) == 0
	var texts []string
	for _, e := range events {
		if !said[e.Text] {
			texts = append(texts, e.Text)
			said[e.Text] = true
		}
	}
	if others := before.Others + max(0, len(before.Events)-maxEvents); others > 0 && isFirst && len(texts) > 0 {
		texts = append(texts, fmt.Sprintf("The report has %s.", words.Counted(others, "more event")))
	}
	return strings.Join(texts, " ")
}
