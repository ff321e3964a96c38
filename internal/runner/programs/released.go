package programs

import (
	"strings"

	"muster/registries"
	"muster/registries/checkout"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// This file says how the server of a third-party registry is built for simulated machines.

// ReleasedServer returns the server of a registry with a Guest. version is a release, with or without a v, or a
// checkout.
func ReleasedServer(facts registries.Facts, version string) release.Release {
	tag := checkout.Tag(strings.TrimPrefix(version, "v"))
	server := release.Release{Name: facts.Name, Module: facts.Guest.Module, Version: tag}
	if standIns := facts.Guest.StandIns; len(standIns) > 0 {
		server.Reduction = &guest.Reduction{StandIns: standIns}
	}
	return server
}
