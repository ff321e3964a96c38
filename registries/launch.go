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
	// DefaultFiles are the files or folders that the server tries without such an option, relative to its working
	// folder. A later one overrides an earlier one.
	DefaultFiles []string
	// FormatOption is set if the server merges all that FileOptions name. Without that option it skips the files that
	// lack the extension of one of its syntaxes.
	FormatOption string
	// Include is the setting with which a file names another one.
	Include string
	// FileWins is set if a file overrides the other sources. Exclusive is set if sources do not mix: with a file the
	// server ignores all else, and it does not start with both a flag and its variable.
	FileWins, Exclusive bool

	// Images holds the images that muster knows. If several entries match one, muster applies what they agree on.
	Images []Image
	// Mounts holds the path at which an operator mounts a field, by the resource's kind, a space and the field's path.
	Mounts map[string]string
	// Chart holds the setting for each value of the well-known charts, by its path. If both end in *, they are
	// prefixes.
	Chart map[string]string
}

// Image describes how a container image starts the server.
type Image struct {
	// Repository matches the image's name without its tag, and without docker.io. If it is nil, the entry is for images
	// that muster does not know, which may also read the variables of any other entry.
	Repository *regexp.Regexp
	// Variant, if not empty, is a word of the tag, such as "alpine". An entry without one is for the other tags.
	Variant string
	// Since is the first release that the entry describes, and Before the first that it does not. Either may be empty.
	Since, Before string
	// Source is where the image's Dockerfile and scripts are published.
	Source string

	// Entrypoint, Command and Folder are the image's ENTRYPOINT, CMD and WORKDIR. Spaces separate words. Folder is
	// empty if it differs among the releases.
	Entrypoint, Command, Folder string
	// Scripts are tried in their order.
	Scripts []Script
	// Options names the variables with options for Java, and Arguments those with arguments for the program.
	Options, Arguments []string

	// File is the path of the file that a script writes from Defaults, Settings and Texts. It may have variables.
	File string
	// ShipsFile is set if the image already has File, with Defaults.
	ShipsFile bool
	// WritesFile is set if a script writes File only where it is missing. Otherwise the script adds to it.
	WritesFile bool
	// Settings holds the setting that each variable becomes, and Defaults the values that the image gives to settings.
	Settings, Defaults map[string]string
	// SettingOf, if not nil, returns the setting for a variable that is not in Settings, or "".
	SettingOf func(variable string) string
	// Texts holds the syntax of each variable that has a piece of a file. Spaces separate the lines of Properties.
	Texts map[string]Syntax
	// TextFile, if set, is the path to which Texts are written instead of File.
	TextFile string
}

// Script is one branch of a start script in an image.
type Script struct {
	// Program matches the script's path, as a command names it. Argument, if not nil, must match its first argument,
	// which is "" if it has none.
	Program, Argument *regexp.Regexp
	// IfFile, if set, is a path that must exist.
	IfFile string
	// Writes is set if the branch writes the image's File and TextFile.
	Writes bool
	// Runs is the command that the branch ends in. Spaces separate its words. $@ stands for the script's arguments,
	// $REST for all but the first, and $OPTIONS and $ARGUMENTS for the words of the image's variables of those names.
	// Other words may have variables of the container, as in ${NAME:-default}.
	Runs string
}
