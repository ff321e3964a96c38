package fit

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
)

// Member is a fitted member of a family.
type Member struct {
	scenarios.Trial
	// Omitted is what fitting has removed from it.
	Omitted []run.Omission
}

// Members returns the members of a family that a system can run, fitted to it.
func Members(d system.Description, f scenarios.Family) (members []Member, _ error) {
	var ignored []run.Omission
	if d.Clients.Protocol != "" {
		d.Clients.Protocol = ""
		ignored = []run.Omission{{Kind: run.NotApplied, What: "--protocol", Why: "a family has its own clients"}}
	}
	all := f.Members()
	definition := definitionOf(all)
	for _, trial := range all {
		if trial.Timed != nil {
			trial.Scenario = trial.Timed(timingOf(d, trial.Scenario))
		}
		var extras []run.Omission
		trial.Scenario, extras = withoutExtras(d, trial.Scenario)
		cannotRejoin := d.Design.RefusesEmptyMembers && run.AnyHas(trial.Scenario.Plan.Kinds(), run.ErasesData)
		if cannotRejoin || Skips(d, trial.Scenario) != "" {
			continue
		}
		var untimed []run.Omission
		trial.Scenario, untimed = withoutWallClockExpiry(d, trial.Scenario)
		trial.Scenario.Name = f.Name
		trial.Scenario.Source = f.Source
		trial.Scenario.Definition = definition
		fitted, omitted, err := Adapt(d, trial.Scenario)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		if trial.UsualSizes {
			harsh := describeHarshSettings(fitted)
			fitted = withUsualSizes(d, fitted)
			omitted = slices.DeleteFunc(omitted, func(o run.Omission) bool { return slices.Contains(harsh, o) })
			omitted = append(omitted, describeHarshSettings(fitted)...)
		}
		trial.Scenario = fitted
		members = append(members, Member{trial, slices.Concat(ignored, extras, untimed, omitted)})
	}
	return members, nil
}

// Branches returns the branches of a fitted member that a system can be expected to pass.
func Branches(
	d system.Description, f scenarios.Family, member scenarios.Scenario, sites []scenarios.Site,
) []scenarios.Trial {
	return slices.DeleteFunc(f.Branches(member, sites), func(branch scenarios.Trial) bool {
		return branch.OutlivesDiskError && d.Design.HaltsOnDiskErrors
	})
}

// definitionOf returns one definition for all members, because a comparison may get any of them for the family.
func definitionOf(members []scenarios.Trial) string {
	var all []byte
	for _, m := range members {
		all = append(all, m.Scenario.WithDefinition().Definition...)
	}
	return fmt.Sprintf("%.6x", sha256.Sum256(all))
}

// skipsFamily returns why a system cannot run a family, or "".
func skipsFamily(d system.Description, f scenarios.Family) (why string) {
	switch {
	case !d.Placement.IsSimulated():
		return "a family has many runs, and needs simulated machines"
	case d.Clients.Applications.Any():
		return "a family tests the registry, and not applications"
	}
	for _, member := range f.Members() {
		plain, _ := withoutExtras(d, member.Scenario)
		skipped := Skips(d, plain)
		if skipped == "" {
			return ""
		}
		why = cmp.Or(why, skipped)
	}
	return why
}
