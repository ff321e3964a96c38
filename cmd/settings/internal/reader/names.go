package reader

import (
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/model/spelling"
)

// patternOf returns the name or the longest prefix under which the driver has a setting, or "".
func (r *reader) patternOf(name string) string {
	has := func(pattern string) bool {
		return r.rules.Replaced[pattern]+r.rules.Unused[pattern] != "" || slices.Contains(r.rules.Safe, pattern)
	}
	if !strings.Contains(name, "*") && has(name) {
		return name
	}
	const longestPrefix = 60
	for end := min(len(name), longestPrefix); end > 0; end-- {
		if has(name[:end] + "*") {
			return name[:end] + "*"
		}
	}
	return ""
}

// isSafe reports whether a setting is safe, by its name or by a prefix.
func (r *reader) isSafe(name string) bool { return slices.Contains(r.rules.Safe, r.patternOf(name)) }

// meant returns the safe setting that an unknown name nearly is, or "".
func (r *reader) meant(name string) string {
	const maxCompared = 5000 // comparing is slow
	meant, compared := r.meanings[name]
	if !compared && len(r.meanings) < maxCompared && name != "" {
		if meant = spelling.Closest(name, r.rules.Safe); strings.HasSuffix(meant, "*") {
			meant = ""
		}
		r.meanings[name] = meant
	}
	return meant
}

var (
	// scalar matches a truth value, a number, a size or a duration.
	scalar = regexp.MustCompile(`(?i)^(true|false|[-+]?\d{0,19}\.?\d{1,19}(e\d|b|[kmgt]i?b?)?|` +
		`(\d{1,19}(\.\d{1,9})?(ns|us|ms|s|m|h|d)){1,3})$`)
	// sensitive matches the names below a safe prefix whose values could still be secrets, or make a node listen.
	sensitive = regexp.MustCompile(`(?i)secret|pass|pwd|token|credential|key$|port$|port[.-]`)
	// quantity matches the words that make a value a time, a limit or a switch. Short ones must stand alone.
	quantity = regexp.MustCompile(`time|interval|delay|period|duration|expir|second|minute|milli|thread|connection|` +
		`threshold|percent|retr[yi]|limit|capacity|size|buffer|batch|element|factor|enable|disable|\bmax|` +
		`\b(ms|secs?|ttl|min|num|count|rate|ratio|burst|level|wait|bytes|logs|msgs|tasks?|queue|window|use)\b`)
	// identity matches the last word of a name whose value is no quantity.
	identity = regexp.MustCompile(`(ur[li]s?|hosts?|address(es)?|name|user|zone|path|code|\b(pin|id|ip))$`)
	// wellFormed matches what may follow a safe prefix.
	wellFormed = regexp.MustCompile(`^[a-z]+([A-Z]{1,3}[a-z]+)*([._-][a-z]+([A-Z]{1,3}[a-z]+)*){1,15}$`)
)

// namesQuantity reports whether a name that the driver does not know says that its value is a time, a limit or a
// switch. A number under any other name could be a secret.
func namesQuantity(name string) bool {
	words := strings.Join(value.Words(name), " ")
	return quantity.MatchString(words) && !identity.MatchString(words)
}

// isPlain reports whether a value can be no address, path, command or secret. Lists such as A=true,B=false may be.
func (r *reader) isPlain(text string) bool {
	isWord := func(word string) bool {
		known := func(w string) bool { return strings.EqualFold(w, word) }
		return scalar.MatchString(word) || slices.ContainsFunc(r.rules.Words, known)
	}
	if !strings.Contains(text, "=") {
		return isWord(text)
	}
	for entry := range strings.SplitSeq(text, ",") {
		name, truth, _ := strings.Cut(entry, "=")
		isTruth := truth == "true" || truth == "false"
		if !isTruth || !slices.Contains(r.rules.Words, name) {
			return false
		}
	}
	return true
}
