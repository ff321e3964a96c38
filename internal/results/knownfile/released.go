package knownfile

import (
	"embed"
	"fmt"
	"path/filepath"
	"strings"

	"muster/model/document"
	"muster/model/run"
	"muster/registries/known"
)

// released holds a file NAME@VERSION.yaml for the bugs that searches have met in one release of a registry, and
// NAME.yaml for those that many releases have. Each entry needs a sign of its bug. A bug without one
// has a registries.Trigger instead.
//
//go:embed released
var released embed.FS

// ForRelease returns all known failures that apply to a release, given as NAME@VERSION.
func ForRelease(release string) []run.KnownFailure {
	name, _, hasVersion := strings.Cut(release, "@")
	if !hasVersion {
		return nil
	}
	own, _ := OfRelease(release) // a test reads all these files
	shared, _ := OfRelease(name)
	return append(own, shared...)
}

// namesRelease reports whether a text begins with the name of a registry and an @.
func namesRelease(text string) bool {
	name, _, hasVersion := strings.Cut(text, "@")
	_, _, err := known.Find(name)
	return hasVersion && err == nil
}

// readRelease is ForRelease for a user's text, whose version is as for --registry. It fails if there are no failures.
func readRelease(text string) ([]run.KnownFailure, error) {
	registry, version, err := known.Find(text)
	if err != nil || filepath.IsAbs(version) { // a checkout is no release
		name, _, _ := strings.Cut(text, "@")
		registry, version, _ = known.Find(name) // namesRelease has checked it
		return nil, fmt.Errorf("%s is neither a file nor a release that muster can run, such as %s@%s",
			text, registry.Facts().Name, version)
	}
	failures := ForRelease(registry.Facts().Name + "@" + version)
	if len(failures) == 0 {
		return nil, fmt.Errorf("muster knows no failures of %s, and there is no such file", text)
	}
	return failures, nil
}

// OfRelease returns the known failures of a registry, given as NAME or NAME@VERSION. Most have none.
func OfRelease(registry string) ([]run.KnownFailure, error) {
	name := "released/" + registry + ".yaml"
	text, err := released.ReadFile(name)
	if err != nil {
		return nil, nil
	}
	d, err := document.Parse(name, text)
	if err != nil {
		return nil, err
	}
	return decode(d)
}
