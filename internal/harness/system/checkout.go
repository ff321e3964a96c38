package system

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"golang.org/x/mod/semver"

	"muster/findings"
	"muster/internal/base/checkout"
	"muster/internal/host/revision"
)

// Checkout returns the folder from which a resolved spec builds a built-in registry or the server of a hunt, or "".
func (s Spec) Checkout() string {
	version := s.Release
	if registry, own := s.Driver(); registry != nil && registry.Facts().Guest != nil {
		version = own
	}
	if !checkout.Is(version) {
		return ""
	}
	return version
}

// isVersion reports whether a text is a whole or abbreviated version, with or without its v.
func isVersion(text string) bool { return semver.IsValid("v" + strings.TrimPrefix(text, "v")) }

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

// findInCheckout selects the base of a registry's checkout: a git revision, or else a release or another checkout.
func (b *Base) findInCheckout(ctx context.Context, folder string) error {
	name, _, _ := strings.Cut(b.Spec.Registry, "@")
	_, err := revision.Find(ctx, folder, b.Argument)
	_, statErr := os.Stat(b.Argument)
	if err != nil && (statErr == nil || isVersion(b.Argument) || strings.HasPrefix(b.Argument, name+"@")) {
		return b.findVersion(ctx)
	}
	copied, err := b.findNode(ctx, folder, nil)
	b.Spec.Registry = name + "@" + copied
	return err
}

// Source says which sources a simulated third-party server was built from, such as "etcd@3.6.16". It is empty for
// muster's node.
func (s *System) Source() string {
	source := cmp.Or(s.Spec.System, s.Spec.Registry, s.Spec.Node)
	if s.Spec.file != nil && s.Spec.file.Node {
		source += " with the server " + s.Spec.file.Server
	}
	if _, build, hunts := s.Spec.Bug(); hunts {
		source = build.Kind.Release(build.Version).String()
	}
	if shims := cmp.Or(s.modules.server.Shims, s.modules.node.Shims); shims != "" {
		source += ", with your shims " + shims
	}
	return source
}
