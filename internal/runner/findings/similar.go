package findings

import (
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/registries/checkout"
	"muster/scenarios"
)

// Similar returns the other known bugs of the server that have a verdict's symptom. Their cause may differ. It leaves
// out the bugs that are fixed in the build and those that this scenario cannot provoke.
func (f Finding) Similar(build Build, s scenarios.Scenario, v verdict.Verdict) (names []string) {
	for _, known := range All() {
		provoked := known.needs == nil || known.needs(s)
		if known.Name != f.Name && known.Has.Kind == build.Kind && !known.mayBeFixed(build) && provoked &&
			known.Shows(v) {
			names = append(names, known.Name)
		}
	}
	return names
}

// mayBeFixed reports whether a build has the bug's fix, or may have it.
func (f Finding) mayBeFixed(build Build) bool {
	sameBranch := func(version string) bool { return semver.MajorMinor(version) == semver.MajorMinor(build.Version) }
	switch {
	case !f.HasFix():
		return false
	case f.Fixed.Version == f.Has.Version:
		setting := strings.TrimLeft(strings.TrimPrefix(f.Fixed.Settings, f.Has.Settings), ", ")
		return strings.Contains(build.Settings, setting)
	case checkout.Is(build.Version):
		return true
	case len(f.fixedIn) == 0: // any later release may be the first with the fix, and other branches may have got it
		return !sameBranch(f.Has.Version) || semver.Compare(build.Version, f.Has.Version) > 0
	}
	first := f.fixedIn[len(f.fixedIn)-1]
	if at := slices.IndexFunc(f.fixedIn, sameBranch); at >= 0 {
		first = f.fixedIn[at]
	}
	return semver.Compare(build.Version, first) >= 0
}

// withFault is a Finding.needs for a plan with one of some kinds of faults.
func withFault(kinds ...run.Kind) func(scenarios.Scenario) bool {
	return func(s scenarios.Scenario) bool {
		return slices.ContainsFunc(s.Plan.Kinds(), func(kind run.Kind) bool { return slices.Contains(kinds, kind) })
	}
}

func withCompaction(s scenarios.Scenario) bool { return s.Load.CompactInterval > 0 }
