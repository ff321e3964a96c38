package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/internal/runner/findings"
	"muster/internal/runner/system"
	"muster/registries/checkout"
	"muster/scenarios"
)

// Select sets Registry or Finding, whichever the value of --registry names.
func (s *Spec) Select(text string) {
	name, _, _ := strings.Cut(text, "@")
	_, err := findings.Find(name)
	isFinding := err == nil || strings.Contains(name, "#")
	s.Registry = ""
	s.Finding = ""
	if isFinding && !slices.Contains(Registries(), name) {
		s.Finding = text
	} else {
		s.Registry = text
	}
}

// resolveFinding finds the server of a known bug or a store.
func (s Spec) resolveFinding() (Spec, error) {
	name, release, _ := strings.Cut(s.Finding, "@")
	release = cmp.Or(release, s.Release)
	finding, err := findings.Find(name)
	switch {
	case err != nil:
	case s.Preempting == scenarios.PreemptAll && finding.IsBug():
		err = fmt.Errorf("%s has its own faults, so it cannot be combined with --preempt", finding.Name)
	case release == findings.FixedRelease:
		if !finding.HasFix() {
			err = fmt.Errorf("no fix is known for %s; try another release with %[1]s@VERSION", finding.Name)
		}
	case checkout.Meant(release) && !isVersion(release):
		release, err = inCheckout(finding, release)
	case strings.Contains(release, ".") && !strings.HasPrefix(release, "v"):
		release = "v" + release
	}
	if err != nil {
		return s, fmt.Errorf("--registry: %w", err)
	}
	s.Finding = finding.Name
	s.Release = finding.ReleaseOf(finding.Release(release))
	return s, nil
}

// Bug returns the finding of a resolved spec and the build of its server. ok is false for other systems.
func (s Spec) Bug() (finding findings.Finding, build findings.Build, ok bool) {
	if s.Finding == "" {
		return finding, build, false
	}
	finding, err := findings.Find(s.Finding)
	return finding.Preempting(s.Preempting), finding.Release(s.Release), err == nil
}

// inCheckout returns the module of a finding's server in a user's folder.
func inCheckout(finding findings.Finding, folder string) (string, error) {
	server := finding.Has.Kind.Release(finding.Has.Version)
	if server.Main != "" {
		return "", fmt.Errorf("%s tests a library, so it takes a version and no folder; got %s",
			finding.Name, folder)
	}
	return checkout.Find(server.Module, folder)
}

func (s Spec) describeFinding() (system.Description, error) {
	finding, build, known := s.Bug()
	if !known { // another build of muster has sent it
		return system.Description{}, fmt.Errorf("unknown bug or store %s", s.Finding)
	}
	d := system.Finding()
	d.Server.Source = build.Kind.Release(build.Version).String()
	d.Clients.Scenario = &finding.Scenario
	d.Clients.Case = finding.Undrawn
	if finding.IsBug() {
		d.Clients.ShowsBug = finding.Shows
	}
	return d, nil
}
