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

// versionOf returns the version of the module or, in a checkout that has none, the commit. What another module says of
// where muster is to be had (replace) is what counts.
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
				text += ", changed since"
			}
		}
	}
	return text + ", " + build.GoVersion
}
