// Package value holds the text of a settings file while its variables are expanded and its words are split. A part
// that cannot be known is replaced by a mark, which then goes wherever that part would go.
package value

import (
	"regexp"
	"strings"

	"muster/model/document"
)

// The marks. They are characters for private use.
const (
	// Unset stands for a variable that the file does not set.
	Unset = "\uE000"
	// Referenced stands for the content of an object outside the file, such as a Secret.
	Referenced = "\uE001"
	// Computed stands for, or follows, what depends on a command, a condition or an expression.
	Computed = "\uE002"
	// Defaulted follows the default that a variable has got. The value is still known.
	Defaulted = "\uE003"

	unknowns = Unset + Referenced + Computed
)

// Text is a piece of a file.
type Text struct {
	Value string
	// Line is where it begins, from 1. Verbatim is set if its further lines are the file's next ones.
	Line     int
	Verbatim bool
}

// Of returns the text of a scalar.
func Of(n document.Node) Text {
	if n.Block {
		return Text{Value: n.Text, Line: n.Line + 1, Verbatim: true}
	}
	return Text{Value: n.Text, Line: n.Line}
}

// LineOf returns the file's line for one of the text's own, which count from 1.
func (t Text) LineOf(line int) int {
	if t.Verbatim {
		return t.Line + max(line, 1) - 1
	}
	return t.Line
}

// With returns another value at the same place.
func (t Text) With(value string) Text {
	t.Value = value
	return t
}

// template matches a placeholder that some tool fills in when the server is deployed.
var template = regexp.MustCompile(`\$\w|\$\{|\$\(|\{\{|\{%|<%|%[({]|^@.*@$|^<.*>$|^(__|##|%).*(__|##|%)$`)

// Doubt says why a value cannot be known, as the predicate of a sentence. It returns "" for one that is known.
func Doubt(value string) string {
	switch {
	case strings.Contains(value, Referenced):
		return "refers to an object that is not in the file"
	case strings.Contains(value, Computed):
		return "depends on a command, a condition or an expression that muster does not evaluate"
	case strings.Contains(value, Unset):
		return "comes from a variable that the file does not set"
	case template.MatchString(value):
		return "is a placeholder, and muster renders no template"
	}
	return ""
}

// Opaque reports whether nothing at all is known of a value.
func Opaque(value string) bool {
	value = strings.TrimSpace(Clean(value))
	hasOnlyMarks := value != "" && strings.Trim(value, unknowns) == ""
	return hasOnlyMarks || wholePlaceholder.MatchString(value)
}

var wholePlaceholder = regexp.MustCompile(`^(\{\{.*\}\}|\$\{[^}]*\}|\$\(\w+\))$`)

// Clean removes the marks of defaults.
func Clean(value string) string { return strings.ReplaceAll(value, Defaulted, "") }

// Lookup returns the value of a variable.
type Lookup func(name string) (value string, set bool)

// None is the Lookup without variables.
func None(string) (string, bool) { return "", false }

// MaxLength limits an expanded value, in bytes. A few variables that double each other would fill any memory.
const MaxLength = 1 << 20

// reference matches $$, $NAME, and ${NAME} with an operator and a word that may have one more level of braces.
var reference = regexp.MustCompile(`\$(?:\$|(\w+)|\{(\w+)(:?[-=+?])?((?:[^{}]|\{[^{}]*\})*)\})`)

// Expand replaces the variables of a text, as Compose does.
func Expand(text string, lookup Lookup) string {
	length := 0
	return reference.ReplaceAllStringFunc(text, func(match string) string {
		parts := reference.FindStringSubmatch(match)
		switch {
		case match == "$$":
			return "$"
		case length > MaxLength, parts[3] == "" && parts[4] != "":
			return Computed
		}
		expanded := Parameter(parts[1]+parts[2], parts[3], Expand(parts[4], lookup), lookup)
		length += len(expanded)
		return expanded
	})
}

// Parameter returns the value of ${name}, perhaps with an operator such as :- and its word.
func Parameter(name, operator, word string, lookup Lookup) string {
	value, set := lookup(name)
	counts := set
	if strings.HasPrefix(operator, ":") {
		counts = value != ""
	}
	switch operator = strings.TrimPrefix(operator, ":"); {
	case operator == "+" && counts && !Opaque(value):
		return word
	case operator == "+":
		return Unset
	case !counts && operator == "-", !counts && operator == "=":
		return word + Defaulted
	case !set:
		return Unset
	}
	return value
}

var (
	hump     = regexp.MustCompile(`([a-z])([A-Z])`)
	nonAlnum = regexp.MustCompile(`[^a-z0-9]+`)
)

// Words returns the words of a name such as tickTime, TICK_TIME or tick-time, in lower case.
func Words(name string) []string {
	return strings.Fields(nonAlnum.ReplaceAllString(strings.ToLower(hump.ReplaceAllString(name, "$1 $2")), " "))
}
