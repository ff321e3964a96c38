package nacos

import (
	"archive/zip"
	"path/filepath"
	"regexp"

	"golang.org/x/mod/semver"

	"muster/registries"
	"muster/registries/internal/manual"
)

// The versions that the profiles of muster's node imitate.
const imitated1, imitated2 = "v1.4.8", "v2.5.0"

// versions is a range of releases, from first to just before end, with the reason to show for it. An empty limit is
// open.
type versions struct{ first, end, why string }

func (v versions) includes(version string) bool {
	beforeEnd := v.end == "" || semver.Compare(version, v.end) < 0
	return semver.Compare(version, v.first) >= 0 && beforeEnd
}

// unread holds the releases that ignore a setting.
var unread = map[string]versions{
	cleanServices: {"v2.2.0", "", "Nacos ignores it since 2.2.0, and always removes empty services"},
	clientExpiry:  {"", "v2.0.3", "Nacos has it only since 2.0.3"},
	warmup:        {"v2.2.0", "v2.4.2", "Nacos 2.2.0 to 2.4.1 ignore it"},
}

// Some releases have a fourth number or a suffix, which change no setting.
var (
	numbered      = regexp.MustCompile(`^\d+\.\d+\.\d+`)
	namingLibrary = regexp.MustCompile(`^BOOT-INF/lib/nacos-naming-(\d+\.\d+\.\d+).*\.jar$`)
)

// versionOf returns the version of Nacos that runs or is imitated, such as "v2.5.0". It returns "" for a release's
// folder that does not show it.
func versionOf(tuning registries.Tuning) string {
	switch {
	case filepath.IsAbs(tuning.Version):
		return releaseVersion(tuning.Version)
	case numbered.MatchString(tuning.Version):
		return "v" + numbered.FindString(tuning.Version)
	case isNacos1(tuning):
		return imitated1
	}
	return imitated2
}

// releaseVersion reads the version from the name of a library in a release's server. It returns "" if it cannot.
func releaseVersion(folder string) string {
	server, err := zip.OpenReader(filepath.Join(folder, serverArchive))
	if err != nil {
		return ""
	}
	defer server.Close()
	for _, file := range server.File {
		if found := namingLibrary.FindStringSubmatch(file.Name); found != nil {
			return "v" + found[1]
		}
	}
	return ""
}

// isNacos1 reports whether a node's arguments choose the profile nacos1.
func isNacos1(tuning registries.Tuning) (chosen bool) {
	for i := range tuning.Arguments {
		if name, value, _ := manual.Flag(tuning.Arguments[i:]); name == "profile" {
			chosen = value == "nacos1"
		}
	}
	return chosen
}
