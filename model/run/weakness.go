package run

import (
	"cmp"
	"strings"
)

// Weaknesses are the tolerances that the design of a system needs, by their names in package checker. A run records
// those that apply to it, unless its scenario has a list of its own.
type Weaknesses struct {
	// Always apply to every run.
	Always []string
	// HTTP and GRPC apply if clients use that protocol.
	HTTP, GRPC []string
	// Nacos1 apply under the profile nacos1, and to a release 1.x of Nacos.
	Nacos1 []string
}

// The keys of Run.Options for tolerances, with their special values.
const (
	// optionTolerances lists a run's tolerances.
	optionTolerances, noTolerances = "tolerances", "none"
	// optionRule says for which checkers they were recorded. Today's excuse nothing without a tolerance.
	optionRule, currentRule = "judged-by", "table"
)

// Tolerances returns the names of the tolerances by which the run is judged.
func (r Run) Tolerances() []string {
	if names := r.Options[optionTolerances]; names != "" && names != noTolerances {
		return strings.Split(names, ", ")
	}
	return nil
}

// SetTolerances records the names of the tolerances by which the run is to be judged.
func (r *Run) SetTolerances(names []string) {
	if r.Options == nil {
		r.Options = map[string]string{}
	}
	r.Options[optionTolerances] = cmp.Or(strings.Join(names, ", "), noTolerances)
	r.Options[optionRule] = currentRule
}
