package brief

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/words"
)

// MaxLines limits the screen of a run with one incident, without its table. Searches show no table, and this leaves
// them room for a line of progress within 15.
const MaxLines = 14

// maxOfSeveral limits the screen of other runs with several items.
const maxOfSeveral = 17

// Row is a labelled line that ends a screen, such as the path of the report. It is never wrapped or cut, so
// that it can be copied.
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

// missLength is the room that a missed objective needs for its figure, its limit and its node. Notes are cut instead.
const missLength = 200

// lastResort is the detail of a screen that fits with none of details. Its paragraphs are then shortened.
var lastResort = detail{events: 1, length: 400, items: 1}

// Screen returns the lines for a terminal, with control characters escaped. title names the run. It leaves out details
// until the lines fit. Only if that is not enough does it join items and cut the names in notes.
func (b Brief) Screen(title string, rows ...Row) []string {
	return b.ScreenWithin(maxOfSeveral, title, rows...)
}

// ScreenWithin is like Screen, if there is room for only some lines. It may always use MaxLines.
func (b Brief) ScreenWithin(room int, title string, rows ...Row) []string {
	last := rowLines(rows)
	incidents := len(slices.DeleteFunc(slices.Clone(b.Items), func(i Item) bool { return !i.isIncident() }))
	limit := min(max(room, MaxLines), maxOfSeveral)
	if incidents == 1 || len(b.Items) <= 1 {
		limit = MaxLines
	}
	onlyAdvice := incidents == 0 && !slices.ContainsFunc(b.Items, Item.Fails) // it is useful only if it is whole
	hasMiss := slices.ContainsFunc(b.Items, func(i Item) bool { return i.Label == Missed })
	for _, d := range details {
		if hasMiss && d.length < missLength {
			break
		}
		if lines := linesOf(b.blocks(title, d)); len(lines)+len(last) <= limit || onlyAdvice {
			return append(lines, last...)
		}
	}
	blocks := append(b.joined().blocks(title, lastResort), b.joinedNotes()...)
	return append(linesOf(shortened(blocks, limit-len(last))), last...)
}

func rowLines(rows []Row) (lines []string) {
	for _, row := range rows {
		if row.Text != "" {
			lines = append(lines, fmt.Sprintf("  %-6s  %s", row.Label, words.VisibleLine(row.Text)))
		}
	}
	return lines
}

// block is a paragraph of a screen. prefix begins its first line, and the other lines are indented as far.
type block struct {
	prefix, text string
	// sentences, if any, are those of the text, the most important first.
	sentences []string
	rank      rank
	// maxLines, if not 0, limits its lines. The text then loses whole sentences, or else its middle.
	maxLines int
}

// rank orders the blocks by which gives way first.
type rank int

const (
	ofNotes rank = iota
	// ofGap is the empty line before the notes.
	ofGap
	// ofContext is for the results among the notes, and for an item's further paragraphs.
	ofContext
	// ofHarm is for the title, and for what an item says went wrong.
	ofHarm
)

// fitting returns the text of the sentences that fit maxLines, with a count of the others. The first one always stays.
func (b block) fitting(width int) string {
	text := func(kept []string) string {
		others := words.Counted(len(b.sentences)-len(kept), "more note")
		return strings.Join(kept, " ") + " The report has " + others + "."
	}
	kept := []string{b.sentences[0]}
	for _, next := range b.sentences[1:] {
		more := append(slices.Clone(kept), next)
		if len(more) < len(b.sentences) && len(words.Wrapped(text(more), width)) <= b.maxLines {
			kept = more
		}
	}
	return text(kept)
}

func (b block) lines() []string {
	wrapped := func(text string) []string { return words.Hanging(b.prefix, text, words.Width) }
	width := words.Width - words.Columns(b.prefix)
	lines := wrapped(b.text)
	if b.maxLines > 0 && len(lines) > b.maxLines && len(b.sentences) > 1 {
		b.text = b.fitting(width)
		lines = wrapped(b.text)
	}
	for length := b.maxLines * width; b.maxLines > 0 && len(lines) > b.maxLines; length -= length/20 + 1 {
		lines = wrapped(words.Elided(b.text, length))
	}
	return lines
}

func linesOf(blocks []block) (lines []string) {
	for _, b := range blocks {
		lines = append(lines, b.lines()...)
	}
	return lines
}

// shortened takes lines from the blocks, rank by rank, until all fit a limit or each has one line. Within a rank the
// longest loses a line first, and of equally long ones the last.
func shortened(blocks []block, limit int) []block {
	total := 0
	for n, b := range blocks {
		blocks[n].maxLines = len(b.lines())
		total += blocks[n].maxLines
	}
	for ; total > limit; total-- {
		next := -1
		for n, b := range blocks {
			switch {
			case b.maxLines == 1 && b.rank != ofGap:
			case next < 0, b.rank < blocks[next].rank:
				next = n
			case b.rank == blocks[next].rank && b.maxLines >= blocks[next].maxLines:
				next = n
			}
		}
		switch {
		case next < 0:
			return blocks
		case blocks[next].rank == ofGap:
			blocks = slices.Delete(blocks, next, next+1)
		default:
			blocks[next].maxLines--
		}
	}
	return blocks
}

// joined returns the brief in few paragraphs. Items with the same label become one, except new incidents. Of the
// missed objectives, all but the first are only named. Of the notes, it has only the results; see joinedNotes.
func (b Brief) joined() Brief {
	joined := Brief{Outcome: b.Outcome}
	var missed []string
	for _, item := range b.Items {
		if item.Label == Missed {
			missed = append(missed, item.Objective)
			if len(missed) > 1 { // joined, their sentences would be cut, and their names with them
				continue
			}
		}
		// In a paragraph of its own, Violates cannot displace the cause at the end of an error.
		item.Limit, item.Violates = strings.TrimSpace(item.Limit+" "+item.Violates), ""
		at := slices.IndexFunc(joined.Items, func(other Item) bool { return other.Label == item.Label })
		if at >= 0 && (item.Label == Known || !item.isIncident()) {
			joined.Items[at].Text += " " + item.Text
		} else {
			joined.Items = append(joined.Items, item)
		}
	}
	if len(missed) > 1 {
		first := slices.IndexFunc(joined.Items, func(i Item) bool { return i.Label == Missed })
		joined.Items[first].Limit = "Also missed: " + words.ListOf(missed[1:]) + "."
	}
	var results []Note
	for _, note := range b.Notes {
		switch last := len(results) - 1; {
		case !note.IsResult:
		case last >= 0 && results[last].Label == note.Label:
			results[last].Text += ", " + note.Text
		default:
			results = append(results, note)
		}
	}
	joined.Notes = results
	return joined
}

// joinedNotes returns one block with the counts and all notes but results, or none if there are none.
func (b Brief) joinedNotes() []block {
	var sentences []string
	if counts := strings.TrimSpace(b.Counts()); counts != "" {
		sentences = append(sentences, counts)
	}
	b.Notes = slices.DeleteFunc(slices.Clone(b.Notes), func(n Note) bool { return n.IsResult })
	texts := slices.Clone(sentences)
	for _, text := range b.notes(lastResort) {
		if text != "" {
			texts = append(texts, sentence(text))
		}
	}
	for _, note := range b.Notes {
		sentences = append(sentences, sentence(note.Short()))
	}
	if len(sentences) == 0 {
		return nil
	}
	return []block{{prefix: "  ", text: strings.Join(texts, " "), sentences: sentences, rank: ofNotes}}
}

// blocks returns the screen without its rows.
func (b Brief) blocks(title string, d detail) []block {
	blocks := []block{{text: title + ": " + b.Result(), rank: ofHarm}, {rank: ofHarm}}
	width := 0
	for _, item := range b.Items {
		width = max(width, len(item.Label))
	}
	for n, paragraphs := range b.paragraphs(d) {
		prefix := fmt.Sprintf("  %-*s  ", width, words.VisibleLine(b.Items[n].Label))
		rank := ofHarm
		for _, text := range paragraphs {
			blocks = append(blocks, block{prefix: prefix, text: text, rank: rank})
			prefix = strings.Repeat(" ", len(prefix))
			rank = ofContext
		}
	}
	if len(b.Items) > 0 {
		blocks = append(blocks, block{rank: ofGap})
	}
	for _, text := range append([]string{b.Counts()}, b.notes(d)...) {
		if strings.TrimSpace(text) != "" {
			blocks = append(blocks, block{prefix: "  ", text: text, rank: ofContext})
		}
	}
	return blocks
}

// notes returns the texts of the notes. Those that lose their reasons share one.
func (b Brief) notes(d detail) (texts []string) {
	var shared strings.Builder
	for n, note := range b.Notes {
		switch {
		case d.reasons || note.Why == "":
			texts = append(texts, note.String())
		case shared.Len() == 0:
			shared.WriteString(note.Short())
		case note.Label != "" && note.Label == b.Notes[n-1].Label:
			shared.WriteString(", " + note.Text)
		default:
			shared.WriteString("; " + note.Short())
		}
	}
	return slices.Insert(texts, 0, shared.String())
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
	said, firstIncident := map[string]bool{}, slices.IndexFunc(b.Items, Item.isIncident)
	for n, item := range b.Items {
		harm := words.Elided(item.Text, d.length)
		if d.examples && item.Example != "" {
			harm += " " + words.Elided(item.Example, d.length/2)
		}
		before := ""
		if n < d.items || n == firstIncident {
			before = describeBefore(item.Before, d, said)
		}
		texts := []string{harm, item.Limit, item.Blame}
		if n == firstIncident || d.reasons {
			for _, line := range item.Output[:min(len(item.Output), (d.events+1)/2)] {
				texts = append(texts, words.Elided(line, d.length/2))
			}
		}
		texts = append(texts, before)
		texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
		last := len(texts) - 1
		if item.Violates != "" {
			texts[last] += " " + item.Violates
		}
		all = append(all, texts)
	}
	return all
}

// describeBefore returns the most relevant events in the order of time, unless they are all in said. It adds them
// there.
func describeBefore(before verdict.Before, d detail, said map[string]bool) string {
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
		texts = append(texts, fmt.Sprintf("The report has %s.", words.Counted(others, "more event")))
	}
	return "Before: " + strings.Join(texts, " ")
}
