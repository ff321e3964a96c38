package fit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/system"
	"muster/model"
	"muster/model/nacosrelease"
	"muster/model/run"
	"muster/scenarios"
)

// FieldNacosRelease names a scenario's own release in messages and in --vary.
const FieldNacosRelease = "cluster.nacos_release"

// ForRelease returns the system with the release of Nacos that it imitates in a scenario, and with the profile of that
// release. The first of these decides: --vary, --as-nacos, the scenario, and the image in the settings file. The zero
// scenario stands for all that name no release and no file. It returns an error if the scenario or the other flags rule
// out a release that the user has named. That of an image is then left out, and [Configure] says so.
func ForRelease(d system.Description, s scenarios.Scenario) (system.Description, error) {
	if !imitates(d, s) {
		return d, nil
	}
	release, origin := d.Server.NacosRelease, "--as-nacos"
	if own := s.Cluster.NacosRelease; own != "" && (release == "" || s.Varied.Sets(FieldNacosRelease)) {
		var err error
		if release, err = nacosrelease.Parse(own); err != nil {
			return d, fmt.Errorf("%s: %s: %w", cmp.Or(s.File, s.Name), FieldNacosRelease, err)
		}
		origin = FieldNacosRelease
	}
	if path := cmp.Or(d.Server.Settings.File, s.Cluster.SettingsFile); release == "" && path != "" {
		file, _ := d.Server.Settings.Read(path) // Configure reports the error
		if tagged, _ := nacosrelease.Nearest(file.Release); conflictOf(d, s, tagged) == "" {
			release = tagged
		}
	}
	if release == "" {
		return d, nil
	}
	if conflict := conflictOf(d, s, release); conflict != "" {
		return d, fmt.Errorf("%s selects Nacos %s, which %s", origin, release, conflict)
	}
	d.Server.NacosRelease = release
	if profile := profileOf(release); slices.Index(s.Profiles, profile) != 0 {
		d.Server.Profile = profile
	}
	return d, nil
}

// conflictOf says why a scenario or the flags rule out a release, as the predicate of a sentence, or returns "".
func conflictOf(d system.Description, s scenarios.Scenario, release nacosrelease.Release) string {
	switch profile := profileOf(release); {
	case d.Server.Profile != "" && d.Server.Profile != profile:
		return fmt.Sprintf("needs the profile %s; leave out --profile", profile)
	case profile == scenarios.Nacos1 && cmp.Or(d.Clients.Protocol, s.Load.Protocol) == model.GRPC:
		return "has no gRPC; use the protocol http, or name another release, as in --as-nacos=2.5"
	case len(s.Profiles) > 0 && !slices.Contains(s.Profiles, profile):
		return fmt.Sprintf("needs the profile %s, but %s does not support that", profile, s.Name)
	}
	return ""
}

// profileOf returns the profile with which muster's node imitates a release.
func profileOf(release nacosrelease.Release) scenarios.Profile {
	if release.IsFirstGeneration() {
		return scenarios.Nacos1
	}
	return scenarios.Nacos2
}

// Imitation returns all that decides the runs of a fitted scenario. It is the same for two releases of Nacos between
// which muster imitates no difference.
func Imitation(s scenarios.Scenario) string {
	switches := s.Cluster.Imitated()
	s.Cluster.NacosRelease = ""
	return s.Text() + strings.Join(switches, ",")
}

// replacedRelease says so if --as-nacos replaces the release that a scenario names.
func replacedRelease(d system.Description, s scenarios.Scenario) []run.Omission {
	own, _ := nacosrelease.Nearest(s.Cluster.NacosRelease)
	if own == "" || d.Server.NacosRelease == "" || own == d.Server.NacosRelease {
		return nil
	}
	return []run.Omission{{Kind: run.NotApplied, What: FieldNacosRelease, Why: "--as-nacos names another release"}}
}

// releaseSummary says what became of the release that a settings file runs, in a fitted scenario.
func releaseSummary(d system.Description, s scenarios.Scenario, file system.SettingsFile) []run.Omission {
	var lines []run.Omission
	switch {
	case file.Release == "" && file.ReleaseDoubt == "":
		return nil
	case s.Cluster.AsNacos:
		lines = append(lines, imitatedRelease(d, s, file))
	case d.Server.Version == "":
		return nil
	case !isRelease(d.Server.Version, file.Release):
		lines = append(lines, run.Omission{Kind: run.NotApplied, What: d.Server.Name + " " + file.Release +
			" of the file", Why: "muster runs " + d.Server.ID + file.Remedy})
	}
	switch {
	case file.Release == "":
		what := "the release of " + cmp.Or(file.Image, "the file's servers")
		return []run.Omission{{Kind: run.NotChecked, What: what, Why: file.ReleaseDoubt + "; " + lines[0].Why}}
	case file.ReleaseDoubt != "":
		what := "the release " + file.Release
		return append(lines, run.Omission{Kind: run.NotChecked, What: what, Why: file.ReleaseDoubt})
	}
	return lines
}

// isRelease reports whether a whole or partial release, such as "2.12", includes a version.
func isRelease(version, release string) bool { return strings.HasPrefix(version+".", release+".") }

// imitatedRelease compares the release of a file with the one that a scenario imitates.
func imitatedRelease(d system.Description, s scenarios.Scenario, file system.SettingsFile) run.Omission {
	imitated := nacosrelease.Release(s.Cluster.NacosRelease)
	o := run.Omission{Kind: run.NotApplied, What: "Nacos " + file.Release + " of the file"}
	o.Why = "muster imitates " + imitated.Name(string(s.Profiles[0]))
	switch nearest, isKnown := nacosrelease.Nearest(file.Release); {
	case nearest == "" && imitated == "":
		o.Why += ", unless --as-nacos=RELEASE names another"
	case nearest == "":
	case !isKnown && nearest == imitated:
		o.Why = "muster knows nothing about this release, and imitates the nearest that it knows, " + string(nearest)
	case !isKnown:
		o.Why = "muster knows nothing about this release, and imitates " + imitated.Name(string(s.Profiles[0]))
	case nearest == imitated || isRelease(string(imitated), file.Release):
		o.Kind = run.Imitated
		o.What = "Nacos " + string(imitated)
		runs := "the file runs "
		if file.ReleaseDoubt != "" {
			runs = "the file is assumed to run "
		}
		o.Why = runs + cmp.Or(file.Image, file.Release)
	case imitated == "":
		o.Why += ", because the file's release " + conflictOf(d, s, nearest)
	default:
		o.Why += ", as you asked"
	}
	return o
}
