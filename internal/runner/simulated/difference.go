package simulated

import (
	"fmt"

	"muster/model/run"
	"muster/sim/trace"
)

// FirstDifference returns the first difference in behaviour between the traces of two runs, or nil if there is none.
// Its precision depends on Options.Trace.
func FirstDifference(one, other run.Folder) (*trace.Difference, error) {
	left, err := OpenTrace(one)
	if err != nil {
		return nil, err
	}
	defer left.Close()
	right, err := OpenTrace(other)
	if err != nil {
		return nil, err
	}
	defer right.Close()
	difference, err := trace.CompareBehaviour(left, right)
	if err != nil {
		return nil, fmt.Errorf("comparing the traces of %s (left) and %s (right): %w", one, other, err)
	}
	return difference, nil
}
