package coverage

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
)

// Row counts the blocks of a package by how they were reached.
type Row struct {
	Package                   string
	Calm, UnderFaults, Missed int
}

// Summary is the coverage of a search. It leaves out deliberate bugs.
type Summary struct {
	// Rows begins with the packages that have the most code that only faults reach.
	Rows []Row
	// Errors are the error branches that never ran, although the code before them did. They are in the order of Rows.
	Errors Blocks
}

// Summarize returns the coverage, given the probes that were reached without faults and those reached at all.
func (bs Blocks) Summarize(calm, reached Set) (s Summary) {
	rows, missed := map[string]Row{}, map[string]Blocks{}
	for _, b := range bs {
		row := rows[path.Dir(b.File)]
		switch row.Package = path.Dir(b.File); {
		case b.Defect:
			continue
		case b.In(calm):
			row.Calm++
		case b.In(reached):
			row.UnderFaults++
		default:
			row.Missed++
			if b.Error && b.after != nil && b.after.In(reached) {
				missed[row.Package] = append(missed[row.Package], b)
			}
		}
		rows[row.Package] = row
	}
	s.Rows = slices.SortedFunc(maps.Values(rows), func(a, b Row) int {
		return cmp.Or(b.UnderFaults-a.UnderFaults, b.Calm-a.Calm, cmp.Compare(a.Package, b.Package))
	})
	for _, row := range s.Rows {
		s.Errors = append(s.Errors, missed[row.Package]...)
	}
	return s
}

// Total returns the sum of the rows.
func (s Summary) Total() Row {
	all := Row{Package: "all"}
	for _, row := range s.Rows {
		all.Calm += row.Calm
		all.UnderFaults += row.UnderFaults
		all.Missed += row.Missed
	}
	return all
}

// Percent returns the share of the blocks that were reached, rounded down.
func (r Row) Percent() int {
	return 100 * (r.Calm + r.UnderFaults) / max(1, r.Calm+r.UnderFaults+r.Missed)
}

// Print prints the table and the error branches.
func (s Summary) Print(w io.Writer) {
	const heading = "blocks of code"
	width := len(heading)
	for _, row := range s.Rows {
		width = max(width, len(row.Package))
	}
	fmt.Fprintf(w, "  %-*s  without faults  only under faults  never  reached\n", width, heading)
	for _, r := range append(slices.Clone(s.Rows), s.Total()) {
		fmt.Fprintf(w, "  %-*s  %14d  %17d  %5d  %6d%%\n",
			width, r.Package, r.Calm, r.UnderFaults, r.Missed, r.Percent())
	}
	if len(s.Errors) > 0 {
		fmt.Fprintf(w, "\n  error branches that never ran, in code that did: %d\n", len(s.Errors))
	}
	for _, b := range s.Errors {
		fmt.Fprintf(w, "    %s:%d in %s\n", b.File, b.Begin.Line, b.Function)
	}
}
