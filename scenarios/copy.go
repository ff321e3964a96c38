package scenarios

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"muster/checker/verdict"
)

// IsBuiltIn reports whether a scenario is from the catalog, or is an unchanged copy of one. muster may then adapt all
// of it to the system under test. What any other file sets applies as written.
func (s Scenario) IsBuiltIn() bool { return s.File == "" || s.CopyOf != "" }

// ExpectsAsBuiltIn reports whether the expectations are those of the catalog, and so apply only if the system under
// test promises them. That is also true of an edited copy whose expectations are unchanged.
func (s Scenario) ExpectsAsBuiltIn() bool { return s.IsBuiltIn() || s.open.expectsAs != "" }

// HasDefaults reports whether the scenario is from a file that is not complete, and so has a default for each field
// that it omits. The files that muster writes are complete.
func (s Scenario) HasDefaults() bool { return s.open.any }

// WithDefinition returns a built-in scenario with a hash of what happens in it as its Definition. It must not have been
// fitted yet, so that the hash is the same for every system. What the user has written or varied gets none.
func (s Scenario) WithDefinition() Scenario {
	if s.IsBuiltIn() && len(s.Varied.Values) == 0 && s.Definition == "" {
		happens := Scenario{Cluster: s.Cluster, Load: s.Load, Plan: s.Plan, Draw: s.Draw, Lasts: s.Lasts}
		happens.Load.FailoverProbe = 0 // a flag adds it
		s.Definition = fmt.Sprintf("%.6x", sha256.Sum256([]byte(happens.Text())))
	}
	return s
}

// AsCopy returns the scenario as it is printed for a user's file. CopyOf then names the built-in scenario whose
// expectations it has, if there is one.
func (s Scenario) AsCopy() Scenario {
	if s.File == "" {
		s.CopyOf = s.Name
	}
	s.CopyOf = cmp.Or(s.CopyOf, s.open.expectsAs)
	return s
}

// compareWithOriginal finds out how much of the built-in scenario in CopyOf a file has kept. It returns an error if
// there is no such scenario.
func (s *Scenario) compareWithOriginal() error {
	originals, err := s.possibleOriginals()
	s.CopyOf = ""
	for _, original := range originals {
		name := original.Name
		original.Name = s.Name
		original.Claim = s.Claim
		original.Source = s.Source
		original.Seed = s.Seed
		original.File = s.File
		if original.Text() == s.Text() {
			*s = original
			s.CopyOf = name
			return nil
		}
		// Releases differ in whether the catalog expects these two.
		common := func(e Expect) Expect { return e.Without(verdict.Steady).Without(verdict.Probed) }
		if maps.Equal(common(s.Expect), common(original.Expect)) {
			s.open.expectsAs = name
		}
	}
	return err
}

// possibleOriginals returns the scenario in CopyOf. If the user has replaced its name throughout the file, it returns
// those with the same claim.
func (s Scenario) possibleOriginals() ([]Scenario, error) {
	original, err := Find(s.CopyOf)
	switch {
	case err == nil:
		return []Scenario{original}, nil
	case s.CopyOf != s.Name:
		return nil, err
	}
	hasOtherClaim := func(other Scenario) bool { return other.Claim != s.Claim }
	return slices.DeleteFunc(slices.Concat(Catalog(), ApplicationCatalog()), hasOtherClaim), nil
}

// expectsOfInstances returns the expected properties that the clients of a store cannot show, in order.
func (s Scenario) expectsOfInstances() []verdict.Property {
	shown := []verdict.Property{
		verdict.Stored, verdict.KeysLinearizable, verdict.Fresh, verdict.Watched, verdict.Leased, verdict.Alike,
		verdict.Running, verdict.Unblocked, verdict.Asserted, verdict.Exercised, verdict.OneLeader,
	}
	isShown := func(property verdict.Property) bool { return slices.Contains(shown, property) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Expect)), isShown)
}
