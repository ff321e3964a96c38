// Package narrative lays out a run's story in paragraphs, for terminals and pages. checker.Tell writes the sentences.
package narrative

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"muster/checker"
)

// Paragraph holds consecutive sentences on one topic.
type Paragraph struct {
	Heading string
	// Property is the violated property that the paragraph explains, if any.
	Property  checker.Property
	Sentences []checker.Sentence
}

// Text joins the sentences.
func (p Paragraph) Text() string { return strings.Join(p.texts(), " ") }

func (p Paragraph) texts() (texts []string) {
	for _, s := range p.Sentences {
		texts = append(texts, s.Text)
	}
	return texts
}

// Listed reports whether each sentence is an item of a list. That suits what clients suffered, which has no order in
// time.
func (p Paragraph) Listed() bool {
	return len(p.Sentences) > 1 && p.Sentences[0].About == checker.AboutClients
}

// Paragraphs divides a story by topic, and keeps its order.
func Paragraphs(story []checker.Sentence) (all []Paragraph) {
	rest := "Events"
	for _, s := range story {
		heading := rest
		switch {
		case s.Property != "":
			heading = "Violation of " + string(s.Property)
		case s.About == checker.AboutClients:
			heading = "Clients"
		case s.About != "":
			heading, rest = "What happened to "+s.About, "Other events"
		}
		if len(all) == 0 || all[len(all)-1].Heading != heading {
			all = append(all, Paragraph{Heading: heading, Property: s.Property})
		}
		last := &all[len(all)-1]
		last.Sentences = append(last.Sentences, s)
	}
	return all
}

// Lines returns a story for a terminal.
func Lines(story []checker.Sentence) (lines []string) {
	for _, p := range Paragraphs(story) {
		if p.Listed() {
			lines = append(lines, Section(p.Heading, p.texts()...)...)
		} else {
			lines = append(lines, Section(p.Heading, p.Text())...)
		}
	}
	return lines
}

// width is that of a terminal, in columns.
const width = 120

// Indent precedes the lines below a heading.
const Indent = "    "

// Section returns a heading and its wrapped text, indented. Several texts make a list.
func Section(heading string, texts ...string) []string {
	lines := []string{"  " + heading + ":"}
	first, others := Indent, Indent
	if len(texts) > 1 {
		first, others = Indent+"- ", Indent+"  "
	}
	for _, one := range texts {
		prefix := first
		for _, line := range Wrapped(one, width-len(first)) {
			lines, prefix = append(lines, prefix+line), others
		}
	}
	return lines
}

// word matches a word, or a number of seconds with its unit.
var word = regexp.MustCompile(`\S*\d s\b\S*|\S+`)

// Wrapped breaks text into lines of at most the given number of characters. A longer word gets a line of its own.
func Wrapped(text string, width int) []string {
	lines := []string{""}
	for _, w := range word.FindAllString(text, -1) {
		switch last := &lines[len(lines)-1]; {
		case *last == "":
			*last = w
		case utf8.RuneCountInString(*last)+1+utf8.RuneCountInString(w) <= width:
			*last += " " + w
		default:
			lines = append(lines, w)
		}
	}
	return lines
}
