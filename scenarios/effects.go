package scenarios

import (
	"fmt"
	"slices"

	"muster/model/run"
)

// This file has what both stages need to inject the effects of a fault.

// Refusal returns the error of a stage that does not implement the effects of a kind.
func Refusal(kind run.Kind) error {
	return fmt.Errorf("%w: it does not implement the effects of %q", ErrUnsupported, kind)
}

// Having returns the faults that have any of some effects.
func Having(faults []Injection, effects run.Effects) (having []Injection) {
	for i := range faults {
		if faults[i].Kind.Has(effects) {
			having = append(having, faults[i])
		}
	}
	return having
}

// Members returns a list of the members' addresses as it is after a membership change.
func (s Injection) Members(members []string, addressOf func(node string) string) []string {
	comes, goes := s.Change()
	for _, node := range goes {
		members = without(members, []string{addressOf(node)})
	}
	for _, node := range comes {
		members = append(slices.Clip(members), addressOf(node))
	}
	return members
}

// FailpointsFile returns the content of the file from which a node enables the defects of some faults.
func FailpointsFile(faults ...Injection) (text string) {
	for _, fault := range faults {
		text += fault.Failpoint + "=" + fault.Term + "\n"
	}
	return text
}
