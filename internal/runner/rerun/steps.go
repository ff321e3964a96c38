package rerun

import (
	"context"
	"fmt"
	"path"
	"slices"

	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

// Steps is the record of a run of a test binary. Such a run hardly uses the network, and its times move with every
// clock read. So it is compared by the order in which its goroutines have visited their sites.
type Steps struct {
	// Program is the hash of the binary.
	Program string `json:"program"`
	machine.Visits
	Anchors Anchors `json:"anchors"`
}

// StepsOf returns the record of a run.
func StepsOf(ctx context.Context, binary guest.Program, visits machine.Visits) Steps {
	var sites []string
	for _, site := range visits.Sites {
		sites = append(sites, site.Site())
	}
	return Steps{binary.SHA256, visits, AnchorsOf(ctx, []guest.Program{binary}, sites)}
}

// Valid reports whether each step has a site, which a damaged file may lack.
func (s Steps) Valid() bool {
	return !slices.ContainsFunc(s.Order, func(site int) bool { return site < 0 || site >= len(s.Sites) })
}

// Compare returns a sentence that says whether a later run has made the same steps, or where it first differed. moves
// are those of the anchors, and name formats a site.
func (s Steps) Compare(later machine.Visits, moves Moves, name func(site string) string) string {
	cut := len(s.Order) == machine.MaxOrdered && len(later.Order) == machine.MaxOrdered
	s.Visits, later = withoutMain(s.Visits), withoutMain(later)
	step := func(v machine.Visits, i int) (operation string, at sim.Frame) {
		if i >= len(v.Order) {
			return "", sim.Frame{}
		}
		site := v.Sites[v.Order[i]]
		return site.Operation, sim.Frame{File: site.File, Line: site.Line}
	}
	describe := func(operation string, at sim.Frame) string {
		switch {
		case operation == "":
			return "the end"
		case at.File == "":
			return fmt.Sprintf("`%s` at a line that is gone", operation)
		}
		return fmt.Sprintf("`%s` at %s", operation, name(at.Site()))
	}
	steps := max(len(s.Order), len(later.Order))
	if cut {
		steps = min(len(s.Order), len(later.Order))
	}
	for i := range steps {
		was, wasAt := step(s.Visits, i)
		now, nowAt := step(later, i)
		if wasAt = moves.Of(wasAt); was != now || wasAt != nowAt {
			return fmt.Sprintf("the run first differs at step %d of %d: %s instead of %s",
				i+1, len(s.Order), describe(now, nowAt), describe(was, wasAt))
		}
	}
	if cut {
		return fmt.Sprintf("the run stayed the same for its first %d steps; later ones are not compared", steps)
	}
	return fmt.Sprintf("the run stayed the same, in all of its %d steps", len(s.Order))
}

// withoutMain leaves out the steps of the main function that go test generates, which change with each added test.
func withoutMain(v machine.Visits) machine.Visits {
	v.Order = slices.DeleteFunc(slices.Clone(v.Order), func(site int) bool {
		return path.Base(v.Sites[site].File) == "_testmain.go"
	})
	return v
}
