// Package nacosrelease says which releases of Nacos have the behaviours and the defects that muster's node can imitate.
package nacosrelease

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/mod/semver"

	"muster/model/words"
)

// Release is one of the releases whose source was compared with [Switches], such as "2.2.3". The empty one stands for
// the imitation that names no release: the behaviours of Nacos 2.5.1, and no defect.
type Release string

// series lists the known releases: each minor version, with its last patch.
var series = []struct {
	minor     string
	lastPatch int
}{
	{"1.4", 8},
	{"2.0", 4}, {"2.1", 2}, {"2.2", 4}, {"2.3", 2}, {"2.4", 3}, {"2.5", 5},
	{"3.0", 3}, {"3.1", 2}, {"3.2", 4}, {"3.3", 2},
}

// measured is the release whose behaviours the node imitates if no release is named.
const measured Release = "2.5.1"

// All returns the known releases, the oldest first.
func All() (all []Release) {
	for _, s := range series {
		for patch := range s.lastPatch + 1 {
			all = append(all, Release(s.minor+"."+strconv.Itoa(patch)))
		}
	}
	return all
}

// written matches a release as users and images write it. A fourth number or a suffix changes no behaviour.
var written = regexp.MustCompile(`^v?(\d{1,3}(?:\.\d{1,3}){0,2})(?:\.\d{1,3})?(?:[-_][\w.-]+)?$`)

// Nearest returns the known release that is closest to a text such as "2.2.3", "v2.2.3-slim" or "2.2", and whether the
// text names that release. A partial version names its last release. For an unknown one, the result is the last release
// before it, or else the oldest. It is empty if the text is no version.
func Nearest(text string) (nearest Release, isKnown bool) {
	found := written.FindStringSubmatch(text)
	if found == nil || !semver.IsValid("v"+found[1]) {
		return "", false
	}
	version := found[1]
	all := All()
	nearest = all[0]
	for _, r := range all {
		isNamed := strings.HasPrefix(string(r)+".", version+".")
		if isNamed || r.isBefore(Release(version)) {
			nearest = r
			isKnown = isNamed
		}
	}
	return nearest, isKnown
}

// Parse returns the release that a text names, as for [Nearest]. The error for any other text says what is known.
func Parse(text string) (Release, error) {
	switch nearest, isKnown := Nearest(text); {
	case isKnown:
		return nearest, nil
	case nearest == "":
		return "", fmt.Errorf("%q is not a release of Nacos, such as 2.2.3", text)
	default:
		var ranges []string
		for _, s := range series {
			ranges = append(ranges, fmt.Sprintf("%s.0 to %[1]s.%d", s.minor, s.lastPatch))
		}
		return "", fmt.Errorf("muster knows nothing about Nacos %s; the nearest that it knows is %s, among %s",
			text, nearest, words.ListOf(ranges))
	}
}

func (r Release) isBefore(other Release) bool {
	return semver.Compare("v"+string(r), "v"+string(other)) < 0
}

func (r Release) isInSeriesOf(other Release) bool {
	return semver.MajorMinor("v"+string(r)) == semver.MajorMinor("v"+string(other))
}

// IsFirstGeneration reports whether it is a release of Nacos 1, which has another data model and no gRPC.
func (r Release) IsFirstGeneration() bool { return strings.HasPrefix(string(r), "1.") }

// Name returns "Nacos 2.2.3". For the empty release, it names the series that the nodes' profile imitates.
func (r Release) Name(profile string) string {
	switch {
	case r != "":
		return "Nacos " + string(r)
	case profile == "nacos1":
		return "Nacos 1.4"
	}
	return "Nacos 2.5"
}

// Flag returns the flag that makes muster's node imitate the release.
func (r Release) Flag() string { return strings.TrimSuffix("--as-nacos="+string(r), "=") }

// Defects returns the server's defects that the release has, and that Nacos 2.5.1 has not.
func (r Release) Defects() (names []string) {
	for _, s := range Switches() {
		if s.IsDefect() && !s.OfClient && r != "" && s.includes(r) {
			names = append(names, s.Name)
		}
	}
	return names
}

// Lacks reports whether a behaviour is known to be absent from the release.
func (r Release) Lacks(behaviour string) bool {
	s, found := Find(behaviour)
	return found && r != "" && !s.includes(r)
}
