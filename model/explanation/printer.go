package explanation

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"muster/model/words"
)

// Printer prints the parts of an explanation for a terminal, each as soon as it is known.
type Printer struct {
	Out io.Writer
	// label is that of the previous line.
	label string
}

// Print prints sentences under a label. It skips the empty ones.
func (p *Printer) Print(label string, sentences ...string) {
	for _, text := range sentences {
		if text == "" {
			continue
		}
		shown := label
		if label == p.label {
			shown = ""
		}
		p.label = label
		fmt.Fprintf(p.Out, "  %-8s %s\n", shown, words.OneLine(text))
	}
}

// Change prints the first difference from a base, if there is one.
func (p *Printer) Change(c *Change) {
	if c == nil {
		return
	}
	p.Print("Change", c.Text())
	for _, r := range c.Rows() {
		p.Print("Change", fmt.Sprintf("%-8s %s", r.Label, r.Text))
	}
}

// Cause prints what the failure needs of its nodes.
func (p *Printer) Cause(e Explanation) {
	const margin = len("  Settings ")
	for _, r := range e.CauseRows() {
		p.Print(r.Label, words.Wrapped(words.OneLine(r.Text), words.Width-margin)...)
	}
}

// Reduced introduces the reduced run, unless that is the original one.
func (p *Printer) Reduced(e Explanation) {
	if e.Reduced != "" {
		p.Print("Run", "The following times and machines are those of "+e.Reduced+e.NodesText()+".")
	}
	if len(e.Settings) > 0 {
		p.Print("Settings", e.SettingsText())
	}
}

// Guesses prints the ranked source lines and log lines.
func (p *Printer) Guesses(e Explanation) {
	var aligned strings.Builder
	table := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	for i, s := range e.TopLines() {
		fmt.Fprintf(table, "%d. %s\t%s\t%s\n", i+1, words.OneLine(s.Place()), words.OneLine(s.Function), s.Counts())
	}
	_ = table.Flush() // a strings.Builder does not fail
	p.Print("Guess", strings.Split(aligned.String(), "\n")...)
	for _, s := range e.Logs {
		p.Print("Logs", fmt.Sprintf("%s at %s: %q %s", s.Machine, words.Tenths(s.At), s.Text, s.Counts()))
	}
	if len(e.Lines) > 0 {
		p.Print("Evidence", e.EvidenceText())
	}
	p.Print("Evidence", e.CountNotes()...)
}

// End prints what the inquiry lacked, and what it cost.
func (p *Printer) End(e Explanation) {
	p.Print("Caution", e.Doubts...)
	p.Print("Cost", fmt.Sprintf("%.0f CPU s", e.CPU.Seconds()))
}
