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

func (r *Row) add(other Row) {
	r.Calm, r.UnderFaults, r.Missed = r.Calm+other.Calm, r.UnderFaults+other.UnderFaults, r.Missed+other.Missed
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
			if row.Missed++; b.Error && b.after != nil && b.after.In(reached) {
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

// Print prints the table with up to rows packages, and up to branches error branches.
func (s Summary) Print(w io.Writer, rows, branches int) {
	const heading = "blocks of code"
	if len(s.Rows)-1 <= rows { // a row for one more package would save nothing
		rows = len(s.Rows)
	}
	all, others := Row{Package: "all"}, Row{Package: fmt.Sprintf("%d more packages", len(s.Rows)-rows)}
	for i, row := range s.Rows {
		if all.add(row); i >= rows {
			others.add(row)
		}
	}
	shown := slices.Clone(s.Rows[:rows])
	if rows < len(s.Rows) {
		shown = append(shown, others)
	}
	width := len(heading)
	for _, row := range shown {
		width = max(width, len(row.Package))
	}
	fmt.Fprintf(w, "  %-*s  without faults  only under faults  never  reached\n", width, heading)
	for _, r := range append(shown, all) {
		reached := r.Calm + r.UnderFaults
		fmt.Fprintf(w, "  %-*s  %14d  %17d  %5d  %6d%%\n",
			width, r.Package, r.Calm, r.UnderFaults, r.Missed, 100*reached/max(1, reached+r.Missed))
	}
	if len(s.Errors) > 0 {
		fmt.Fprintf(w, "\n  error branches that never ran, in code that did: %d\n", len(s.Errors))
	}
	for i, b := range s.Errors {
		if i == branches {
			fmt.Fprintln(w, "    …")
			break
		}
		fmt.Fprintf(w, "    %s:%d in %s\n", b.File, b.Begin.Line, b.Function)
	}
}
