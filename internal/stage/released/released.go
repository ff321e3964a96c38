// Package released says how the server of a third-party registry is built for simulated machines.
package released

import (
	"strings"

	"muster/internal/base/checkout"
	"muster/registries"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// Server returns the server of a registry with a Guest. version is a release, with or without a v, or a checkout.
func Server(facts registries.Facts, version string) release.Release {
	tag := checkout.Tag(strings.TrimPrefix(version, "v"))
	server := release.Release{Name: facts.Name, Module: facts.Guest.Module, Version: tag}
	if standIns := facts.Guest.StandIns; len(standIns) > 0 {
		server.Reduction = &guest.Reduction{StandIns: standIns}
	}
	return server
}
