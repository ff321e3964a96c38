package checker

import (
	"muster/checker/measure"
)

// Measure returns the figures of a run. What did not happen is left out, not zero.
func Measure(in Input) measure.Figures {
	indexed := in.indexed()
	return figuresOf(indexed, onlyAvailable(indexed))
}
