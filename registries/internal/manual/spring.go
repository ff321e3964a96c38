package manual

import (
	"slices"
	"strconv"
	"strings"

	"muster/model/spelling"
	"muster/registries"
)

// Spring binds the settings of a Spring application.
type Spring struct {
	// Names are the settings that the driver knows, as the server asks for them. Switches are those that are true or
	// false.
	Names, Switches []string
}

// Interpret is a registries.SettingsFile.Interpret. A variable that is none of Names gets dots for its underscores.
func (s Spring) Interpret(given registries.Given) registries.Taken {
	taken := registries.Taken{Name: given.Name, Value: given.Value}
	isVariable := given.Source == registries.FromVariable
	if isVariable && !strings.Contains(given.Name, ".") {
		taken.Name = strings.ToLower(strings.ReplaceAll(given.Name, "_", "."))
	}
	letters := spelling.Letters(given.Name)
	hasSameLetters := func(name string) bool { return spelling.Letters(name) == letters }
	if at := slices.IndexFunc(s.Names, hasSameLetters); at >= 0 {
		taken.Name = s.Names[at]
		if !binds(given.Name, taken.Name, isVariable) {
			taken.Ignored = "the server ignores this spelling; did you mean " + taken.Name + "?"
		}
	}
	truth, isTruth := Truth(given.Value)
	isBit := given.Value == "1" || given.Value == "0"
	switch isSwitch := slices.Contains(s.Switches, taken.Name); {
	case isTruth:
		taken.Value = strconv.FormatBool(truth)
	case isSwitch && given.Plain && isBit:
		taken.Refused = taken.Name + " must be true or false; in YAML, Spring takes no number for it"
	case isSwitch && isBit:
		taken.Value = strconv.FormatBool(given.Value == "1")
	case given.Plain:
		taken.Value = Decimal(given.Value)
	}
	return taken
}

// binds reports whether Spring finds a written name when it is asked for one with the same letters.
func binds(written, asked string, isVariable bool) bool {
	if written == asked {
		return true
	}
	elements := func(name, separator string) []string {
		parts := strings.Split(name, separator)
		for i := range parts {
			parts[i] = spelling.Letters(parts[i])
		}
		return parts
	}
	isRelaxed := asked == strings.ToLower(asked) // only a name in the canonical form has other spellings
	if isRelaxed && slices.Equal(elements(written, "."), elements(asked, ".")) {
		return true
	}
	if !isVariable {
		return false
	}
	if isRelaxed && slices.Equal(elements(written, "_"), elements(asked, ".")) {
		return true
	}
	for _, name := range []string{asked, strings.ToUpper(asked)} {
		noDots, noHyphens := strings.ReplaceAll(name, ".", "_"), strings.ReplaceAll(name, "-", "_")
		if slices.Contains([]string{name, noDots, noHyphens, strings.ReplaceAll(noDots, "-", "_")}, written) {
			return true
		}
	}
	return false
}
