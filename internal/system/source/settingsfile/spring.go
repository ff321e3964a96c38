package settingsfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"muster/model/document"
	"muster/model/placeholder"
	"muster/registries"
)

// reference matches a value that is one placeholder, whose default is at most a number or a word.
var reference = regexp.MustCompile(`^\$\{[\w.-]+(:-?\w*)?\}$`)

// valueOf returns the last value of a key in some documents.
func valueOf(key string, documents ...[]document.Leaf) (value string, found bool) {
	for _, leaves := range documents {
		for _, leaf := range leaves {
			if leaf.Key == key {
				value, found = leaf.Text, true
			}
		}
	}
	return value, found
}

// applies reports whether Spring takes a document, given the active profiles.
func applies(leaves []document.Leaf, active []string) bool {
	current, _ := valueOf("spring.config.activate.on-profile", leaves)
	former, _ := valueOf("spring.profiles", leaves)
	condition := cmp.Or(current, former)
	terms, holding := profileNames(condition), 0
	for _, term := range terms {
		if profile, negated := strings.CutPrefix(term, "!"); slices.Contains(active, profile) != negated {
			holding++
		}
	}
	if len(terms) == 0 || strings.Contains(condition, "&") {
		return holding == len(terms)
	}
	return holding > 0
}

// profileNames splits a list of profiles.
func profileNames(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(`[]",|& `, r) })
}

// asSpring returns the settings that Spring would take from a file's documents, with their placeholders expanded, and
// those of the profiles that the file does not activate. muster's environment is not the server's, so a placeholder
// has its default. One without a default stays as it is.
func asSpring(documents [][]document.Leaf, rules *registries.SettingsFile) (active, inactive []document.Leaf) {
	chosen, _ := valueOf("spring.profiles.active", documents...)
	chosen, _ = placeholder.Expand(chosen, func(string) (string, bool) { return "", false }) // empty if it fails
	profiles := profileNames(cmp.Or(chosen, "default"))
	for _, leaves := range documents {
		if applies(leaves, profiles) {
			active = append(active, leaves...)
		} else {
			inactive = append(inactive, leaves...)
		}
	}
	values := map[string]string{}
	for _, leaf := range active {
		values[leaf.Key] = strings.TrimSpace(leaf.Text)
	}
	lookup := func(name string) (string, bool) {
		value, found := values[name]
		private := sensitive.MatchString(name) || rules.Replaced[longestMatch(name, rules)] != ""
		simple := scalar.MatchString(value) || reference.MatchString(value)
		if unfit := private || !simple || len(value) > maxValue; found && unfit {
			return "${}", true // stays a placeholder, so that no address or secret gets into another setting
		}
		return value, found
	}
	for i, leaf := range active {
		if expanded, err := placeholder.Expand(leaf.Text, lookup); err == nil {
			active[i].Text = expanded
		}
	}
	return active, inactive
}
