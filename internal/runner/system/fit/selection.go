package fit

import (
	"errors"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// Selection holds the scenarios that fit a system.
type Selection struct {
	Scenarios []scenarios.Scenario
	// Omitted holds what was removed from each scenario, by title. NotRun names the scenarios that do not fit.
	Omitted map[string][]run.Omission
	NotRun  []run.Omission
}

// All adapts the chosen scenarios. If there are none, it selects the catalog's scenarios that the system supports, or
// its clients' own scenario.
func All(d system.Description, chosen []scenarios.Scenario) (Selection, error) {
	all := Selection{Omitted: map[string][]run.Omission{}}
	wholeCatalog := len(chosen) == 0
	switch own := d.Clients.Scenario; {
	case own != nil && !wholeCatalog:
		return all, errors.New("--hunt draws a scenario from each seed, so it takes no SCENARIO; " +
			"run a case that muster explore saved with --registry")
	case own != nil:
		return Selection{Scenarios: []scenarios.Scenario{*own}}, nil
	case wholeCatalog && d.Clients.Applications.Any():
		chosen = scenarios.ApplicationCatalog()
	case wholeCatalog:
		chosen = scenarios.Catalog()
	}
	released, err := ForRelease(d, scenarios.Scenario{})
	if err != nil && wholeCatalog {
		return all, err
	}
	if d.Server.NacosRelease == "" { // an image's tag rules out no scenario
		released = d
	}
	for _, scenario := range chosen {
		switch why := Skips(released, scenario); {
		case why != "" && wholeCatalog:
			all.NotRun = append(all.NotRun, run.Omission{Kind: run.NotRun, What: scenario.Name, Why: why})
			continue
		case why != "" && d.Server.Is(system.KindFile) && scenario.IsBuiltIn():
			return all, &NotApplicableError{scenario.Name, d.Server.Name, why}
		}
		fitted, omitted, err := Adapt(d, scenario)
		if err != nil {
			return all, err
		}
		all.Scenarios = append(all.Scenarios, fitted)
		all.Omitted[fitted.Varied.Title(fitted.Name)] = omitted
	}
	return all, nil
}
