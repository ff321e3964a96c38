package words

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// Width is that of a terminal, in columns.
const Width = 120

// Columns returns how wide a line is in a terminal. A Chinese character takes two columns, and a combining mark none.
func Columns(line string) (columns int) {
	for _, r := range line {
		switch kind := width.LookupRune(r).Kind(); {
		case unicode.In(r, unicode.Mn, unicode.Me):
		case kind == width.EastAsianWide, kind == width.EastAsianFullwidth:
			columns += 2
		default:
			columns++
		}
	}
	return columns
}

// word matches a word, or a number of seconds with its unit.
var word = regexp.MustCompile(`\S*\d s\b\S*|\S+`)

// Wrapped breaks text into lines of at most the given number of columns. A longer word is broken too, if possible after
// a dot, a slash or a hyphen. Newlines become spaces, and other control characters are escaped.
func Wrapped(text string, columns int) []string {
	lines := []string{""}
	for _, w := range word.FindAllString(Visible(text), -1) {
		for isWhole := true; w != ""; isWhole = false {
			part := fittingStart(w, columns)
			switch last := &lines[len(lines)-1]; {
			case *last == "":
				*last = part
			case isWhole && part == w && Columns(*last+" "+w) <= columns:
				*last += " " + w
			default:
				lines = append(lines, part)
			}
			w = w[len(part):]
		}
	}
	return lines
}

// fittingStart returns a word, or as much of it as belongs on a line. That is at least one character.
func fittingStart(word string, columns int) string {
	for end, r := range word {
		if columns -= Columns(string(r)); columns < 0 && end > 0 {
			return word[:cmp.Or(strings.LastIndexAny(word[:end], "./-")+1, end)]
		}
	}
	return word
}

// Hanging is like Wrapped, but the first line begins with a label, and the others are indented as far.
func Hanging(label, text string, columns int) []string {
	lines := Wrapped(text, columns-Columns(label))
	for i, line := range lines {
		lines[i] = label + line
		label = strings.Repeat(" ", Columns(label))
	}
	return lines
}

// Paragraph returns a text as lines of a terminal, each with its newline. An empty text has none.
func Paragraph(text string) string {
	if text == "" {
		return ""
	}
	return strings.Join(Wrapped(text, Width), "\n") + "\n"
}
