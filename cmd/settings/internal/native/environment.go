package native

import (
	"regexp"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

var (
	assignment = regexp.MustCompile(`^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=[ \t]*`)
	// quoted matches a value in quotes, which may have several lines, and the rest of its last line.
	quoted = regexp.MustCompile(`^(?:"((?:[^"\\]|\\(?s:.))*)"|'([^']*)')(.*)`)
	// unquoted matches a line with its continuations.
	unquoted = regexp.MustCompile(`^(?:\\\n|.)*`)
	comment  = regexp.MustCompile(`(^|\s)#.*`)
	escapes  = strings.NewReplacer("\\\n", "", `\"`, `"`, `\\`, `\`, `\$`, "$$")
)

// parseEnvironment parses a file of variables. It accepts what shells, systemd and Docker accept: unlike a shell, the
// other two take spaces without quotes. A line that assigns nothing becomes the value of a leaf without a key.
func parseEnvironment(text string, outer value.Lookup) ([][]Leaf, error) {
	var leaves []Leaf
	values := map[string]string{}
	lookup := func(name string) (string, bool) {
		if earlier, set := values[name]; set {
			return earlier, true
		}
		return outer(name)
	}
	total := 0
	for line := 1; text != ""; {
		statement, _, _ := strings.Cut(text, "\n")
		if start := assignment.FindStringSubmatch(statement); start != nil {
			assigned, length, closed := assignedValue(text[len(start[0]):], lookup)
			if !closed {
				return nil, &syntaxError{registries.Environment, line}
			}
			if total += len(assigned); total > 4*value.MaxLength {
				assigned = value.Computed
			}
			statement = text[:len(start[0])+length]
			values[start[1]] = assigned
			leaves = append(leaves, leafAt(line, start[1], assigned))
		} else if rest := strings.TrimSpace(statement); rest != "" && rest[0] != '#' && rest[0] != ';' {
			leaves = append(leaves, leafAt(line, "", rest))
		}
		line += strings.Count(statement, "\n") + 1
		text = strings.TrimPrefix(text[len(statement):], "\n")
	}
	return [][]Leaf{leaves}, nil
}

// assignedValue returns the value at the start of a text, and how many bytes it takes. closed is false if a quote is
// left open.
func assignedValue(text string, lookup value.Lookup) (assigned string, length int, closed bool) {
	bare := func(text string) string {
		return value.Expand(strings.TrimRight(comment.ReplaceAllString(text, ""), " \t"), lookup)
	}
	if found := quoted.FindStringSubmatch(text); found != nil {
		return value.Expand(escapes.Replace(found[1]), lookup) + found[2] + bare(found[3]), len(found[0]), true
	}
	found := unquoted.FindString(text)
	isOpen := strings.HasPrefix(text, `"`) || strings.HasPrefix(text, "'")
	return bare(strings.ReplaceAll(found, "\\\n", "")), len(found), !isOpen
}
