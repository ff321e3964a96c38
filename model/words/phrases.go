package words

import (
	"fmt"
	"strings"
	"unicode"

	"muster/model"
)

// Nouns names the calls on an instance.
var Nouns = map[model.Call]string{
	model.Register: "registration", model.Deregister: "deregistration", model.Update: "change",
	model.Heartbeat: "heartbeat",
}

// MaxNames is how many names a sentence lists.
const MaxNames = 5

// SomeOf lists distinct names in order. If there are too many, it lists the first few and counts the rest: "e1, e2, e3
// and 7 others".
func SomeOf(names []string) string {
	if names = SortedNames(names); len(names) > MaxNames {
		const shown = 3
		names = append(names[:shown], fmt.Sprintf("%d others", len(names)-shown))
	}
	return ListOf(names)
}

// Were returns the verb for a number of subjects.
func Were(n int) string {
	if n == 1 {
		return "was"
	}
	return "were"
}

// Capitalized turns the first letter of ASCII text into a capital.
func Capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// ShrunkSuffix ends the name of a reduced scenario.
const ShrunkSuffix = "-shrunk"

// Truncated cuts a text after maxLength characters, and marks the cut with an ellipsis.
func Truncated(text string, maxLength int) string {
	if runes := []rune(text); len(runes) > maxLength {
		return string(runes[:maxLength]) + "…"
	}
	return text
}

// Generalized replaces every sequence of words that contain a digit or a slash with an ellipsis. Double quotes separate
// words too, so that a JSON log line keeps its message. The name of a function, which ends in (), stays.
func Generalized(text string) string {
	var kind []string
	for word := range strings.FieldsSeq(strings.ReplaceAll(text, `"`, " ")) {
		bare := strings.TrimRight(word, ",;:.)")
		varies := strings.ContainsFunc(bare, unicode.IsDigit) || strings.Contains(bare, "/")
		if varies && !strings.HasSuffix(word, "()") {
			word = "…" + word[len(bare):]
		}
		if n := len(kind); n > 0 && strings.HasPrefix(word, "…") && strings.HasPrefix(kind[n-1], "…") {
			kind[n-1] = word
			continue
		}
		kind = append(kind, word)
	}
	return strings.Join(kind, " ")
}

// Elided is like Truncated, but cuts out the middle. Use it for an error, which ends with its cause.
func Elided(text string, maxLength int) string {
	runes := []rune(text)
	if len(runes) <= maxLength {
		return text
	}
	head := maxLength / 2
	return string(runes[:head]) + "…" + string(runes[len(runes)-(maxLength-head):])
}
