package source

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"muster/internal/runner/findings"
	"muster/internal/runner/system"
	"muster/registries/checkout"
	"muster/registries/known"
	"muster/scenarios"
)

// OfFinding returns the system that is one build of a finding's server.
func OfFinding(finding findings.Finding, build findings.Build) Spec {
	s := Spec{Finding: finding.Name}
	switch build {
	case finding.Has:
	case finding.Fixed:
		s.Fixed = true
	default:
		s.Release = build.Version
	}
	return s
}

// ForSearch returns the spec of a search. There, the hunt of a built-in registry only selects the cases of a store from
// the search of that registry. A version that is too old for the registry's clients keeps its hunt.
func (s Spec) ForSearch() Spec {
	// Check then refuses the combination, and names the flag that the user gave.
	needsOwnNode := s.AsNacos || len(s.Defects) > 0 || s.Profile != ""
	namesOther := s.Registry != "" || s.System != "" || s.Node != "" || s.Applications.Any() || needsOwnNode
	if _, _, err := known.Find(s.Finding); err != nil || namesOther {
		return s
	}
	s.Registry = s.Finding
	s.Finding = ""
	s.OnlyStore = true
	return s
}

// resolveFinding finds the server of --hunt or of a known bug.
func (s Spec) resolveFinding() (Spec, error) {
	name, version, _ := strings.Cut(s.Finding, "@")
	if version != "" && (s.Release != "" || s.Fixed) {
		return s, fmt.Errorf("%s already names a version; leave out --release and --fixed", s.Finding)
	}
	finding, err := findings.Find(name)
	if err != nil {
		return s, err
	}
	build := finding.Has
	switch version = cmp.Or(version, s.Release); {
	case s.Fixed && version != "":
		return s, errors.New("--fixed and --release both select a build; use only one")
	case s.Fixed && !finding.HasFix():
		return s, fmt.Errorf("--fixed: no fix is known for %s; use --release to try a version", finding.Name)
	case s.Fixed:
		build = finding.Fixed
	case checkout.Meant(version) && !isVersion(version):
		if build, err = inCheckout(finding, version); err != nil {
			return s, err
		}
	case strings.Contains(version, ".") && !strings.HasPrefix(version, "v"):
		build = finding.Release("v" + version)
	case version != "":
		build = finding.Release(version)
	}
	if s.Preempting != scenarios.PreemptSome && !finding.IsHunt() {
		return s, fmt.Errorf("--preempt applies to hunts, but %s has a fixed scenario", finding.Name)
	}
	resolved := OfFinding(finding, build)
	resolved.Preempting = s.Preempting
	resolved.Known = s.Known
	resolved.knownRead = s.knownRead
	return resolved, nil
}

// Bug returns the finding of a resolved spec and the build of its server. ok is false for other systems.
func (s Spec) Bug() (finding findings.Finding, build findings.Build, ok bool) {
	if s.Finding == "" {
		return finding, build, false
	}
	finding, err := findings.Find(s.Finding)
	switch {
	case s.Fixed:
		build = finding.Fixed
	case s.Release != "":
		build = finding.Release(s.Release)
	default:
		build = finding.Has
	}
	return finding.Preempting(s.Preempting), build, err == nil
}

// inCheckout returns the build of a finding's server from a user's folder.
func inCheckout(finding findings.Finding, folder string) (findings.Build, error) {
	server := finding.Has.Kind.Release(finding.Has.Version)
	if server.Main != "" {
		return findings.Build{}, fmt.Errorf("%s tests a library, so it takes a version and no folder; got %s",
			finding.Name, folder)
	}
	found, err := checkout.Find(server.Module, folder)
	return finding.Release(found), err
}

func (s Spec) describeFinding() (system.Description, error) {
	finding, build, known := s.Bug()
	if !known { // another build of muster has sent it
		return system.Description{}, fmt.Errorf("unknown bug or hunt %s", s.Finding)
	}
	d := system.Hunt()
	d.Server.Source = build.Kind.Release(build.Version).String()
	d.Clients.Scenario = &finding.Scenario
	d.Clients.Case = finding.Undrawn
	return d, nil
}
