package words

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file turns the control characters in servers' and programs' text into escapes that a terminal only shows.
//
// Whatever a command prints passes through [Visible]. That cannot distinguish a server's line break from muster's own,
// so a value that is printed within a line also needs [OneLine].

// Visible escapes invalid UTF-8, and all characters that act on a terminal or reorder text, except newlines and tabs.
//
// JSON keeps its meaning: the characters that it may contain unescaped get its own kind of escape, such as \u009b.
func Visible(text string) string {
	var escaped strings.Builder
	copied := 0
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRuneInString(text[at:])
		if invalid := r == utf8.RuneError && size == 1; invalid || acts(r) {
			escaped.WriteString(text[copied:at])
			switch copied = at + size; {
			case r == '\r':
				escaped.WriteString(`\r`)
			case invalid || r < ' ':
				fmt.Fprintf(&escaped, `\x%02x`, text[at])
			default:
				fmt.Fprintf(&escaped, `\u%04x`, r)
			}
		}
		at += size
	}
	if copied == 0 {
		return text
	}
	return escaped.String() + text[copied:]
}

func acts(r rune) bool {
	if r <= unicode.MaxLatin1 {
		return unicode.IsControl(r) && r != '\n' && r != '\t'
	}
	return unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// OneLine escapes newlines, so that a value cannot begin a line that looks like muster's own.
func OneLine(value string) string { return strings.ReplaceAll(value, "\n", `\n`) }

// VisibleLine applies both [OneLine] and [Text], for a value in output that does not pass through Text as a whole.
func VisibleLine(value string) string { return Visible(OneLine(value)) }
