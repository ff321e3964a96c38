package value

import (
	"strings"
	"unicode"
)

// Fields splits a text at all its spaces, as a shell splits a variable. Quotes stay part of the words.
func Fields(t Text) (words []Text) {
	for i, line := range strings.Split(t.Value, "\n") {
		for word := range strings.FieldsSeq(line) {
			words = append(words, Text{Value: word, Line: t.LineOf(i + 1)})
		}
	}
	return words
}

// Split splits a command line at its spaces. Quotes and backslashes protect them, and so do a template's braces.
func Split(t Text) []Text {
	words, _ := split(t, false)
	return words
}

// SplitAsCompose is Split for a command of Compose, which uses github.com/mattn/go-shellwords. A backslash does not
// continue a line, and the command ends at any of ;&|<> outside quotes. rest holds the words after that.
func SplitAsCompose(t Text) (words, rest []Text) { return split(t, true) }

func split(t Text, isCompose bool) (words, rest []Text) {
	var word strings.Builder
	var quote, closer, previous rune // closer ends a command inside the line, which stays in its word
	var begun, escaped, inTemplate bool
	line := 1
	flush := func() {
		if begun {
			words = append(words, Text{Value: word.String(), Line: t.LineOf(line)})
		}
		word.Reset()
		begun = false
	}
	for i, r := range t.Value {
		isProtected := quote != 0 || closer != 0 || inTemplate
		switch {
		case escaped && r == '\n' && !isCompose:
		case escaped:
			word.WriteRune(r)
			begun = true
		case r == '\\' && quote != '\'':
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && closer == 0 && strings.ContainsRune(`"'`, r):
			quote = r
			begun = true
		case !isProtected && unicode.IsSpace(r):
			flush()
		case !isProtected && isCompose && strings.ContainsRune(";&|<>", r):
			if r == '>' && strings.Trim(word.String(), "0123456789") == "" { // as in 2>
				begun = false
			}
			flush()
			return words, Split(Text{Value: t.Value[i+1:], Line: t.LineOf(line), Verbatim: t.Verbatim})
		default:
			word.WriteRune(r)
			begun = true
			switch {
			case r == closer:
				closer = 0
			case isProtected || !isCompose:
			case r == '`':
				closer = r
			case r == '(' && previous == '$':
				closer = ')'
			}
		}
		escaped = !escaped && r == '\\' && quote != '\''
		if strings.HasPrefix(t.Value[i:], "{{") {
			inTemplate = true
		} else if r == '}' && previous == '}' {
			inTemplate = false
		}
		if r == '\n' {
			line++
		}
		previous = r
	}
	flush()
	return words, nil
}
