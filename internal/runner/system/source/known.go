package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/knownfile"
	"muster/model/run"
	"muster/registries/checkout"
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

// KnownInSearches returns Known, with the bugs of a built-in registry's release. A search is for new bugs, whereas a
// scenario of the user's must show every failure. A checkout gets none of them, because it may be meant to fix one.
func (s Spec) KnownInSearches() run.Known {
	release, isCheckout := s.nearestRelease()
	if isCheckout {
		return s.Known
	}
	return s.Known.WithReleased(knownfile.ForRelease(release))
}

// KnownNote says how a search of a checkout can accept the bugs of its release. It is empty for any other system, and
// if --known is given.
func (s Spec) KnownNote() string {
	release, isCheckout := s.nearestRelease()
	if !isCheckout || s.Known.File != "" || len(knownfile.ForRelease(release)) == 0 {
		return ""
	}
	return "a checkout gets no known failures of a release; to accept those, add --known " + release
}

// nearestRelease returns NAME@VERSION of a built-in registry or store, or "". A checkout that states no version is
// nearest to the default one.
func (s Spec) nearestRelease() (release string, isCheckout bool) {
	if store, build, ok := s.Bug(); ok && !store.IsBug() {
		if isCheckout = checkout.Is(build.Version); isCheckout {
			build = store.Has
		}
		return strings.TrimSuffix(store.Name, "-store") + "@" + strings.TrimPrefix(build.Version, "v"), isCheckout
	}
	registry, version, err := s.builtIn()
	if err != nil {
		return "", false
	}
	facts := registry.Facts()
	folder := s.Checkout()
	if folder != "" {
		version = strings.TrimPrefix(cmp.Or(checkout.Required(folder, facts.Guest.Sibling), facts.Versions[0]), "v")
	}
	return facts.Name + "@" + version, folder != ""
}

// KnownFor returns the known failures that apply to a scenario.
func (s Spec) KnownFor(scenario scenarios.Scenario) run.Known {
	if facts.IsSearched(scenario.Name) {
		return s.KnownInSearches()
	}
	return s.Known
}
