package source

import (
	"fmt"
	"strings"

	"muster/internal/runner/runs"
	"muster/internal/runner/system/source/systemfile"
	"muster/model/document"
	"muster/model/spelling"
	"muster/registries/known"
	"muster/scenarios"
)

// This file finds the scenarios that a user names.

// FindScenarios returns the scenarios given by name or file, without duplicates. It returns none for no names.
func FindScenarios(names []string) ([]scenarios.Scenario, error) {
	var chosen []scenarios.Scenario
	from := map[string]string{}
	for _, name := range names {
		found, err := named(name)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			if other, there := from[s.Name]; there && other != name {
				return nil, fmt.Errorf("%s and %s both define a scenario %s; rename one", other, name, s.Name)
			} else if !there {
				chosen = append(chosen, s)
			}
			from[s.Name] = name
		}
	}
	return chosen, nil
}

// OnlyScenarios returns the one of some scenarios that has a name, or all if the name is empty.
func OnlyScenarios(all []scenarios.Scenario, name string) ([]scenarios.Scenario, error) {
	if name == "" {
		return all, nil
	}
	var names []string
	for _, s := range all {
		if s.Name == name {
			return []scenarios.Scenario{s}, nil
		}
		names = append(names, s.Name)
	}
	return nil, fmt.Errorf("unknown scenario %q: %s", name, spelling.Hint(name, names))
}

// named returns the catalog's scenario with that name, or the scenarios in that file or folder.
func named(name string) ([]scenarios.Scenario, error) {
	// A folder may be older than the scenario for applications that has its name.
	if s, err := scenarios.Find(name); (err != nil || s.Applications.Any()) && runs.HoldsScenarios(name) {
		return runs.ReadScenarios(name)
	}
	if systemfile.Is(name) {
		return nil, fmt.Errorf("%s is a system file, not a scenario; try leader-killed --system %[1]s", name)
	}
	if document.HasExtension(name) {
		return scenarios.ReadFile(name)
	}
	if strings.ContainsAny(name, "./") {
		return nil, fmt.Errorf("unknown scenario %q; give a name from the catalog, a folder of scenario files, or a "+
			"file that ends in %s", name, strings.Join(document.Extensions(), ", "))
	}
	if _, _, err := known.Find(name); err == nil {
		return nil, fmt.Errorf("%s is a registry, not a scenario; try leader-killed --registry %[1]s", name)
	}
	s, err := scenarios.Find(name)
	return []scenarios.Scenario{s}, err
}
