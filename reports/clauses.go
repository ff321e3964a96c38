package reports

import "muster/checker"

// shownClause is a clause of the story. Its number links it to its source.
type shownClause struct {
	checker.Clause
	Number int
}

// shownSentence is a sentence with numbered clauses. Sentences written by older builds have no clauses.
type shownSentence struct {
	checker.Sentence
	Clauses []shownClause
}

// clauses numbers the story's clauses and returns them by sentence and as one list.
func clauses(story []checker.Sentence) (sentences []shownSentence, all []shownClause) {
	for _, s := range story {
		first := len(all)
		for _, c := range s.Clauses {
			all = append(all, shownClause{c, len(all) + 1})
		}
		sentences = append(sentences, shownSentence{s, all[first:]})
	}
	return sentences, all
}
