package gocommand

import (
	"os"
	"runtime/debug"
	"slices"
	"strings"
)

// The go command compiles every package again for other flags. This file keeps builds on the flags that are cached.

// OwnSettings returns the flags and the environment variables with which this program was compiled and linked. A build
// of muster's sources with them finds the shared packages in the build cache. The user's own settings take precedence.
func OwnSettings() (flags, variables []string) {
	built, known := debug.ReadBuildInfo()
	chosen := slices.ContainsFunc([]string{"-gcflags", "-ldflags", "-race"}, func(flag string) bool {
		return strings.Contains(os.Getenv("GOFLAGS"), flag)
	})
	if !known || chosen {
		return nil, nil
	}
	for _, s := range built.Settings {
		switch s.Key {
		case "-gcflags", "-ldflags":
			flags = append(flags, s.Key+"="+s.Value)
		case "CGO_ENABLED":
			if s.Value == "0" && os.Getenv(s.Key) == "" { // 1 would fail where there is no C compiler
				variables = append(variables, s.Key+"=0")
			}
		}
	}
	return flags, variables
}

// CacheFlags is like NoFlags, but keeps those of the user's flags that select entries of the build cache.
func CacheFlags() string {
	flags := NoFlags
	for flag := range strings.FieldsSeq(os.Getenv("GOFLAGS")) {
		if flag == "-trimpath" || strings.HasPrefix(flag, "-gcflags=") {
			flags += " " + flag
		}
	}
	return flags
}
