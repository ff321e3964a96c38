package source

import (
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/runs"
	"muster/internal/runner/system/source/systemfile"
	"muster/model/document"
	"muster/model/spelling"
	"muster/registries/known"
	"muster/scenarios"
)

// This file finds the scenarios that a user names.

// Except is the word among the names of scenarios after which they are left out.
const Except = "except"

// FindScenarios returns the scenarios that names of scenarios, groups, files and folders select, without duplicates.
// Those after [Except] are left out; if nothing precedes it, they are left out of the system's whole catalog. It
// returns none for no names.
func (s Spec) FindScenarios(names []string) ([]scenarios.Scenario, error) {
	at := slices.Index(names, Except)
	if at < 0 {
		return namedByAny(names)
	}
	if at == len(names)-1 || slices.Contains(names[at+1:], Except) {
		return nil, fmt.Errorf("%s must come once, before what is left out, as in: failover %[1]s split", Except)
	}
	chosen, err := namedByAny(names[:at])
	if err != nil {
		return nil, err
	}
	switch {
	case at > 0:
	case s.Applications.Any():
		chosen = Implied(scenarios.ApplicationCatalog())
	default:
		chosen = Implied(scenarios.Entries())
	}
	for _, name := range names[at+1:] {
		unwanted, err := nameToLeaveOut(name, chosen)
		if err != nil {
			return nil, err
		}
		chosen = slices.DeleteFunc(chosen, func(c scenarios.Scenario) bool { return indexOf(unwanted, c.Name) >= 0 })
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no scenario is left of %q", strings.Join(names, " "))
	}
	return chosen, nil
}

// nameToLeaveOut is like named, but also knows the names of the chosen scenarios, which may be those of files.
func nameToLeaveOut(name string, chosen []scenarios.Scenario) ([]scenarios.Scenario, error) {
	if at := indexOf(chosen, name); at >= 0 {
		return []scenarios.Scenario{chosen[at]}, nil
	}
	return named(name)
}

func indexOf(all []scenarios.Scenario, name string) int {
	return slices.IndexFunc(all, func(s scenarios.Scenario) bool { return s.Name == name })
}

// Implied marks scenarios that the user has chosen only with some groups, or else with the whole catalog.
func Implied(all []scenarios.Scenario, groups ...string) []scenarios.Scenario {
	for i := range all {
		all[i].IsImplied = true
		all[i].Groups = groups
	}
	return all
}

// namedByAny returns the scenarios that any of the names selects, without duplicates.
func namedByAny(names []string) (chosen []scenarios.Scenario, _ error) {
	from := map[string]string{}
	for _, name := range names {
		found, err := named(name)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			other, isChosen := from[s.Name]
			if !isChosen {
				chosen = append(chosen, s)
				from[s.Name] = name
				continue
			}
			first := &chosen[indexOf(chosen, s.Name)]
			if isFromFile := first.File != "" || s.File != ""; isFromFile && other != name {
				return nil, fmt.Errorf("%s and %s both define a scenario %s; rename one", other, name, s.Name)
			}
			first.IsImplied = first.IsImplied && s.IsImplied
			first.Groups = slices.Concat(first.Groups, s.Groups)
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
			s.IsImplied = false
			return []scenarios.Scenario{s}, nil
		}
		names = append(names, s.Name)
	}
	return nil, fmt.Errorf("unknown scenario %q: %s", name, spelling.Hint(name, names))
}

// named returns the catalog's scenario with that name, or the scenarios in that group, file or folder.
func named(name string) ([]scenarios.Scenario, error) {
	// A folder may be older than the group, or the scenario for applications, that has its name.
	if s, err := scenarios.Find(name); (err != nil || s.Applications.Any()) && runs.HoldsScenarios(name) {
		return runs.ReadScenarios(name)
	}
	if topic, isTopic := scenarios.FindTopic(name); isTopic {
		return Implied(topic.Members(), name), nil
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
