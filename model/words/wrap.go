package words

import (
	"regexp"
	"unicode/utf8"
)

// Width is that of a terminal, in columns.
const Width = 120

// word matches a word, or a number of seconds with its unit.
var word = regexp.MustCompile(`\S*\d s\b\S*|\S+`)

// Wrapped breaks text into lines of at most the given number of characters. A longer word is broken too.
// Newlines become spaces, and other control characters are escaped, so that they count with their visible width.
func Wrapped(text string, width int) []string {
	lines := []string{""}
	for _, w := range word.FindAllString(Visible(text), -1) {
		for runes := []rune(w); len(runes) > width; w = string(runes) {
			if lines[len(lines)-1] == "" {
				lines = lines[:len(lines)-1]
			}
			lines, runes = append(lines, string(runes[:width]), ""), runes[width:]
		}
		switch last := &lines[len(lines)-1]; {
		case *last == "":
			*last = w
		case utf8.RuneCountInString(*last)+1+utf8.RuneCountInString(w) <= width:
			*last += " " + w
		default:
			lines = append(lines, w)
		}
	}
	return lines
}
