package coverage

import (
	"cmp"
	"fmt"
	"path"
	"slices"
)

// Part is code that never ran: a function, or a branch with all that follows from it.
type Part struct {
	// First is the block with which it begins.
	First *Block
	// Statements leaves out those that only log, panic or return an error.
	Statements int
}

// String names the part and its place: "FSM.Restore (fsm.go:107)" or "a branch of main (main.go:40)".
func (p Part) String() string {
	name := p.First.Function
	if p.First.Receiver != "" {
		name = p.First.Receiver + "." + name
	}
	if p.First.after != nil {
		name = "a branch of " + name
	}
	return fmt.Sprintf("%s (%s:%d)", name, path.Base(p.First.File), p.First.Begin.Line)
}

// Unrun returns the parts that no run has reached, the largest first. It leaves out deliberate bugs, and functions that
// nothing calls.
func (bs Blocks) Unrun(reached Set) (parts []Part) {
	indexOf := map[*Block]int{}
	for _, b := range bs {
		if b.In(reached) || !b.HasCode() || b.Defect || b.Statements == b.Reporting {
			continue
		}
		first := b
		for first.after != nil && first.after.HasCode() && !first.after.In(reached) {
			first = first.after
		}
		if _, isKnown := indexOf[first]; !isKnown {
			indexOf[first] = len(parts)
			parts = append(parts, Part{First: first})
		}
		parts[indexOf[first]].Statements += b.Statements - b.Reporting
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(b.Statements, a.Statements) })
	return parts
}
