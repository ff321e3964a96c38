package text

import (
	"fmt"
	"regexp"
	"strings"
)

// This file expands the placeholders of Spring's configuration: ${name} and ${name:default}.

// maxBytes limits the text that one value expands to.
const maxBytes = 1 << 20

// innermost matches a placeholder that contains no other.
var innermost = regexp.MustCompile(`\$\{([^${}:]+)(:[^{}]*)?\}`)

// ExpandPlaceholders replaces the placeholders of a value with what lookup finds, or else with their defaults, and
// trims the result. It fails if a name has neither, if it refers to itself, or if the result is too large.
func ExpandPlaceholders(value string, lookup func(name string) (value string, found bool)) (string, error) {
	const deepest = 10
	var missing error
	expanded := 0
	for range deepest {
		if !innermost.MatchString(value) {
			break
		}
		value = innermost.ReplaceAllStringFunc(value, func(match string) string {
			if expanded > maxBytes {
				return ""
			}
			parts := innermost.FindStringSubmatch(match)
			replacement, found := lookup(parts[1])
			if !found && parts[2] == "" {
				missing = fmt.Errorf("%s is not set; set it or give a default: ${%s:…}", match, parts[1])
			}
			if !found {
				replacement = strings.TrimPrefix(parts[2], ":")
			}
			expanded += len(replacement)
			return replacement
		})
	}
	if expanded > maxBytes {
		return "", fmt.Errorf("the placeholders expand to too much text; the limit is %d MiB", maxBytes>>20)
	}
	if innermost.MatchString(value) {
		return "", fmt.Errorf("%s refers to itself", innermost.FindString(value))
	}
	return strings.TrimSpace(value), missing
}
