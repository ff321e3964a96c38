package knownfile

import (
	"embed"
	"strings"

	"muster/model/document"
	"muster/model/run"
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
