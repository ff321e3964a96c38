package live

import (
	"runtime"
	"slices"

	"muster/model/host"
	"muster/model/run"
	"muster/scenarios"
)

// versionBuild is the key in run.json's versions for a prefix of the hash of muster's executable.
const versionBuild = "build"

// ownBuild identifies muster's executable. It returns "" if that cannot be read.
func ownBuild() string {
	hash, err := host.BuildHash()
	if err != nil {
		return ""
	}
	return hash[:12]
}

// versions returns the versions that a live run depends on, apart from its programs.
func versions() map[string]string {
	found := map[string]string{"go": runtime.Version()}
	if build := ownBuild(); build != "" {
		found[versionBuild] = build
	}
	return found
}

// Made reports whether a live run was made by this build of muster, with these programs.
func (p Programs) Made(r run.Run) bool {
	programs, err := p.identify()
	return err == nil && r.Stage == scenarios.StageLive && OfThisBuild(r) && slices.Equal(r.Guests, programs)
}

// OfThisBuild reports whether a run, on any stage, was made by this build of muster.
func OfThisBuild(r run.Run) bool { return ownBuild() != "" && r.Versions[versionBuild] == ownBuild() }
