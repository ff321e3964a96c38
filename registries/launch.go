package registries

import "regexp"

// Launch describes how deployments start a server. With it, muster finds the server in a compose file, a manifest, a
// chart's values or a unit, and tells which variables, flags and files reach it.
type Launch struct {
	// Names are the words by which images, services and charts name the server, in lower case.
	Names []string
	// Program matches the path of the server's program, start script or archive. Subcommand must follow it, if set.
	Program    *regexp.Regexp
	Subcommand string
	// Tools matches the first word of a command that uses the server's image for another job.
	Tools *regexp.Regexp
	// Serves, if not nil, reports whether some settings are certainly a server's. Agents is set if the program is only
	// a client without such settings.
	Serves func(settings map[string]string) bool
	Agents bool

	// Java is set if the server takes -D options. Otherwise its flags are those of Go.
	Java bool
	// Switches are the flags that take no value.
	Switches []string
	// Modes holds the defaults that a switch gives to other settings.
	Modes map[string]map[string]string
	// Fragment is the flag whose value is a piece of the server's file, and overrides all else.
	Fragment string
	// FileOptions are the settings that name the server's file, or a folder of such files.
	FileOptions []string
	// FileArgument, if not nil, matches an argument that names the server's file.
	FileArgument *regexp.Regexp
	// AlwaysHasFile is set if every installation has a file of settings, which the server reads without being told.
	AlwaysHasFile bool
	// Files, if not nil, matches the paths that the server reads without such an option.
	Files *regexp.Regexp
	// FileWins is set if a file overrides the other sources. Exclusive is set if sources do not mix: with a file the
	// server ignores all else, and it does not start with both a flag and its variable.
	FileWins, Exclusive bool

	// Images are tried in their order.
	Images []Image
	// Chart holds the setting for each value of the well-known charts, by its path. If both end in *, they are
	// prefixes.
	Chart map[string]string
}

// Image describes what the start script of a container image does.
type Image struct {
	// Repository matches the image's name without its tag. If it is nil, the entry is for images that muster does not
	// know, which may also read the variables of any other entry.
	Repository *regexp.Regexp
	// Settings holds the setting that each variable becomes, and Defaults the values that the image gives to settings.
	Settings, Defaults map[string]string
	// Options names the variables with options for Java, and Arguments those with arguments for the program.
	Options, Arguments []string
	// Texts holds the syntax of each variable that becomes a file. Spaces separate the lines of Properties.
	Texts map[string]Syntax
	// File, if set, is the path of the file that only the image's script writes, from Settings, Defaults and Texts.
	File string
	// WritesFile is set if the script uses Settings, Defaults and Texts only where the server's file is missing.
	WritesFile bool
	// IgnoresArguments is set if the script does not pass its arguments on.
	IgnoresArguments bool
}
