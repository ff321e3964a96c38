package history

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
)

// RecordTolerances stores in r the tolerances by which it is to be judged.
func RecordTolerances(r *run.Run, tolerances []verdict.Tolerance) {
	var names []string
	for _, tolerance := range verdict.Tolerances() {
		if slices.Contains(tolerances, tolerance) {
			names = append(names, string(tolerance))
		}
	}
	r.SetTolerances(names)
}

// TolerancesOf returns the tolerances by which a run is judged.
func TolerancesOf(r run.Run) (tolerances []verdict.Tolerance) {
	for _, name := range r.Tolerances() {
		tolerances = append(tolerances, verdict.Tolerance(name))
	}
	return tolerances
}

// ValidateTolerances returns an error if a run has recorded a tolerance that this build does not know.
func ValidateTolerances(r run.Run) error {
	for _, tolerance := range TolerancesOf(r) {
		if err := tolerance.Validate(); err != nil {
			return fmt.Errorf("options: %w", err)
		}
	}
	return nil
}

// moveBounds applies the tolerances under which something need not end within the run.
func (in *Input) moveBounds() {
	in.index.unmoved = in.Bounds
	move := func(name verdict.Tolerance, bound *time.Duration) {
		if in.Tolerates(name) {
			*bound = max(*bound, in.End())
			in.index.moved = append(in.index.moved, name)
		}
	}
	move(verdict.NoExpiry, &in.Bounds.RemovedAfter)
	move(verdict.SuspendedExpiry, &in.Bounds.ExpirySlack)
	move(verdict.KeptServices, &in.Bounds.EmptyService)
}

// MovingBounds returns the tolerances that have moved a bound.
func (in Input) MovingBounds() []verdict.Tolerance { return in.index.moved }

// EarliestRemoval returns Bounds.RemovedAfter as the earliest time for a removal. NoExpiry moves only the deadline.
func (in Input) EarliestRemoval() time.Duration { return in.index.unmoved.RemovedAfter }
