// Package postmortem reads the output of a program that has exited, on any stage.
package postmortem

import (
	"regexp"
	"slices"
	"strings"
)

// IsPanic reports whether a line begins a panic or a fatal error of Go's runtime.
func IsPanic(line string) bool {
	return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ")
}

var (
	// refuses matches the messages of common flag packages about an unknown flag.
	refuses = regexp.MustCompile(`(?i)\b(not defined|unknown|unrecogni[sz]ed|undefined|invalid|unexpected|no such)\b`)
	// aboutFlags tells such a message from others, such as "open /data/log: no such file or directory".
	aboutFlags = regexp.MustCompile(`(?i)\b(flag|option|argument|switch)|(^|\W)--?[a-z]`)
	// flagNames matches possible flag names, without leading hyphens.
	flagNames = regexp.MustCompile(`[a-zA-Z0-9]+([-_.][a-zA-Z0-9]+)*`)
)

// RefusedFlag returns the flag among a failed program's arguments that its output rejects, as --NAME, or "".
func RefusedFlag(arguments, output []string) string {
	for _, line := range output {
		if !refuses.MatchString(line) || !aboutFlags.MatchString(line) {
			continue
		}
		for _, argument := range arguments {
			name, _, _ := strings.Cut(argument, "=")
			bare := strings.TrimLeft(name, "-")
			if bare != name && slices.Contains(flagNames.FindAllString(line, -1), bare) {
				return "--" + bare
			}
		}
	}
	return ""
}
