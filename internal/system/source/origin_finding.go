package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"muster/findings"
	"muster/internal/base/checkout"
	"muster/internal/system"
	"muster/scenarios"
)

// hunt is the origin of --hunt and of a known bug. It brings its own server, clients and scenario.
type hunt struct{}

// OfFinding returns the system that is one build of a finding's server.
func OfFinding(finding findings.Finding, build findings.Build) Spec {
	s := Spec{Finding: finding.Name}
	switch build {
	case finding.Has:
	case finding.Mended:
		s.Fixed = true
	default:
		s.Release = build.Version
	}
	return s
}

func (hunt) resolve(s Spec) (Spec, error) {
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
		build = finding.Mended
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
		build = finding.Mended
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

func (hunt) describe(s Spec) system.Description {
	finding, build, known := s.Bug()
	if !known { // another build of muster has sent it
		return system.Description{Server: system.Server{Name: s.Finding}}
	}
	d := system.OwnNode() // the finding's scenario has its own expectations and bounds
	d.Server.Source = build.Kind.Release(build.Version).String()
	d.Clients.Scenario = &finding.Scenario
	d.Clients.Case = finding.Undrawn
	d.Properties = nil
	d.Can.ShowKnownBehaviour = false
	d.Can.TakeNodeFlags = false
	return d
}

func (hunt) findBase(_ context.Context, b *Base) error { return b.Spec.Check(Against) }
