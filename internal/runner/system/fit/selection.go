package fit

import (
	"errors"
	"fmt"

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
// its clients' own scenario. It fails if none of the chosen ones fits.
func All(d system.Description, chosen []scenarios.Scenario) (Selection, error) {
	all := Selection{Omitted: map[string][]run.Omission{}}
	wholeCatalog := len(chosen) == 0
	switch own := d.Clients.Scenario; {
	case own != nil && wholeCatalog:
		return Selection{Scenarios: []scenarios.Scenario{*own}}, nil
	case own != nil:
		return Selection{Scenarios: chosen}, checkUseOfStore(d, chosen)
	case wholeCatalog && d.Clients.Applications.Any():
		chosen = scenarios.ApplicationCatalog()
	case wholeCatalog && d.Placement.IsSimulated():
		chosen = scenarios.Entries()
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
		_, isFamily := scenario.Family()
		// A system file says all that its registry has. With a released one, a scenario that is named is tried.
		isRuledOutByFile := d.Server.Is(system.KindFile) && scenario.IsBuiltIn() && !isFamily
		switch why := Skips(released, scenario); {
		case why == "":
		case wholeCatalog, scenario.IsImplied, isRuledOutByFile:
			all.NotRun = append(all.NotRun, run.Omission{Kind: run.NotRun, What: scenario.Name, Why: why})
			continue
		case isFamily:
			return all, &NotApplicableError{scenario.Name, d.Server.Name, why}
		}
		fitted, omitted, err := Adapt(d, scenario)
		if err != nil {
			return all, err
		}
		all.Scenarios = append(all.Scenarios, fitted)
		all.Omitted[fitted.Varied.Title(fitted.Name)] = omitted
	}
	if len(all.Scenarios) == 0 && !wholeCatalog {
		var refused []error
		for _, o := range all.NotRun {
			refused = append(refused, &NotApplicableError{o.What, d.Server.Name, o.Why})
		}
		return all, errors.Join(refused...)
	}
	return all, nil
}

// checkUseOfStore returns an error for a scenario whose clients need more than a store.
func checkUseOfStore(d system.Description, chosen []scenarios.Scenario) error {
	for _, s := range chosen {
		if s.Load.Store == "" {
			return fmt.Errorf("%s is only a store, but %s has no load.store; give a scenario that muster explore or "+
				"muster shrink has saved, or give none", d.Server.Source, s.Name)
		}
	}
	return nil
}
