package reader

import (
	"regexp"
	"slices"
	"strings"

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
	sensitive = regexp.MustCompile(`(?i)secret|passw|pwd|token|credential|key$|port$|port[.-]`)
	// wellFormed matches what may follow a safe prefix.
	wellFormed = regexp.MustCompile(`^[a-z]+([A-Z]{1,3}[a-z]+)*([._-][a-z]+([A-Z]{1,3}[a-z]+)*){1,15}$`)
)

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
		if !slices.Contains(r.rules.Words, name) || (truth != "true" && truth != "false") {
			return false
		}
	}
	return true
}
