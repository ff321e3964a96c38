package main

import (
	"os"
	"slices"
	"strings"
)

// withStandardSpelling rewrites the other usual ways to ask for the version or for help as --version and --help. It
// looks only at the first two arguments, since later ones may be values, or belong to the user's program.
func withStandardSpelling(arguments []string) []string {
	is := func(i int, spellings ...string) bool {
		return i < len(arguments) && slices.Contains(spellings, strings.ToLower(arguments[i]))
	}
	helpFlags := []string{"--help", "-help", "-h", "--h", "-?", "/?", "--usage"}
	asksForHelp := is(0, helpFlags...) || is(0, "help", "usage", "?")
	namesTopic := len(arguments) > 1 && !strings.HasPrefix(arguments[1], "-")
	switch {
	case is(0, "version", "--version", "-version", "-v", "--v"):
		return slices.Concat([]string{"--version"}, arguments[1:])
	case asksForHelp && len(arguments) == 1, asksForHelp && is(1, "version"):
		return []string{"--help"}
	case asksForHelp && namesTopic:
		return slices.Concat([]string{"help"}, arguments[1:])
	case is(0, "__complete", "__completenodesc"): // a shell asks how the words continue
	case is(1, helpFlags...):
		return slices.Concat(arguments[:1], []string{"--help"}, arguments[2:])
	case len(arguments) == 2 && is(1, "help"):
		if _, err := os.Stat(arguments[1]); err != nil { // otherwise it is the command's file or folder
			return []string{arguments[0], "--help"}
		}
	}
	return arguments
}
