package main

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVersionIsThatOfTheSources(t *testing.T) {
	const goVersion = "go1.27.0"
	revision := []debug.BuildSetting{{Key: "vcs.revision", Value: "62a3779"}, {Key: "vcs.modified", Value: "true"}}
	for want, build := range map[string]debug.BuildInfo{
		"v1.2.3, go1.27.0":                     {Main: debug.Module{Version: "v1.2.3"}},
		"unreleased, go1.27.0":                 {Main: debug.Module{Version: "(devel)"}},
		"62a3779 with local changes, go1.27.0": {Main: debug.Module{Version: "(devel)"}, Settings: revision},
		"v0.0.0-2026, go1.27.0": {Main: debug.Module{
			Version: "v0.0.0-0001", Replace: &debug.Module{Path: "github.com/example/muster", Version: "v0.0.0-2026"},
		}},
	} {
		build.GoVersion = goVersion
		require.Equal(t, want, versionOf(&build))
	}
}
