package main

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// lineRange is a range of lines in a file.
type lineRange struct {
	File        string
	First, Last int
}

// parseLines parses "nodes/node.go:8" or "nodes/node.go:8-12".
func parseLines(text string) (l lineRange, _ error) {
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
func (l lineRange) Overlap(other lineRange) bool {
	return strings.HasSuffix("/"+l.File, "/"+other.File) && l.First <= other.Last && other.First <= l.Last
}

// Faulty returns the lines of the patched tree that the patch's "# Faulty:" comments name.
func (p patchFile) Faulty() (all []lineRange, _ error) {
	text, err := os.ReadFile(string(p))
	for line := range strings.Lines(string(text)) {
		if place, found := strings.CutPrefix(line, "# Faulty:"); found {
			lines, err := parseLines(strings.TrimSpace(place))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", p, err)
			}
			all = append(all, lines)
		}
	}
	return all, err
}
