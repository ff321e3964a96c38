package story

import (
	"fmt"
	"strings"

	"muster/internal/engine/words"
)

// mostNames is how many names a sentence lists.
const mostNames = 5

// someOf lists distinct names in order. If there are too many, it lists the first few and counts the rest: "e1, e2, e3
// and 7 others".
func someOf(names []string) string {
	if names = words.SortedNames(names); len(names) > mostNames {
		const shown = 3
		names = append(names[:shown], fmt.Sprintf("%d others", len(names)-shown))
	}
	return words.ListOf(names)
}

// were returns the verb for a number of subjects.
func were(n int) string {
	if n == 1 {
		return "was"
	}
	return "were"
}

// capitalized turns the first letter of ASCII text into a capital.
func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// period formats how long something lasted: "from 15.0 s to 36.0 s", or "at 15.0 s".
func period(s span) string {
	if words.Tenths(s.From) == words.Tenths(s.To) {
		return "at " + words.Tenths(s.From)
	}
	return fmt.Sprintf("from %s to %s", words.Tenths(s.From), words.Tenths(s.To))
}

// amid formats when several things occurred: "between 15.0 s and 36.0 s", or "at 15.0 s".
func amid(s span) string {
	if words.Tenths(s.From) == words.Tenths(s.To) {
		return "at " + words.Tenths(s.From)
	}
	return fmt.Sprintf("between %s and %s", words.Tenths(s.From), words.Tenths(s.To))
}
