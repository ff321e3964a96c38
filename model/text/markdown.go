package text

import (
	"fmt"
	"strings"
	"unicode"
)

// Markdown escapes a text so that GitHub's Markdown shows it as it is, on one line, inside a paragraph or a table's
// cell. It escapes no more than it must, because the source is also read in terminals.
func Markdown(plain string) string {
	runes := []rune(oneLine(plain))
	inWord := func(i int) bool {
		return i >= 0 && i < len(runes) && (unicode.IsLetter(runes[i]) || unicode.IsDigit(runes[i]))
	}
	follows := func(i int, next string) bool {
		return strings.HasPrefix(string(runes[i+1:min(len(runes), i+1+len(next))]), next)
	}
	// Brackets make a link only with a destination, or with a definition elsewhere.
	links := strings.Contains(plain, "](") || strings.Contains(plain, "]:")
	var escaped strings.Builder
	for i, r := range runes {
		switch {
		case r == '<':
			escaped.WriteString("&lt;")
			continue
		case r == '@' && !inWord(i-1) && inWord(i+1): // a backslash does not keep it from notifying a user
			escaped.WriteString("@<!---->")
			continue
		case strings.ContainsRune("\\`*~|$", r),
			links && (r == '[' || r == ']'),
			r == '_' && !(inWord(i-1) && inWord(i+1)),
			r == '&' && (inWord(i+1) || follows(i, "#")),
			// These would start a link without any markup.
			r == ':' && follows(i, "//"),
			r == '.' && i >= 3 && strings.EqualFold(string(runes[i-3:i]), "www"):
			escaped.WriteByte('\\')
		}
		escaped.WriteRune(r)
	}
	return escaped.String()
}

// MarkdownCode returns a text as a code span on one line, or "" if it is empty. In a table's cell, the caller must also
// escape each "|".
func MarkdownCode(plain string) string {
	if plain = oneLine(plain); plain == "" {
		return ""
	}
	fence := "`"
	for strings.Contains(plain, fence) {
		fence += "`"
	}
	if fence != "`" {
		plain = " " + plain + " "
	}
	return fence + plain + fence
}

// MarkdownLink returns a link to an address, also for a table's cell. label is Markdown. Whatever could end the address
// is percent-encoded.
func MarkdownLink(label, address string) string {
	var escaped strings.Builder
	for _, b := range []byte(address) {
		if b <= ' ' || b > '~' || strings.ContainsRune("\"'()<>[\\]`|", rune(b)) {
			fmt.Fprintf(&escaped, "%%%02X", b)
		} else {
			escaped.WriteByte(b)
		}
	}
	return fmt.Sprintf("[%s](%s)", label, &escaped)
}

// oneLine replaces control characters, and the characters that break or reorder a line, with spaces.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, text)
}
