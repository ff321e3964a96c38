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

// TolerancesOf returns the tolerances by which a run is judged. A run of an older build, or one whose muster was
// killed, has recorded none. It gets the tolerances of the system that it tested, and those of every system.
func TolerancesOf(r run.Run) []verdict.Tolerance {
	recorded, found := r.Options[optionTolerances]
	if !found {
		tolerances := append(SystemTolerances(r), verdict.ExitAfterDataLoss, verdict.ExitAfterRepair,
			verdict.PinnedClient,
			verdict.RetransmittedHeartbeat)
		if name, _ := SystemOf(r); name == OwnNode { // it did not yet order deregistrations before heartbeats
			tolerances = append(tolerances, verdict.LateHeartbeat)
		}
		return tolerances
	}
	var tolerances []verdict.Tolerance
	for name := range strings.SplitSeq(recorded, ", ") {
		if name != noTolerances {
			tolerances = append(tolerances, verdict.Tolerance(name))
		}
	}
	if r.Options[optionRule] == "" { // its build needed no tolerance for what it did not judge
		for _, tolerance := range SystemTolerances(r) {
			forFaults := tolerance == verdict.NeedsMajority || tolerance == verdict.SlowFailover
			if forFaults && !slices.Contains(tolerances, tolerance) {
				tolerances = append(tolerances, tolerance)
			}
		}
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
