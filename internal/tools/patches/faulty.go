package patches

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// Lines is a range of lines in a file.
type Lines struct {
	File        string
	First, Last int
}

// ParseLines parses "nodes/node.go:8" or "nodes/node.go:8-12".
func ParseLines(text string) (l Lines, _ error) {
	file, numbers, _ := strings.Cut(text, ":")
	first, last, _ := strings.Cut(numbers, "-")
	var errFirst, errLast error
	l.File = file
	l.First, errFirst = strconv.Atoi(first)
	l.Last, errLast = strconv.Atoi(cmp.Or(last, first))
	if errFirst != nil || errLast != nil {
		return l, fmt.Errorf("%q must be a file and lines, such as nodes/node.go:8-12", text)
	}
	return l, nil
}

// Overlap reports whether two ranges share a line. The other's file may lack leading folders.
func (l Lines) Overlap(other Lines) bool {
	return strings.HasSuffix("/"+l.File, "/"+other.File) && l.First <= other.Last && other.First <= l.Last
}

// Faulty returns the lines of the patched tree that the patch's "# Faulty:" comments name.
func (p Patch) Faulty() (all []Lines, _ error) {
	text, err := os.ReadFile(string(p))
	for line := range strings.Lines(string(text)) {
		if place, found := strings.CutPrefix(line, "# Faulty:"); found {
			lines, err := ParseLines(strings.TrimSpace(place))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", p, err)
			}
			all = append(all, lines)
		}
	}
	return all, err
}
