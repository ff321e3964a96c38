// Package spelling suggests corrections for a mistyped name, or for another tool's word for it.
package spelling

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Hint returns a hint for an unknown word: the similar valid words, or else all of them.
func Hint[W ~string](typed W, words []W) string {
	var names []string
	for _, word := range words {
		names = append(names, string(word))
	}
	folded := strings.ToLower(strings.NewReplacer("_", "-", " ", "-").Replace(string(typed)))
	for _, name := range names {
		if strings.ReplaceAll(name, "_", "-") == folded {
			return fmt.Sprintf("did you mean %s?", name)
		}
	}
	if found := Near(string(typed), names); len(found) > 0 && len(found) < 4 {
		return fmt.Sprintf("did you mean %s?", joinOr(found))
	}
	return "choose one of " + strings.Join(names, ", ")
}

// Guess returns a question such as "did you mean a or b?", or "" if no name is like the typed one.
func Guess(typed string, names []string) string {
	if found := Near(typed, names); len(found) > 0 {
		return fmt.Sprintf("did you mean %s?", joinOr(found))
	}
	return ""
}

// longestName bounds the cost of comparing names.
const longestName = 256

// Near returns the names that typed may mean, ignoring case. It prefers its synonyms, then names within a small edit
// distance, then those that its words point to, and then any that share a word with it.
func Near(typed string, names []string) []string {
	if len(typed) > longestName {
		return nil
	}
	matching := func(resembles func(typed, name string) bool) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			return !resembles(strings.ToLower(typed), strings.ToLower(name))
		})
	}
	if found := Among(typed, names); len(found) > 0 {
		return found
	}
	if found := matching(isSlip); len(found) > 0 {
		return found
	}
	if found := byWords(typed, names); len(found) > 0 {
		return found
	}
	return matching(sharesWord)
}

// byWords returns the names that best match the words of a compound and their synonyms: slow-disk for disk-latency.
func byWords(compound string, names []string) []string {
	// Two parts of a name outweigh one word for all of it. One part alone is too little.
	const part, whole = 2, 3
	words := wordsOf(compound)
	if len(words) < 2 {
		return nil
	}
	scores := map[string]int{}
	highest := whole
	for _, word := range words {
		meanings := append(Meanings(word), word)
		isMeant := func(name string) bool { return slices.Contains(meanings, name) }
		for _, name := range names {
			if isMeant(name) {
				scores[name] += whole
			} else if slices.ContainsFunc(wordsOf(name), isMeant) {
				scores[name] += part
			}
			highest = max(highest, scores[name])
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return scores[name] < highest })
}

// wordsOf returns the words of a name such as pod-kill, pod_kill or PodKill, in lower case.
func wordsOf(name string) []string {
	var spaced []rune
	for _, r := range name {
		if len(spaced) > 0 && unicode.IsUpper(r) && unicode.IsLower(spaced[len(spaced)-1]) {
			spaced = append(spaced, ' ')
		}
		spaced = append(spaced, r)
	}
	return strings.FieldsFunc(strings.ToLower(string(spaced)), func(r rune) bool {
		return r == '-' || r == '_' || r == ' '
	})
}

// Misspelt reports whether typed differs from name by no more than a few typing mistakes. It ignores case.
func Misspelt(typed, name string) bool {
	return len(typed) <= longestName && distance(strings.ToLower(typed), strings.ToLower(name)) <= max(2, len(name)/4)
}

// isSlip is like Misspelt, except that two mistakes turn a short word into another one, unless they swap letters.
func isSlip(typed, name string) bool {
	const short = 4
	if min(len(typed), len(name)) > short || distance(typed, name) < 2 {
		return Misspelt(typed, name)
	}
	sorted := func(word string) []rune { return slices.Sorted(slices.Values([]rune(word))) }
	return slices.Equal(sorted(typed), sorted(name))
}

// sharesWord reports whether one name contains the other, or both contain nearly the same word.
func sharesWord(typed, name string) bool {
	inName := typed != "" && strings.Contains(name, typed)
	inTyped := len(name) > 2 && strings.Contains(typed, name) // "at" and "on" are in "correlation" by chance
	if inName || inTyped {
		return true
	}
	for _, word := range wordsOf(typed) {
		for _, part := range strings.Split(name, "-") {
			if len(word) > 3 && distance(word, part) <= 1 {
				return true
			}
		}
	}
	return false
}

// distance returns the Levenshtein distance in bytes.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			diagonal, row[j+1] = row[j+1], min(diagonal+cost, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// joinOr returns "a", "a or b", or "a, b or c".
func joinOr(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " or " + names[last]
}
