package scenarios

import "maps"

// IsBuiltIn reports whether a scenario is from the catalog, or is an unchanged copy of one. muster may then adapt all
// of it to the system under test. What any other file sets applies as written.
func (s Scenario) IsBuiltIn() bool { return s.File == "" || s.CopyOf != "" }

// ExpectsAsBuiltIn reports whether the expectations are those of the catalog, and so apply only if the system under
// test promises them. That is also true of an edited copy whose expectations are unchanged.
func (s Scenario) ExpectsAsBuiltIn() bool { return s.IsBuiltIn() || s.open.copiedExpect }

// compareWithOriginal finds out how much of the built-in scenario in CopyOf a file has kept. It returns an error if
// there is no such scenario.
func (s *Scenario) compareWithOriginal() error {
	original, err := Find(s.CopyOf)
	if err != nil {
		s.CopyOf = ""
		return err
	}
	original.Name = s.Name
	original.Claim = s.Claim
	original.Source = s.Source
	original.Seed = s.Seed
	original.File = s.File
	original.CopyOf = s.CopyOf
	if original.Text() == s.Text() {
		*s = original
		return nil
	}
	s.CopyOf = ""
	s.open.copiedExpect = maps.Equal(s.Expect, original.Expect)
	return nil
}
