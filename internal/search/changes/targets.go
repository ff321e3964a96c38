package changes

import (
	"cmp"
	"slices"

	"muster/internal/runner/coverage"
	"muster/model/difference"
)

// Targets are the blocks of the new build at which a comparison aims.
type Targets struct {
	// Changed holds the blocks with a changed line. A constant, variable or type has no block, so the blocks that name
	// it take its place. The same goes for a function that the compiler has merged into its callers.
	Changed coverage.Blocks
	// Near holds the other blocks of these functions, and of their callers and callees in the same package.
	Near coverage.Blocks
	// Unmeasured counts the changed lines of which no probe can tell whether they ran.
	Unmeasured int

	lines []target
}

// target is a changed line. It is reached if any of its blocks is.
type target struct {
	in     *declaration
	number int
	blocks coverage.Blocks
}

// locator maps lines to blocks.
type locator struct {
	byFile map[string]coverage.Blocks
	// byWord holds the declarations that contain each token.
	byWord map[string][]*declaration
	// users caches blocksUsing.
	users map[*declaration]coverage.Blocks
}

// Targets locates the changes among the blocks of the new build.
func (c *Changes) Targets(blocks coverage.Blocks) (t Targets) {
	l := locator{map[string]coverage.Blocks{}, map[string][]*declaration{}, map[*declaration]coverage.Blocks{}}
	probed := map[string]bool{}
	for _, b := range blocks {
		l.byFile[b.File], probed[packageOf(b.File)] = append(l.byFile[b.File], b), true
	}
	for _, d := range c.all {
		if probed[d.pack] {
			for _, word := range slices.Compact(slices.Sorted(slices.Values(tokensOf(d.lines)))) {
				l.byWord[word] = append(l.byWord[word], d)
			}
		}
	}
	t.Unmeasured = c.deleted
	changed := map[*coverage.Block]bool{}
	for _, d := range c.all {
		for _, number := range c.edited[d] {
			found := l.blocksAt(d, number)
			if len(found) == 0 && len(l.blocksOf(d)) == 0 {
				t.Unmeasured++
				continue
			}
			t.lines = append(t.lines, target{d, number, found})
			for _, b := range found {
				changed[b] = true
			}
		}
	}
	c.sortByInterest(t.lines)
	near := l.near(c.all, changed)
	for _, b := range blocks {
		if changed[b] {
			t.Changed = append(t.Changed, b)
		} else if near[b] {
			t.Near = append(t.Near, b)
		}
	}
	return t
}

// sortByInterest puts the program's own packages before their dependencies, and lines that are not linked into the
// program last.
func (c *Changes) sortByInterest(lines []target) {
	place := map[string]int{}
	for i, d := range c.all { // a package follows its imports
		place[d.pack] = i
	}
	slices.SortStableFunc(lines, func(a, b target) int {
		return cmp.Or(min(1, len(b.blocks))-min(1, len(a.blocks)), place[b.in.pack]-place[a.in.pack])
	})
}

// blocksOf returns the blocks within a declaration, in order.
func (l locator) blocksOf(d *declaration) (blocks coverage.Blocks) {
	for _, b := range l.byFile[d.file] {
		if b.Begin.Line >= d.lines[0].number && b.Begin.Line <= d.lines[len(d.lines)-1].number {
			blocks = append(blocks, b)
		}
	}
	return blocks
}

// blocksAt returns the blocks that exercise a line.
func (l locator) blocksAt(d *declaration, number int) coverage.Blocks {
	blocks, number := l.blocksOf(d), d.statementAt(number)
	// A line outside all blocks, such as a case or a signature, leads to the next one.
	at := slices.IndexFunc(blocks, func(b *coverage.Block) bool { return b.End.Line >= number })
	switch within := at >= 0 && blocks[at].Begin.Line <= number; {
	case len(blocks) == 0, !within && !d.function:
		return l.blocksUsing(d)
	case at < 0:
		at = len(blocks) - 1
	}
	if !blocks[at].HasCode() {
		return l.blocksUsing(d)
	}
	return blocks[at : at+1]
}

// blocksUsing returns the blocks that name a declaration, directly or through other declarations without code.
func (l locator) blocksUsing(d *declaration) coverage.Blocks {
	blocks, known := l.users[d]
	if known {
		return blocks
	}
	l.users[d] = nil // declarations may refer to each other
	seen := map[*coverage.Block]bool{}
	for _, name := range d.names {
		for _, user := range l.byWord[name] {
			for _, number := range user.mentions(d) {
				for _, b := range l.blocksAt(user, number) {
					if !seen[b] {
						seen[b], blocks = true, append(blocks, b)
					}
				}
			}
		}
	}
	l.users[d] = blocks
	return blocks
}

// near returns the blocks of the functions with a changed block, and of their callers and callees.
func (l locator) near(all []*declaration, changed map[*coverage.Block]bool) map[*coverage.Block]bool {
	touched, near := map[*declaration]bool{}, map[*coverage.Block]bool{}
	include := func(d *declaration) {
		for _, b := range l.blocksOf(d) {
			near[b] = true
		}
	}
	for _, d := range all {
		touched[d] = slices.ContainsFunc(l.blocksOf(d), func(b *coverage.Block) bool { return changed[b] })
		if touched[d] {
			include(d)
		}
	}
	for _, callee := range all {
		for _, caller := range l.byWord[callee.names[0]] {
			if callee.function && caller.pack == callee.pack && touched[caller] != touched[callee] &&
				len(caller.mentions(callee)) > 0 {
				include(caller)
				include(callee)
			}
		}
	}
	return near
}

// Edited reports whether a line of the new build is in a changed function. The file is named as in stack traces. A
// block that names a changed constant, or has a changed function inlined, counts too.
func (t Targets) Edited(file string, number int) bool {
	_, isEdited := t.Around(file, number)
	return isEdited
}

// Around is like Edited, and also returns the range of the changed lines that make it true.
func (t Targets) Around(file string, number int) (span difference.Lines, isEdited bool) {
	inBlock := func(b *coverage.Block) bool { return b.File == file && b.Begin.Line <= number && number <= b.End.Line }
	var in *declaration
	for _, l := range t.lines {
		lines := l.in.lines
		contains := l.in.file == file && lines[0].number <= number && number <= lines[len(lines)-1].number
		switch {
		case !contains && !slices.ContainsFunc(l.blocks, inBlock):
		case in == nil:
			in = l.in
			span = l.span()
		case in == l.in:
			span.First = min(span.First, l.number)
			span.Last = max(span.Last, l.number)
		}
	}
	return span, in != nil
}

// Lines returns the number of changed lines that are measured.
func (t Targets) Lines() int { return len(t.lines) }

// Place is a range of changed lines that run together, whenever one of some blocks does.
type Place struct {
	difference.Lines
	Blocks coverage.Blocks
}

// Places returns the changed lines that are measured.
func (t Targets) Places() (places []Place) {
	for i, l := range t.lines {
		if i > 0 && l.follows(t.lines[i-1]) && slices.Equal(l.blocks, t.lines[i-1].blocks) {
			places[len(places)-1].Last = l.number
		} else {
			places = append(places, Place{l.span(), l.blocks})
		}
	}
	return places
}

func (t target) follows(other target) bool { return t.in == other.in && t.number == other.number+1 }

func (t target) span() difference.Lines {
	return difference.Lines{File: t.in.file, First: t.number, Last: t.number, Declaration: t.in.names[0]}
}

// Unreached counts the changed lines that did not run, and lists them in ranges such as "store/log.go:8-12 in Append".
func (t Targets) Unreached(reached coverage.Set) (count int, ranges []string) {
	var last target
	var span difference.Lines
	for _, l := range t.lines {
		if slices.ContainsFunc(l.blocks, func(b *coverage.Block) bool { return b.In(reached) }) {
			continue
		}
		if l.follows(last) {
			span.Last, ranges = l.number, ranges[:len(ranges)-1]
		} else {
			span = l.span()
		}
		count, last, ranges = count+1, l, append(ranges, span.String())
	}
	return count, ranges
}

// FunctionOf names a block's function in a way that outlasts edits.
func FunctionOf(b *coverage.Block) string { return packageOf(b.File) + "." + b.Function }
