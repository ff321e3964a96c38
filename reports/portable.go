package reports

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// portable makes the paths in a command relative to the working directory, if they are below it or in its git work
// tree. A run records absolute paths, but the reader of a report from CI has another checkout.
func portable(command string) string {
	here, err := os.Getwd()
	if err != nil {
		return command
	}
	belowHere := relativeTo(command, here, "./")
	inTree := belowHere
	up := ""
	for folder := here; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if up != "" {
			inTree = relativeTo(inTree, folder, up)
		}
		if _, err := os.Stat(filepath.Join(folder, ".git")); err == nil {
			return inTree
		}
		up += "../"
	}
	return belowHere
}

// relativeTo replaces a folder at the beginning of each path in a command line. relative ends in a slash.
func relativeTo(command, folder, relative string) string {
	quoted := regexp.QuoteMeta(strings.ReplaceAll(folder, "'", `'\''`)) // as run.CommandLine writes it
	path := regexp.MustCompile(`(^|[\s'@=])` + quoted + "(?:/|([\\s'`]|$))")
	return path.ReplaceAllString(command, "${1}"+relative+"${2}")
}
