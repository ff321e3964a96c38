package jackson

import (
	"strings"
	"unicode"
)

// Trim takes control characters and spaces off both ends of a text, as Java's String.trim does.
func Trim(text string) string { return strings.TrimFunc(text, func(c rune) bool { return c <= ' ' }) }

// Blank reports whether a text holds nothing but white space, as Java has it.
func Blank(text string) bool {
	return !strings.ContainsFunc(text, func(c rune) bool { return !isWhitespace(c) })
}

// Compact takes all white space out of a text, as Spring does before it reads a number.
func Compact(text string) string {
	return strings.Map(func(c rune) rune {
		if isWhitespace(c) {
			return -1
		}
		return c
	}, text)
}

// isWhitespace is Java's Character.isWhitespace: a space that no line may break at is none.
func isWhitespace(c rune) bool {
	switch c {
	case '\u0085', '\u00a0', '\u2007', '\u202f':
		return false
	}
	return unicode.IsSpace(c) || c >= 0x1c && c <= 0x1f
}
