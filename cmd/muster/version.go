package main

import "runtime/debug"

// version returns what muster was built from, and the Go version that built it: guests depend on both.
func version() string {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown version"
	}
	return versionOf(build)
}

// versionOf returns the module version, or the commit if there is none. A replace directive takes precedence.
func versionOf(build *debug.BuildInfo) string {
	module := build.Main
	if module.Replace != nil {
		module = *module.Replace
	}
	text := module.Version
	if text == "" || text == "(devel)" {
		text = "unreleased"
		for _, s := range build.Settings {
			switch {
			case s.Key == "vcs.revision":
				text = s.Value
			case s.Key == "vcs.modified" && s.Value == "true":
				text += " with local changes"
			}
		}
	}
	return text + ", " + build.GoVersion
}
