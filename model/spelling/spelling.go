// Package spelling suggests corrections for a mistyped name.
package spelling

import (
	"fmt"
	"strings"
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
	if found := near(string(typed), names); len(found) > 0 && len(found) < 4 {
		return fmt.Sprintf("did you mean %s?", joinOr(found))
	}
	return "choose one of " + strings.Join(names, ", ")
}

// Guess returns a question such as "did you mean a or b?", or "" if no name is like the typed one.
func Guess(typed string, names []string) string {
	if found := near(typed, names); len(found) > 0 {
		return fmt.Sprintf("did you mean %s?", joinOr(found))
	}
	return ""
}

// longestName bounds the cost of comparing names.
const longestName = 256

// near returns the names that resemble typed, ignoring case. It prefers names within a small edit distance, then names
// that share a word with it.
func near(typed string, names []string) []string {
	if len(typed) > longestName {
		return nil
	}
	typed = strings.ToLower(typed)
	misspelt := func(name string) bool { return Misspelt(typed, name) }
	for _, looksLike := range []func(string) bool{misspelt, func(name string) bool { return sharesWord(typed, name) }} {
		var found []string
		for _, name := range names {
			if looksLike(strings.ToLower(name)) {
				found = append(found, name)
			}
		}
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// Misspelt reports whether typed differs from name by no more than a few typing mistakes. It ignores case.
func Misspelt(typed, name string) bool {
	return len(typed) <= longestName && distance(strings.ToLower(typed), strings.ToLower(name)) <= max(2, len(name)/4)
}

// sharesWord reports whether one name contains the other, or both contain nearly the same word.
func sharesWord(typed, name string) bool {
	if typed != "" && (strings.Contains(name, typed) || strings.Contains(typed, name)) {
		return true
	}
	for _, word := range strings.FieldsFunc(typed, func(r rune) bool { return r == '-' || r == '_' || r == ' ' }) {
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
