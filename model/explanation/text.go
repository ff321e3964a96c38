package explanation

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"text/tabwriter"

	"muster/model/words"
)

// Top is the number of source lines that are shown. The file has more.
const Top = 5

// TopLines returns the source lines that are shown.
func (e Explanation) TopLines() []Suspect { return e.Lines[:min(len(e.Lines), Top)] }

// CauseRows returns the sentences on the cause.
func (e Explanation) CauseRows() []Row { return e.Cause.Rows(e.Property) }

// FaultsText says which faults the failure needs.
func (e Explanation) FaultsText() string {
	var needed, untested, sentences []string
	optional := 0
	for _, f := range e.Faults {
		switch {
		case f.Needed():
			needed = append(needed, f.Text)
		case f.Without.Count > 0:
			optional++
		default:
			untested = append(untested, f.Text)
		}
	}
	if len(e.Faults) == 0 {
		return "None of a node or a link is needed: what the clients do is enough."
	}
	if len(needed) > 0 {
		sentences = append(sentences, "Needed: "+strings.Join(needed, "; ")+".")
	}
	if optional > 0 {
		sentences = append(sentences,
			words.Plural(optional, "other fault of the run is", "other faults of the run are")+" not needed.")
	}
	if len(untested) > 0 {
		sentences = append(sentences, "Not tested: "+words.SomeOf(untested)+".")
	}
	return strings.Join(sentences, " ")
}

// SettingsText names the settings that shrinking has left.
func (e Explanation) SettingsText() string {
	return "The reduced run still has " + words.SomeOf(e.Settings) + "."
}

// MomentText says when the failure became certain.
func (e Explanation) MomentText() string {
	m, shown := e.Moment, words.Seconds(e.Shown)
	switch {
	case m == nil:
		return "Not found. The failure shows at " + shown + "."
	case m.Certain == 0:
		return fmt.Sprintf("Certain from the start: %v variations fail. It shows at %s.", m.After, shown)
	case m.After.Of == 0:
		return fmt.Sprintf("Still avoidable at %s, and shows at %s: %v variations fail.",
			words.Seconds(m.Avoidable), shown, m.Before)
	}
	return fmt.Sprintf("Avoidable at %s, certain from %s, shows at %s. %v earlier and %v later variations fail.",
		words.Seconds(m.Avoidable), words.Seconds(m.Certain), shown, m.Before, m.After)
}

// Text says how many seeds would confirm a fix.
func (c Check) Text() string {
	switch {
	case c.Seeds == 0:
		return "Unknown, because no new seed was judged."
	case c.Failed.Count == 0:
		return fmt.Sprintf("At least %d clean seeds of %s, and perhaps far more: %v new seeds fail now.",
			c.Seeds, c.Case, c.Failed)
	}
	return fmt.Sprintf("%s of %s would confirm a fix with 99 %% confidence: %v new seeds fail now.",
		words.Counted(c.Seeds, "clean seed"), c.Case, c.Failed)
}

// Place returns a source line's folder, file and number: "storage/log.go:88".
func (s Suspect) Place() string {
	return fmt.Sprintf("%s:%d", path.Join(path.Base(path.Dir(s.File)), path.Base(s.File)), s.Line)
}

// Counts says which runs executed the line.
func (s Suspect) Counts() string {
	counts := fmt.Sprintf("in %v failing and %v passing runs, %s", s.Failing, s.Passing, s.Period)
	if s.Passing.Of == 0 {
		counts = fmt.Sprintf("in %v failing runs, %s; no passing run to compare", s.Failing, s.Period)
	}
	if s.Damage {
		counts += "; only reports damage"
	}
	return counts
}

// CountNotes say why shown lines are counted in fewer runs than were made.
func (e Explanation) CountNotes() (notes []string) {
	for _, s := range slices.Concat(e.TopLines(), e.Logs) {
		note := fmt.Sprintf("Counts %q leave out %s.", s.Period, s.LeftOut)
		if s.LeftOut != "" && s.Failing.Of+s.Passing.Of < e.Runs.Of && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// NodesText returns a clause about the reduced run if its cluster is smaller, and otherwise "".
func (e Explanation) NodesText() string {
	if e.Nodes.Count >= e.Nodes.Of {
		return ""
	}
	return fmt.Sprintf(", whose cluster shrank from %d nodes to %d", e.Nodes.Of, e.Nodes.Count)
}

// String returns the explanation for a terminal, without the messages.
func (e Explanation) String() string {
	var text strings.Builder
	fmt.Fprintf(&text, "What experiments show about the violation of %s (%.0f CPU s):\n", e.Property, e.CPU.Seconds())
	table, last := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0), ""
	row := func(heading, content string) {
		if heading == last {
			heading = ""
		} else {
			last = heading
		}
		fmt.Fprintf(table, "  %-8s %s\n", heading, words.OneLine(content))
	}
	if e.Change != nil {
		row("Change", e.Change.Text())
		for _, r := range e.Change.Rows() {
			row("Change", fmt.Sprintf("%-8s %s", r.Label, r.Text))
		}
	}
	for _, r := range e.CauseRows() {
		const margin = len("  Settings ")
		for _, line := range words.Wrapped(words.OneLine(r.Text), words.Width-margin) {
			row(r.Label, line)
		}
	}
	if e.Reduced != "" {
		row("Run", "The following times and machines are those of "+e.Reduced+e.NodesText()+".")
	}
	for _, line := range e.Blame {
		row("Blame", line)
	}
	row("Faults", e.FaultsText())
	if len(e.Settings) > 0 {
		row("Settings", e.SettingsText())
	}
	for _, loss := range e.Losses {
		row("Disk", loss)
	}
	row("Moment", e.MomentText())
	for i, s := range e.TopLines() {
		row("Guess", fmt.Sprintf("%d. %s\t%s\t%s", i+1, s.Place(), s.Function, s.Counts()))
	}
	for _, s := range e.Logs {
		row("Logs", fmt.Sprintf("%s at %s: %q %s", s.Machine, words.Tenths(s.At), s.Text, s.Counts()))
	}
	if len(e.Lines) > 0 {
		row("Evidence", e.EvidenceText())
	}
	for _, note := range e.CountNotes() {
		row("Evidence", note)
	}
	row("Confirm", e.Check.Text())
	if e.Check.Command != "" {
		row("Confirm", e.Check.Command)
	}
	for _, doubt := range e.Doubts {
		row("Caution", doubt)
	}
	_ = table.Flush() // a strings.Builder does not fail
	return text.String()
}
