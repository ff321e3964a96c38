package jackson

import (
	"strings"
	"unicode"
)

// Trim removes leading and trailing spaces and control characters, like Java's String.trim.
func Trim(text string) string { return strings.TrimFunc(text, func(c rune) bool { return c <= ' ' }) }

// Blank reports whether a text holds only Java white space.
func Blank(text string) bool {
	return !strings.ContainsFunc(text, func(c rune) bool { return !isWhitespace(c) })
}

// Compact removes all white space, as Spring does before it parses a number.
func Compact(text string) string {
	return strings.Map(func(c rune) rune {
		if isWhitespace(c) {
			return -1
		}
		return c
	}, text)
}

// isWhitespace implements Java's Character.isWhitespace, which excludes non-breaking spaces.
func isWhitespace(c rune) bool {
	switch c {
	case '\u0085', '\u00a0', '\u2007', '\u202f':
		return false
	}
	return unicode.IsSpace(c) || c >= 0x1c && c <= 0x1f
}
