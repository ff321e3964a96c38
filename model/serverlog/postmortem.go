package serverlog

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file reads the output of a program that has exited, on any stage.

// IsPanic reports whether a line begins a panic or a fatal error of Go's runtime.
func IsPanic(line string) bool {
	return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")
}

// PanicSite returns the function in which a program panicked, as "package.Function()", from the last traceback in its
// output. It skips the frames of Go's runtime, and returns "" if the output has no traceback.
func PanicSite(output []string) (site string) {
	inTraceback := false
	for _, line := range output {
		switch arguments := strings.LastIndex(line, "("); {
		case IsPanic(line):
			site, inTraceback = "", false
		case site != "":
		case strings.HasPrefix(line, "goroutine ") && strings.HasSuffix(line, "]:"):
			inTraceback = true
		case inTraceback && arguments > 0 && !notASite.MatchString(line):
			site = path.Base(line[:arguments]) + "()"
		}
	}
	return site
}

// notASite matches the lines of a traceback that name a file, or a function that only reports the panic.
var notASite = regexp.MustCompile(`^(\s|panic\(|runtime[./]|internal/|log\.|created by )`)

var (
	// refuses matches the messages of common flag packages about an unknown flag.
	refuses = regexp.MustCompile(`(?i)\b(not defined|unknown|unrecogni[sz]ed|undefined|invalid|unexpected|no such)\b`)
	// aboutFlags distinguishes such a message from other errors, such as "open /data/log: no such file or directory".
	aboutFlags = regexp.MustCompile(`(?i)\b(flag|option|argument|switch)|(^|\W)--?[a-z]`)
	// flagNames matches possible flag names, without leading hyphens.
	flagNames = regexp.MustCompile(`[a-zA-Z0-9]+([-_.][a-zA-Z0-9]+)*`)
)

// RefusedFlag returns the flag among a failed program's arguments that its output rejects, as --NAME, and the line that
// rejects it. Both are empty if there is none.
func RefusedFlag(arguments, output []string) (flag, line string) {
	for _, line := range output {
		if !refuses.MatchString(line) || !aboutFlags.MatchString(line) {
			continue
		}
		for _, argument := range arguments {
			name, _, _ := strings.Cut(argument, "=")
			bare := strings.TrimLeft(name, "-")
			if bare != name && slices.Contains(flagNames.FindAllString(line, -1), bare) {
				return "--" + bare, line
			}
		}
	}
	return "", ""
}

// usage matches the heading of a usage text, and the lines that list flags.
var usage = regexp.MustCompile(`(?i)^\s*usage\b|^\s+--?[a-z]`)

// BeforeUsage returns the line that rejects a flag if a usage text follows it, and otherwise "". The last line of such
// output does not explain the exit.
func BeforeUsage(arguments, output []string) string {
	flag, line := RefusedFlag(arguments, output)
	if flag == "" || !slices.ContainsFunc(output[slices.Index(output, line)+1:], usage.MatchString) {
		return ""
	}
	return line
}
