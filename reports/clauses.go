package reports

import (
	"muster/checker/story"
)

// shownClause is a clause of the story. Its number links it to its source.
type shownClause struct {
	story.Clause
	Number int
}

// shownSentence is a sentence with numbered clauses.
type shownSentence struct {
	story.Sentence
	Clauses []shownClause
}

// shownParagraph is a paragraph with numbered clauses.
type shownParagraph struct {
	Paragraph
	Sentences []shownSentence
}

// clauses numbers the story's clauses and returns them by paragraph and as one list.
func clauses(story []story.Sentence) (paragraphs []shownParagraph, all []shownClause) {
	for _, p := range StoryParagraphs(story) {
		shown := shownParagraph{Paragraph: p}
		for _, s := range p.Sentences {
			first := len(all)
			for _, c := range s.Clauses {
				all = append(all, shownClause{c, len(all) + 1})
			}
			shown.Sentences = append(shown.Sentences, shownSentence{s, all[first:]})
		}
		paragraphs = append(paragraphs, shown)
	}
	return paragraphs, all
}
