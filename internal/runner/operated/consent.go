package operated

import (
	"fmt"
	"slices"
	"strings"

	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

// Selection is what runs on a cluster, and what is withheld because its user has not consented to faults.
type Selection struct {
	// Scenarios are those to run, not yet fitted. NotRun names the others, each with its reason. A member of a named
	// group that lacks only consent is run.Undecided.
	Scenarios []scenarios.Scenario
	NotRun    []run.Omission
	// Notice says that no fault was tested, and what consent would add. It is empty if nothing is withheld.
	Notice string
}

// Select applies the rule of consent. Without AllowsFaults, no scenario with faults runs, not even in part, because its
// name would stand for faults that nobody has injected. It also leaves out the scenarios of a group that cannot run.
// flagPrefix begins the caller's flags, such as "--". Select contacts nothing.
func (c Cluster) Select(chosen []scenarios.Scenario, seeds []uint64, flagPrefix string) Selection {
	consent, variables := flagPrefix+"allow-faults", "ALLOW_FAULTS=1"
	if c.Commands == nil {
		consent = flagPrefix + "commands FILE " + consent
		variables = "COMMANDS=FILE " + variables
	}
	var selected Selection
	var withheld, possible, kinds []string
	for _, s := range chosen {
		harms := s.Plan.HasFaults() || s.Draw != nil
		isPermitted := c.AllowsFaults || !harms
		fitted, err := c.Fit(s, seeds...)
		if runsPlainly := !harms && !c.AllowsFaults; runsPlainly {
			fitted, err = c.FitWithoutFaults(s)
		}
		omitted := run.Omission{Kind: run.NotRun, What: s.Name, Why: "faults need your consent: " + consent}
		switch {
		case isPermitted && (err == nil || !s.IsImplied):
			selected.Scenarios = append(selected.Scenarios, s)
			continue
		case isPermitted:
			omitted.Why = err.Error()
		case err != nil:
			withheld = append(withheld, s.Name)
			omitted.Why = "even with consent to faults, " + err.Error()
		default:
			withheld = append(withheld, s.Name)
			possible = append(possible, s.Name)
			kinds = append(kinds, harmfulKinds(fitted)...)
			if len(s.Groups) > 0 {
				omitted.Kind = run.Undecided
			}
		}
		selected.NotRun = append(selected.NotRun, omitted)
	}
	if len(withheld) > 0 {
		selected.Notice = words.Paragraph("NO FAULT WAS TESTED. Not run: " + strings.Join(withheld, ", ") + ".")
	}
	if len(possible) == 0 {
		return selected
	}
	offer := fmt.Sprintf("%s (for make: %s) would add %s.", consent, variables, words.ListOf(possible))
	if c.Commands == nil {
		slices.Sort(kinds)
		offer += fmt.Sprintf(" FILE must have your commands for %s; see docs/your-cluster.md.",
			words.ListOf(slices.Compact(kinds)))
	}
	selected.Notice += words.Paragraph(offer)
	return selected
}

// harmfulKinds returns the kinds of fault that a scenario plans or may draw.
func harmfulKinds(s scenarios.Scenario) (names []string) {
	kinds := s.Plan.Kinds()
	if s.Draw != nil {
		kinds = append(kinds, s.Draw.Kinds...)
	}
	for _, kind := range kinds {
		if !kind.Ends() || kind.Has(run.ChangesBuild) {
			names = append(names, string(kind))
		}
	}
	return names
}
