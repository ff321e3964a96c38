package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"muster/internal/runner/revision"
	"muster/internal/runner/system"
	"muster/registries"
	"muster/registries/checkout"
	"muster/registries/known"
)

// resolveRegistry finds the version of --registry.
func (s Spec) resolveRegistry() (Spec, error) {
	registry, version, err := known.Find(s.Registry)
	if err != nil {
		return s, fmt.Errorf("--registry: %w", err)
	}
	facts := registry.Facts()
	switch {
	case !s.Live && facts.Guest == nil:
		return s,
			fmt.Errorf("%s cannot run on simulated machines; use muster live --registry %[1]s, or choose one of %s",
				s.Registry, strings.Join(SimulatedRegistries(), ", "))
	case facts.Own && s.Protocol != "" && !s.Live:
		return s, fmt.Errorf("--protocol selects one of Nacos's protocols, but %s has its own", facts.Name)
	case len(s.Target) == 0:
		s.Registry = facts.Name + "@" + version
	case facts.Own:
		s.Registry = facts.Name // its version is unknown
	default:
		s.Registry = "" // it speaks Nacos's API, like any other target
		s.compatible = registry
	}
	return s.resolveNextVersion()
}

// Registries returns the names of all third-party registries.
func Registries() (names []string) {
	for _, registry := range known.All() {
		names = append(names, registry.Facts().Name)
	}
	return names
}

// SimulatedRegistries returns the names of the registries that run on simulated machines.
func SimulatedRegistries() (names []string) {
	for _, registry := range known.All() {
		if facts := registry.Facts(); facts.Guest != nil {
			names = append(names, facts.Name)
		}
	}
	return names
}

// builtIn returns the driver and the version of a complete spec's built-in registry. It fails for any other system.
func (s Spec) builtIn() (driver registries.Registry, version string, err error) {
	if s.file != nil {
		return nil, "", errors.ErrUnsupported
	}
	name, folder, _ := strings.Cut(s.Registry, "@")
	if checkout.Is(folder) { // a sweep's worker lacks the folder
		driver, _, err = known.Find(name)
		return driver, folder, err
	}
	return known.Find(s.Registry)
}

func (s Spec) describeRegistry() (system.Description, error) {
	driver, version, err := s.builtIn()
	if err != nil { // another build of muster has sent it
		return system.Description{}, err
	}
	if !strings.Contains(s.Registry, "@") { // that of a target is unknown
		version = ""
	}
	d := system.Registry(driver, version)
	d.Server.ID = s.Registry
	return s.withNextRegistry(d)
}

// findRegistry selects another version of the registry. For a checkout, a git revision wins over a release or a folder.
func (b *Base) findRegistry(ctx context.Context) error {
	if folder := b.Spec.Checkout(); folder != "" {
		name, _, _ := strings.Cut(b.Spec.Registry, "@")
		_, err := revision.Find(ctx, folder, b.Argument)
		_, statErr := os.Stat(b.Argument)
		mayBeVersion := statErr == nil || isVersion(b.Argument) || b.Spec.namesVersion(b.Argument)
		if err == nil || !mayBeVersion {
			copied, err := b.findNode(ctx, folder, nil)
			b.Spec.Registry = name + "@" + copied
			return err
		}
	}
	other, err := b.Spec.registryVersion(b.Argument)
	b.useVersion(other.Spec)
	b.Name = other.Registry
	return err
}

// registryVersion returns another version of a built-in registry. text is a version or a folder.
func (s Spec) registryVersion(text string) (Resolved, error) {
	other := s.withoutServer()
	name, _, _ := strings.Cut(s.Registry, "@")
	number, numeric := versionNumber(name, text)
	switch _, statErr := os.Stat(text); {
	case strings.HasPrefix(text, name+"@"):
		other.Registry = text
	case statErr == nil || filepath.IsAbs(text) || strings.HasPrefix(text, "."):
		other.Registry = name + "@" + text
	case numeric:
		other.Registry = name + "@" + number
	default:
		return Resolved{}, fmt.Errorf("must be a version of %s, got %q; to compare revisions, name a checkout as "+
			"%[1]s@FOLDER; muster registries compares different registries", name, text)
	}
	return other.Resolve()
}

// resolveNextVersion finds the Next of a built-in registry.
func (s Spec) resolveNextVersion() (Spec, error) {
	if s.next != nil {
		return s, nil
	}
	s, err := s.resolveNext(s.registryVersion)
	if s.next != nil {
		s.Next = s.next.Registry
	}
	return s, err
}
