package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/base/checkout"
	"muster/internal/base/facts"
	"muster/internal/results/knownfile"
	"muster/model/run"
	"muster/scenarios"
)

// readKnown returns the failures of --known, and then those of a system file that have other names.
func (s Spec) readKnown() (all []run.KnownFailure, err error) {
	if s.Known.File != "" {
		if all, err = knownfile.Read(s.Known.File); err != nil {
			return nil, fmt.Errorf("--known: %w", err)
		}
	}
	if s.file == nil {
		return all, nil
	}
	for _, f := range s.file.KnownFailures {
		if !slices.ContainsFunc(all, func(given run.KnownFailure) bool { return given.Name == f.Name }) {
			all = append(all, f)
		}
	}
	return all, nil
}

// KnownInSearches returns Known, with the bugs of a built-in registry's version. A search is for new bugs, whereas a
// scenario of the user's must show every failure. A checkout that states no version counts as the default one.
func (s Spec) KnownInSearches() run.Known {
	known := s.Known
	registry, version, err := s.builtIn()
	if err != nil {
		return known
	}
	facts := registry.Facts()
	if folder := s.Checkout(); folder != "" {
		version = strings.TrimPrefix(cmp.Or(checkout.Required(folder, facts.Guest.Sibling), facts.Versions[0]), "v")
	}
	for _, name := range []string{facts.Name + "@" + version, facts.Name} {
		released, _ := knownfile.OfRelease(name) // a test reads all these files
		known = known.WithReleased(released)
	}
	return known
}

// KnownFor returns the known failures that apply to a scenario.
func (s Spec) KnownFor(scenario scenarios.Scenario) run.Known {
	if facts.IsSearched(scenario.Name) {
		return s.KnownInSearches()
	}
	return s.Known
}
