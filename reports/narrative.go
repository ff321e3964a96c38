package reports

import (
	"slices"
	"strings"

	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model/words"
)

// This file lays out a run's story in paragraphs, for terminals and pages. checker.Tell writes the sentences.

// Paragraph holds consecutive sentences on one topic.
type Paragraph struct {
	Heading string
	// Property is the violated property that the paragraph explains, if any.
	Property  verdict.Property
	Sentences []story.Sentence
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
	return len(p.Sentences) > 1 && headings[p.Sentences[0].About] != ""
}

// headings holds the heading of each topic.
var headings = map[string]string{
	story.AboutSummary: "Summary", story.AboutClients: "Clients", story.AboutFailedCalls: "Failed calls",
	aboutCircumstances: "Circumstances", story.AboutSettings: "Settings",
}

// StorySummary returns the one to three sentences with which a story begins: what was wrong, and what preceded it. A
// story without a violation has none.
func StorySummary(sentences []story.Sentence) []story.Sentence {
	return slices.DeleteFunc(slices.Clone(sentences), func(s story.Sentence) bool {
		return s.About != story.AboutSummary
	})
}

// ShortStory leaves out what does not help to understand a failure: the harms beyond the summary, the failed calls if
// the violations are about something else, and a sentence of the summary that only repeats a violation.
func ShortStory(sentences []story.Sentence) []story.Sentence {
	summary := StorySummary(sentences)
	if len(summary) == 0 {
		return sentences
	}
	var violations, rest []story.Sentence
	repeated, unavailable := false, false
	for _, s := range sentences {
		switch {
		case s.Property != "":
			violations = append(violations, s)
			repeated = repeated || shareSource(summary[0], s)
			unavailable = unavailable || s.Property == verdict.Available
		case len(s.Clauses) > 1 && slices.ContainsFunc(summary, func(first story.Sentence) bool {
			return strings.Contains(first.Text, s.Text)
		}): // too long to say twice
		case headings[s.About] == "", s.About == story.AboutSettings,
			s.About == story.AboutFailedCalls && (len(violations) == 0 || unavailable):
			rest = append(rest, s)
		}
	}
	if repeated {
		for i := range summary {
			summary[i].About = aboutCircumstances
		}
		return slices.Concat(violations, summary[1:], rest)
	}
	return slices.Concat(summary, violations, rest)
}

// aboutCircumstances marks what remains of a summary without its first sentence.
const aboutCircumstances = "circumstances"

// shareSource reports whether b cites the record with which a begins.
func shareSource(a, b story.Sentence) bool {
	return len(a.Clauses) > 0 &&
		slices.ContainsFunc(b.Clauses, func(c story.Clause) bool { return c.Shown == a.Clauses[0].Shown })
}

// StoryParagraphs divides a story by topic, and keeps its order.
func StoryParagraphs(sentences []story.Sentence) (all []Paragraph) {
	rest := "Events"
	for _, s := range sentences {
		heading := rest
		switch {
		case s.Property != "":
			heading = "Violation of " + string(s.Property)
		case headings[s.About] != "":
			heading = headings[s.About]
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

// StoryLines returns the brief form of a story for a terminal.
func StoryLines(sentences []story.Sentence) (lines []string) {
	for _, p := range StoryParagraphs(ShortStory(sentences)) {
		if p.Listed() {
			lines = append(lines, StorySection(p.Heading, p.texts()...)...)
		} else {
			lines = append(lines, StorySection(p.Heading, p.Text())...)
		}
	}
	return lines
}

// StorySection returns a heading and its wrapped text, indented. Several texts make a list.
func StorySection(heading string, texts ...string) []string {
	lines := []string{"  " + words.VisibleLine(heading) + ":"}
	label := "    "
	if len(texts) > 1 {
		label += "- "
	}
	for _, one := range texts {
		lines = append(lines, words.Hanging(label, one, words.Width)...)
	}
	return lines
}
