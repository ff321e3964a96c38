package reports

import "muster/checker"

// shownClause is a clause of what happened, and its number among them all, by which it links to what shows it.
type shownClause struct {
	checker.Clause
	Number int
}

// shownSentence is a sentence whose clauses are numbered. One of an older build has none.
type shownSentence struct {
	checker.Sentence
	Clauses []shownClause
}

// clauses numbers the clauses of what happened, and returns them by sentence and all together.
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
