package source

import (
	"strings"

	"golang.org/x/mod/semver"

	"muster/registries/checkout"
)

// Checkout returns the folder from which a resolved spec builds a built-in registry or the server of a finding, or "".
func (s Spec) Checkout() string {
	version := s.Release
	if driver, number, err := s.builtIn(); err == nil && driver.Facts().Guest != nil {
		version = number
	}
	if !checkout.Is(version) {
		return ""
	}
	return version
}

// isVersion reports whether a text is a whole or abbreviated version, with or without its v.
func isVersion(text string) bool { return semver.IsValid("v" + strings.TrimPrefix(text, "v")) }
