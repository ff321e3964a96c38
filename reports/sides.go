package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/base/words"
)

// A summary has at most maxCuts tables of calls, each with at most maxSides rows.
const maxCuts, maxSides = 3, 7

// shownSides holds a table of the successful calls on each side of each cut.
type shownSides struct {
	Cuts []shownCut
	// Omitted says what did not fit, if anything.
	Omitted string
}

// shownCut is the table of one cut. The first column names the side.
type shownCut struct {
	Title string
	Head  []string
	Rows  [][]string
}

// sides returns the tables of the longest cuts during which clients made calls, in order.
func (r Result) sides() (shown shownSides) {
	cuts := slices.DeleteFunc(slices.Clone(r.Figures.Cuts), func(cut checker.CutFigures) bool {
		return len(cut.Sides) == 0
	})
	var omitted []string
	if len(cuts) > maxCuts {
		omitted = append(omitted, words.Counted(len(cuts)-maxCuts, "shorter cut"))
		slices.SortStableFunc(cuts, func(a, b checker.CutFigures) int { return cmp.Compare(b.To-b.From, a.To-a.From) })
		cuts = cuts[:maxCuts]
		slices.SortStableFunc(cuts, func(a, b checker.CutFigures) int { return cmp.Compare(a.From, b.From) })
	}
	sides, calls := 0, "calls"
	if len(r.Run.Applications()) > 0 {
		calls = "calls of muster's own clients"
	}
	for _, cut := range cuts {
		sides += max(0, len(cut.Sides)-maxSides)
		shown.Cuts = append(shown.Cuts, showCut(cut, calls))
	}
	if sides > 0 {
		omitted = append(omitted, words.Counted(sides, "more side"))
	}
	if len(omitted) > 0 {
		shown.Omitted = "figures.json has " + strings.Join(omitted, " and ") + "."
	}
	return shown
}

func showCut(cut checker.CutFigures, calls string) shownCut {
	shown := shownCut{
		Title: fmt.Sprintf("Successful %s from %.1f s to %.1f s (%s)", calls, cut.From/1000, cut.To/1000, cut.Text),
		Head:  []string{"side"},
	}
	sides := cut.Sides[:min(len(cut.Sides), maxSides)]
	for _, side := range sides {
		name := strings.Join(side.Nodes, ", ")
		if n := len(side.Nodes); n > maxSides {
			name = fmt.Sprintf("%d nodes", n)
		}
		if side.Off {
			name += " (cut off)"
		}
		shown.Rows = append(shown.Rows, []string{name})
	}
	for _, kind := range checker.Kinds {
		ofKind := func(c checker.CallCount) bool { return c.Kind == kind }
		called := func(s checker.SideFigures) bool { return slices.ContainsFunc(s.Calls, ofKind) }
		if !slices.ContainsFunc(sides, called) {
			continue
		}
		shown.Head = append(shown.Head, kindName(kind))
		for i, side := range sides {
			cell := "–"
			if at := slices.IndexFunc(side.Calls, ofKind); at >= 0 {
				cell = fmt.Sprintf("%d of %d", side.Calls[at].OK, side.Calls[at].Total)
			}
			shown.Rows[i] = append(shown.Rows[i], cell)
		}
	}
	return shown
}
