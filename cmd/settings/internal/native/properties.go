package native

import (
	"regexp"
	"strings"

	"github.com/magiconair/properties"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// separator matches the line that divides a file of Spring's properties into documents. It is a comment to Java.
var separator = regexp.MustCompile(`^[#!]---[ \t]*$`)

// parseProperties parses Java's properties, and leaves their placeholders as they are. The library gets one statement
// at a time, because it keeps neither lines nor repeated keys.
func parseProperties(text string, _ value.Lookup) (documents [][]Leaf, _ error) {
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	lines := strings.Split(text, "\n")
	var leaves []Leaf
	for i := 0; i < len(lines); i++ {
		if divides(lines, i) {
			documents = append(documents, leaves)
			leaves = nil
		} else if commentMark(lines[i]) != "" && len(leaves) == 0 && len(documents) > 0 {
			leaves = documents[len(documents)-1] // to Spring, a comment after a separator undoes it
			documents = documents[:len(documents)-1]
		}
		if strings.TrimSpace(lines[i]) == "" || commentMark(lines[i]) != "" {
			continue
		}
		first := i
		for continues(lines[i]) && i+1 < len(lines) {
			i++
		}
		parsed, err := loader.LoadBytes([]byte(strings.Join(lines[first:i+1], "\n") + "\n"))
		if err != nil {
			return nil, &syntaxError{registries.Properties, first + 1}
		}
		for _, key := range parsed.Keys() {
			text, _ := parsed.Get(key)
			leaves = append(leaves, leafAt(first+1, key, text))
		}
	}
	return append(documents, leaves), nil
}

// divides reports whether Spring begins a document at a line. A separator that follows a comment is part of it.
func divides(lines []string, i int) bool {
	if !separator.MatchString(lines[i]) {
		return false
	}
	return i == 0 || commentMark(lines[i-1]) != commentMark(lines[i])
}

// commentMark returns the character that makes a line a comment, or "".
func commentMark(line string) string {
	line = strings.TrimLeft(line, " \t\f")
	if strings.HasPrefix(line, "#") || strings.HasPrefix(line, "!") {
		return line[:1]
	}
	return ""
}

// continues reports whether a line ends in a backslash that is not itself escaped.
func continues(line string) bool { return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 }
