package stage

import (
	"runtime"
	"runtime/debug"

	"muster/model/host"
	"muster/model/run"
)

// Keys of run.Run.Versions.
const (
	// VersionBuild is a prefix of the hash of muster's executable.
	VersionBuild = "build"
	// VersionMuster is the version of muster. Only builds with version control data know it.
	VersionMuster = "muster"
)

// Versions returns the versions that a run depends on, apart from its programs.
func Versions() map[string]string {
	found := map[string]string{"go": runtime.Version()}
	if hash, err := host.BuildHash(); err == nil {
		found[VersionBuild] = hash[:12]
	}
	if build, ok := debug.ReadBuildInfo(); ok && build.Main.Version != "" && build.Main.Version != "(devel)" {
		found[VersionMuster] = build.Main.Version
	}
	return found
}

// OfThisBuild reports whether a run was made by this build of muster.
func OfThisBuild(r run.Run) bool {
	own := Versions()[VersionBuild]
	return own != "" && r.Versions[VersionBuild] == own
}
