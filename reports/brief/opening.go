package brief

import (
	"slices"
	"strings"

	"muster/model/run"
	"muster/model/words"
	"muster/reports/opening"
)

// MaxOfPass limits the screen of a run that has passed.
const MaxOfPass = 15

// ScreenWithTable is like Screen, but opens with the run's table. A run that has passed gets MaxOfPass lines in all.
func (b Brief) ScreenWithTable(title string, table opening.Table, rows ...Row) []string {
	if !slices.ContainsFunc(b.Items, func(i Item) bool { return i.Label != Known }) {
		return b.screenOfPass(title, table, rows)
	}
	screen := b.Screen(title, rows...)
	if len(table.Rows) == 0 {
		return screen
	}
	caption := block{prefix: "  ", text: table.Caption()}
	afterTitle := slices.Index(screen, "") + 1
	return slices.Insert(screen, afterTitle, slices.Concat(caption.lines(), table.Lines(), []string{""})...)
}

// screenOfPass shortens the notes, then the cells, and then the caption, until the screen fits.
func (b Brief) screenOfPass(title string, table opening.Table, rows []Row) []string {
	headings := []block{{text: title + ": " + b.Result()}}
	if len(table.Captions) > 0 {
		headings = nil
	}
	for _, caption := range table.Captions {
		headings = append(headings, block{text: title + ": " + b.Result() + ". " + caption})
	}
	last := rowLines(rows)
	for _, heading := range headings {
		for _, body := range [][]string{table.Lines(), table.FewLines()} {
			for _, notes := range b.notesOfPass() {
				parts := [][]string{heading.lines(), body, append(linesOf(notes), last...)}
				if lines := spaced(parts); len(lines) <= MaxOfPass {
					return lines
				}
			}
		}
	}
	heading := slices.MinFunc(headings, func(a, b block) int { return len(a.lines()) - len(b.lines()) }).lines()
	return b.crowdedScreen(heading, table, last)
}

// crowdedScreen is the screen of a pass whose notes do not fit below its table. It leaves to the report first the
// footer, then the notes that are no results, and then the rows without trouble. Only then does it cut sentences.
func (b Brief) crowdedScreen(heading []string, table opening.Table, last []string) []string {
	table.Footer = ""
	essential := b
	essential.Notes = slices.DeleteFunc(slices.Clone(b.Notes), func(n Note) bool {
		return !n.IsResult && n.Label != string(run.MayCome)
	})
	if len(essential.Notes) < len(b.Notes) {
		essential.Notes = append(essential.Notes, Note{Text: "The report has more notes"})
	}
	troubled := table.OnlyTroubled()
	withFewRows := essential
	if len(troubled.Rows) < len(table.Rows) {
		withFewRows.Holding = strings.TrimSpace("The other rows show no trouble. " + b.Holding)
	}
	var top []string
	var notes []block
	for _, form := range []struct {
		brief Brief
		table opening.Table
	}{{b, table}, {essential, table}, {withFewRows, troubled}} {
		forms := form.brief.notesOfPass()
		top = slices.Concat(heading, form.table.FewLines())
		notes = forms[len(forms)-1]
		if lines := slices.Concat(top, inOneParagraph(notes, MaxOfPass), last); len(lines) <= MaxOfPass {
			return lines
		}
	}
	return slices.Concat(top, inOneParagraph(notes, max(MaxOfPass-len(top)-len(last), 1)), last)
}

// inOneParagraph fits blocks into some lines. The longest lose their middles, so that none vanishes.
func inOneParagraph(blocks []block, room int) []string {
	const shortest = 16
	for limit := room * words.Width; ; limit -= 4 {
		var sentences []string
		for _, one := range blocks {
			text := sentence(strings.TrimSpace(one.prefix) + " " + one.text)
			sentences = append(sentences, words.Elided(text, limit))
		}
		whole := block{prefix: "  ", text: strings.Join(sentences, " ")}
		if limit <= shortest {
			whole.maxLines = room
		}
		if lines := whole.lines(); len(lines) <= room {
			return lines
		}
	}
}

// notesOfPass returns what follows the table of a run that has passed, from the longest form to the shortest.
func (b Brief) notesOfPass() (forms [][]block) {
	isBlank := func(one block) bool { return strings.TrimSpace(one.text) == "" }
	for _, blocks := range [][]block{
		b.blocks("", details[0]), b.blocks("", details[1]),
		append(b.joined().blocks("", lastResort), b.joinedNotes()...),
	} {
		forms = append(forms, slices.DeleteFunc(blocks[1:], isBlank))
	}
	return forms
}

// spaced joins the parts of a screen, with an empty line before each for which MaxOfPass leaves room.
func spaced(parts [][]string) []string {
	room := MaxOfPass - len(slices.Concat(parts...))
	for i := len(parts) - 1; i > 0 && room > 0; i-- {
		if len(parts[i]) > 0 {
			parts[i] = append([]string{""}, parts[i]...)
			room--
		}
	}
	return slices.Concat(parts...)
}
