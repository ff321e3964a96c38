package spelling

import (
	"strings"
	"unicode"
)

// Letters returns only the ASCII letters and digits of a name, in lower case. Spellings such as tickTime and TICK_TIME
// have the same ones.
func Letters(name string) string {
	return strings.Map(func(r rune) rune {
		isKept := unicode.IsLetter(r) || unicode.IsDigit(r)
		if isKept && r <= unicode.MaxASCII {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}
