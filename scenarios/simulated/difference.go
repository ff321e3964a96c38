package simulated

import (
	"fmt"

	"muster/model/run"
	"muster/sim/trace"
)

// FirstDifference compares the traces of two runs and returns where they first do something else, nil if they are the
// same. It finds more the more of the traces was written (see Options.Trace).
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
