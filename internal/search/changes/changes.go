// Package changes finds the lines in which two builds of a program differ, and the blocks of code that exercise them.
//
// It compares the sources that the builds used, declaration by declaration. So it needs no version control, sees new
// versions of dependencies, and ignores comments, formatting and code that has moved within its package.
package changes

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"muster/sim/guest"
)

// Changes is the difference between two builds, in terms of the new one.
type Changes struct {
	all []*declaration
	// edited holds the numbers of the changed lines. Deleted lines count as a change of the line that follows them.
	edited map[*declaration][]int
	// deleted counts the lines of the deleted declarations that may have had an effect without being named.
	deleted int
}

// Between compares the sources of two builds. A constant whose value is one of switchedOn, such as the name of a
// defect, counts as changed.
func Between(base, changed []guest.Source, switchedOn []string) (*Changes, error) {
	old, err := parse(base, changed)
	if err != nil {
		return nil, err
	}
	c := &Changes{edited: map[*declaration][]int{}}
	if c.all, err = parse(changed, base); err != nil {
		return nil, err
	}
	before := map[string][]*declaration{}
	for _, d := range old {
		before[d.key()] = append(before[d.key()], d)
	}
	for _, d := range c.all {
		var was []line
		if namesakes := before[d.key()]; len(namesakes) > 0 {
			was, before[d.key()] = namesakes[0].lines, namesakes[1:]
		}
		for _, value := range switchedOn {
			if !d.function && slices.Contains(d.lines[0].tokens, strconv.Quote(value)) {
				was = nil
			}
		}
		if !slices.Equal(tokensOf(was), tokensOf(d.lines)) {
			c.edited[d] = editedLines(was, d.lines)
		}
	}
	for _, namesakes := range before {
		for _, d := range namesakes {
			if !d.inert {
				c.deleted += len(d.lines)
			}
		}
	}
	return c, nil
}

// parse returns the declarations of a build, except for the dependencies that the other build shares.
func parse(sources, other []guest.Source) (all []*declaration, _ error) {
	shared := map[guest.Source]bool{}
	for _, source := range other {
		shared[source] = strings.Contains(source.Name, "@")
	}
	for _, source := range sources {
		if shared[source] {
			continue
		}
		found, err := declarationsOf(source)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

func tokensOf(lines []line) (tokens []string) {
	for _, l := range lines {
		tokens = append(tokens, l.tokens...)
	}
	return tokens
}

// editedLines returns the numbers of the lines that are new, or follow deleted ones.
func editedLines(was, is []line) (numbers []int) {
	text := func(lines []line) (text []byte) {
		for _, l := range lines {
			text = fmt.Appendf(text, "%q\n", l.tokens)
		}
		return text
	}
	next := -1 // the index in is; negative within the header
	for edit := range strings.Lines(string(diff.Diff("was", text(was), "is", text(is)))) {
		switch {
		case edit[0] == '@':
			_, _ = fmt.Sscanf(strings.Fields(edit)[2], "+%d", &next) // as in "@@ -1,4 +1,5 @@"
			next--
		case next < 0:
		case edit[0] == '-':
			numbers = append(numbers, is[min(next, len(is)-1)].number)
		case edit[0] == '+':
			numbers = append(numbers, is[next].number)
			fallthrough
		default:
			next++
		}
	}
	return slices.Compact(numbers)
}

// Only returns the changes in some files, which are named as in stack traces.
func (c *Changes) Only(includes func(file string) bool) *Changes {
	edited := maps.Clone(c.edited)
	maps.DeleteFunc(edited, func(d *declaration, _ []int) bool { return !includes(d.file) })
	return &Changes{all: c.all, edited: edited}
}

// Packages returns the sorted import paths of the packages with changes.
func (c *Changes) Packages() (paths []string) {
	for d := range c.edited {
		paths = append(paths, d.pack)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
