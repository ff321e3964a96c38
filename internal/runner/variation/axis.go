package variation

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The limits of one command.
const (
	// A plot has room for two axes, and for about this many values along one.
	maxAxes, maxValues = 2, 50
	// maxRuns catches a slip that would take days, and fill the disk.
	maxRuns = 10_000
)

// axis is one --vary: a field as the user named it, and its values as they were typed.
type axis struct {
	name   string
	values []string
}

// Axes holds the arguments of --vary. The zero value varies nothing.
type Axes struct{ all []axis }

// Add parses an argument of the form FIELD=A,B,C. A comma inside brackets, braces or quotes belongs to its value.
func (a *Axes) Add(argument string) error {
	name, list, found := strings.Cut(argument, "=")
	added := axis{strings.TrimSpace(name), split(list)}
	switch {
	case len(a.all) == maxAxes:
		return fmt.Errorf("at most %d fields can vary at once; write the others in the scenario's file", maxAxes)
	case !found || added.name == "":
		return errors.New("must be a field and its values, such as cluster.nodes=3,5,7")
	case !utf8.ValidString(argument) || strings.ContainsFunc(argument, unicode.IsControl):
		return errors.New("must be one line of UTF-8 without control characters")
	case len(added.values) > maxValues:
		return fmt.Errorf("a field can have at most %d values, got %d", maxValues, len(added.values))
	case slices.Contains(added.values, ""):
		return errors.New(`a value is missing; put single commas between the values, and write "" for an empty text`)
	}
	a.all = append(a.all, added)
	return nil
}

// Combinations returns how many combinations of values there are. It is 1 without any axis.
func (a Axes) Combinations() int {
	count := 1
	for _, axis := range a.all {
		count *= len(axis.values)
	}
	return count
}

// CheckRuns returns an error if there are too many runs, when each combination has the given number.
func (a Axes) CheckRuns(each int) error {
	if runs := each * a.Combinations(); a.Given() && runs > maxRuns {
		return fmt.Errorf("--vary: %d combinations of %d runs each are %d runs, but the limit is %d; "+
			"give fewer values or seeds", a.Combinations(), each, runs, maxRuns)
	}
	return nil
}

// Given reports whether there is any axis.
func (a Axes) Given() bool { return len(a.all) > 0 }

// split cuts a list at its commas, except those in a value that begins with a bracket, a brace or a quote, before that
// is closed.
func split(list string) (values []string) {
	start, depth, quote := 0, 0, byte(0)
	for i := 0; i < len(list); i++ {
		opens := depth > 0 || strings.TrimSpace(list[start:i]) == ""
		switch c := list[i]; {
		case quote == '"' && c == '\\':
			i++
		case quote != 0 && c == quote:
			quote = 0
		case quote != 0:
		case opens && (c == '"' || c == '\''):
			quote = c
		case opens && (c == '[' || c == '{'):
			depth++
		case depth > 0 && (c == ']' || c == '}'):
			depth--
		case depth == 0 && c == ',':
			values, start = append(values, strings.TrimSpace(list[start:i])), i+1
		}
	}
	return append(values, strings.TrimSpace(list[start:]))
}
