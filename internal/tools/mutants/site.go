package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// site is a place in the node's source with one way to change it.
type site struct {
	// name is six letters, set by draw. It has no digits, because a search ignores log words that contain digits.
	name string
	// file is relative to the module's root.
	file     string
	line     int
	function string
	// text is the original code on one line, and change says what the mutant does to it.
	text, change string
	// occurrence tells apart the sites of a function that have the same text and change.
	occurrence int
	// edits put the site behind its switch. %s in an edit's text stands for the name.
	edits []edit
	// order is the site's position in a walk of the file that visits outer code first.
	order int
}

// edit replaces a range of a file.
type edit struct {
	from, to int
	text     string
	// closes is set for the edit at the end of a site.
	closes bool
}

func (s site) String() string {
	return fmt.Sprintf("%s %s:%d %s: %s: %s", s.name, s.file, s.line, s.function, s.change, s.text)
}

// hash ranks and names a site. It does not depend on the line, so it survives edits elsewhere.
func (s site) hash(salt string) []byte {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%s\n%s\n%s\n%d", salt, s.file, s.function, s.change, s.text,
		s.occurrence))
	return sum[:]
}

// draw returns the count sites that rank first for a seed, with their names, in source order.
func draw(sites []site, seed uint64, count int) []site {
	type ranked struct {
		site
		rank string
	}
	var all []ranked
	for _, s := range sites {
		all = append(all, ranked{s, string(s.hash(fmt.Sprint(seed)))})
	}
	slices.SortFunc(all, func(a, b ranked) int { return cmp.Compare(a.rank, b.rank) })
	var drawn []site
	for _, r := range all[:min(count, len(all))] {
		for _, b := range r.hash("name")[:6] {
			r.name += string(rune('a' + b%26))
		}
		drawn = append(drawn, r.site)
	}
	slices.SortFunc(drawn, func(a, b site) int { return cmp.Or(cmp.Compare(a.file, b.file), a.order-b.order) })
	return drawn
}

// rewrite applies the edits of one file's sites, which may be nested. All code stays on its line.
func rewrite(source []byte, sites []site) string {
	type placed struct {
		edit
		rank int
	}
	var edits []placed
	for _, s := range sites {
		for _, e := range s.edits {
			e.text = strings.ReplaceAll(e.text, "%s", `"`+s.name+`"`)
			// At one offset, inner sites close first, then outer sites open first.
			rank := s.order + 1
			if e.closes {
				rank = -rank
			}
			edits = append(edits, placed{e, rank})
		}
	}
	slices.SortFunc(edits, func(a, b placed) int { return cmp.Or(a.from-b.from, a.rank-b.rank) })
	var out strings.Builder
	done := 0
	for _, e := range edits {
		out.Write(source[done:e.from])
		out.WriteString(e.text)
		done = e.to
	}
	out.Write(source[done:])
	return out.String()
}
