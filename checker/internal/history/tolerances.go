package history

import (
	"fmt"
	"slices"
	"strings"

	"muster/internal/base/verdict"
	"muster/model/run"
)

// optionTolerances is the key in run.Run.Options that lists a run's tolerances, or says noTolerances.
const (
	optionTolerances = "tolerances"
	noTolerances     = "none"
)

// optionRule is the key in run.Run.Options that says ruleGroups if the tolerances were recorded for checkers that judge
// during faults.
const (
	optionRule = "judged-by"
	ruleGroups = "groups"
)

// RecordTolerances stores in r the tolerances by which it is to be judged.
func RecordTolerances(r *run.Run, tolerances []verdict.Tolerance) {
	var names []string
	for _, tolerance := range verdict.Tolerances() {
		if slices.Contains(tolerances, tolerance) {
			names = append(names, string(tolerance))
		}
	}
	if len(names) == 0 {
		names = []string{noTolerances}
	}
	if r.Options == nil {
		r.Options = map[string]string{}
	}
	r.Options[optionTolerances], r.Options[optionRule] = strings.Join(names, ", "), ruleGroups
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
