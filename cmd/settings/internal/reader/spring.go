package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/model/spelling"
	"muster/model/text"
	"muster/registries"
)

// part is one document of a file.
type part struct {
	// profile is that of the file's name. expression and platform are the conditions that the document states.
	profile, expression, platform string
}

// hasProfile reports whether a document counts only for some profiles. It may be nil.
func (d *part) hasProfile() bool { return d != nil && d.profile+d.expression != "" }

// isConditional reports whether a document counts only for some profiles or on a platform. It may be nil.
func (d *part) isConditional() bool { return d != nil && d.profile+d.expression+d.platform != "" }

// The reasons why Spring does not take a document.
const (
	inactiveProfile = "it is in a profile that the file does not activate; if your servers start with that profile, " +
		"add it to spring.profiles.active"
	otherPlatform = "it is only for a cloud platform; if your servers run there, set spring.main.cloud-platform"
)

// springName returns a name in the form in which Spring compares its own settings.
func springName(s setting) string {
	name := s.Name
	if s.Source == registries.FromVariable {
		name = strings.ReplaceAll(name, "_", ".")
	}
	return strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name))
}

// applySpring marks the settings of the documents that Spring would not take, and expands placeholders.
func (g *gatherer) applySpring() {
	settings := g.view.settings
	for _, s := range settings {
		switch name := index.ReplaceAllString(springName(s), ""); {
		case s.document == nil:
		case name == "spring.config.activate.onprofile", name == "spring.profiles":
			if !isFurtherEntry(s) {
				s.document.expression = ""
			}
			s.document.expression += s.Value + ","
		case name == "spring.config.activate.oncloudplatform":
			s.document.platform = strings.TrimSpace(s.Value)
		}
	}
	own, _ := g.springOwn()
	platform := cmp.Or(own["spring.main.cloud.platform"], own["spring.main.cloudplatform"]) // a variable has the first
	if platform == "" && g.view.process.InKubernetes {
		platform = "kubernetes"
	}
	for i, s := range settings {
		if d := s.document; d != nil && d.platform != "" && !strings.EqualFold(d.platform, platform) {
			ignore(settings[i:i+1], otherPlatform)
		}
	}
	for _, s := range settings {
		isConditional := s.document != nil && s.document.expression != ""
		mayNotChoose := isConditional || s.taken.Ignored == otherPlatform
		if mayNotChoose && strings.HasPrefix(springName(s), "spring.profiles.") {
			g.view.err = cmp.Or(g.view.err, fmt.Errorf("line %d: Spring does not let such a document choose "+
				"profiles; move the line, or remove the comment beside the #--- that should end its document", s.line))
		}
	}
	own, defaulted := g.springOwn()
	active := activeProfiles(own)
	isUnknown := value.Doubt(strings.Join(active, " ")) != ""
	for i, s := range settings {
		settings[i].defaulted = defaulted && s.document.isConditional()
		switch d := s.document; {
		case !d.hasProfile():
		case isUnknown:
			settings[i].doubt = "is in a profile, and the file does not say which profiles are active"
			settings[i].advice = "activate the profiles in the file"
		case d.profile != "" && !slices.Contains(active, d.profile), !accepts(d.expression, active):
			ignore(settings[i:i+1], inactiveProfile)
		}
	}
	lookup := g.springLookup(func(s setting) bool { return s.taken.Ignored == "" })
	for i := range settings {
		settings[i].Value = expand(settings[i].Value, lookup)
	}
	g.markAmbiguous()
}

// index matches the position of a list's entry in a name.
var index = regexp.MustCompile(`\[\d+\]$`)

// isFurtherEntry reports whether a setting continues a list, as name[1] does.
func isFurtherEntry(s setting) bool {
	return index.MatchString(s.Name) && !strings.HasSuffix(s.Name, "[0]")
}

// ignoreAbsentKeys marks the other spellings of a map's key, which only a name with underscores is. They override the
// key's value, but do not put it into the map.
func (g *gatherer) ignoreAbsentKeys() {
	present := map[string]bool{}
	for _, s := range g.view.settings {
		if s.Name == s.taken.Name && s.taken.Ignored == "" {
			present[s.Name] = true
		}
	}
	for i, s := range g.view.settings {
		name := s.taken.Name
		variable := strings.ToUpper(strings.ReplaceAll(name, ".", "_"))
		switch {
		case !strings.Contains(name, "_"):
		case !present[name]:
			ignore(g.view.settings[i:i+1], "the server ignores this spelling; did you mean "+name+"?")
		case s.Name != name && s.Name != variable:
			g.view.settings[i].doubt = "is also set in another spelling, which Spring may or may not take"
		}
	}
}

// springOwn returns the settings that choose profiles, by their springName. No profile's document can have them.
// defaulted is set if one of them is the default of a variable.
func (g *gatherer) springOwn() (own map[string]string, defaulted bool) {
	counts := func(s setting) bool { return s.taken.Ignored == "" && !s.document.hasProfile() }
	lookup := g.springLookup(counts)
	own = map[string]string{}
	for _, s := range g.view.settings {
		name := index.ReplaceAllString(springName(s), "")
		if !counts(s) || !strings.HasPrefix(name, "spring.") {
			continue
		}
		text := expand(s.Value, lookup)
		if isFurtherEntry(s) || name == "spring.profiles.include" {
			text = own[name] + "," + text
		}
		own[name] = strings.TrimSpace(text)
	}
	for name, text := range own {
		own[name] = strings.TrimSpace(value.Clean(text))
		if chooser.MatchString(name) && strings.Contains(text, value.Defaulted) {
			defaulted = true
		}
	}
	return own, defaulted
}

// chooser matches the settings that decide which documents count.
var chooser = regexp.MustCompile(`^spring\.(profiles\.|main\.cloud)`)

// activeProfiles returns the profiles that Spring's own settings activate, with the members of their groups.
func activeProfiles(own map[string]string) (active []string) {
	split := func(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }
	pending := split(own["spring.profiles.include"] + "," + own["spring.profiles.active"])
	if len(pending) == 0 {
		pending = split(cmp.Or(own["spring.profiles.default"], "default"))
	}
	const maxProfiles = 1000
	for ; len(pending) > 0 && len(active) < maxProfiles; pending = pending[1:] {
		if profile := pending[0]; !slices.Contains(active, profile) {
			active = append(active, profile)
			group := springName(setting{Given: registries.Given{Name: "spring.profiles.group." + profile}})
			pending = append(pending, split(own[group])...)
		}
	}
	return active
}

var token = regexp.MustCompile(`[()&|!,]|[^()&|!,\s]+`)

// accepts evaluates a list of expressions such as "a & !(b | c)". It is true if any holds, or if there is none.
func accepts(expressions string, active []string) bool {
	const maxTokens = 1000
	tokens := token.FindAllString(strings.Trim(expressions, ", "), maxTokens)
	next := func() (t string) {
		if len(tokens) > 0 {
			t = tokens[0]
			tokens = tokens[1:]
		}
		return t
	}
	var operand, sequence func() bool
	operand = func() bool {
		switch t := next(); t {
		case "!":
			return !operand()
		case "(":
			return sequence()
		default:
			return slices.Contains(active, t)
		}
	}
	sequence = func() bool { // Spring does not let & and | mix without brackets
		earlier, holds := false, operand()
		for t := next(); t != "" && t != ")"; t = next() {
			switch right := operand(); t {
			case "&":
				holds = holds && right
			case "|":
				holds = holds || right
			default:
				earlier = earlier || holds
				holds = right
			}
		}
		return earlier || holds
	}
	return len(tokens) == 0 || sequence()
}

// springLookup returns the function that finds the name of a placeholder among some settings.
func (g *gatherer) springLookup(counts func(setting) bool) value.Lookup {
	values, relaxed := map[string]setting{}, map[string]setting{}
	for _, s := range g.view.settings {
		if counts(s) {
			values[s.Name] = s
			relaxed[springName(s)] = s
		}
		if counts(s) && s.Source == registries.FromVariable { // ${a.b-c} also finds A_B_C
			values[spelling.Letters(s.Name)] = s
		}
	}
	return func(name string) (string, bool) {
		s, found := values[name]
		other, spelt := relaxed[springName(setting{Given: registries.Given{Name: name}})]
		outranks := func(other setting) bool { return !found || other.rank > s.rank }
		if spelt && outranks(other) && name == strings.ToLower(name) {
			s = other
			found = true
		}
		if variable, set := values[spelling.Letters(name)]; set && outranks(variable) {
			s = variable
			found = true
		}
		pattern := g.patternOf(g.rules.Interpret(s.Given).Name)
		isPrivate := sensitive.MatchString(name) || g.rules.Replaced[pattern] != ""
		if found && isPrivate {
			return value.Referenced, true // so that no address or secret gets into another setting
		}
		return strings.TrimSpace(s.Value), found
	}
}

// expand replaces the placeholders of a value. muster's environment is not the server's, so one that the file does not
// set has its default. A value with a placeholder that has neither stays as it is.
func expand(content string, lookup value.Lookup) string {
	if !strings.Contains(content, "${") {
		return content
	}
	defaulted := ""
	expanded, err := text.ExpandPlaceholders(content, func(name string) (string, bool) {
		found, set := lookup(name)
		if !set {
			defaulted = value.Defaulted
		}
		return found, set
	})
	if err != nil {
		return content
	}
	return expanded + defaulted
}

// markAmbiguous marks the settings that one source has twice, if Spring does not simply take the later one.
func (g *gatherer) markAmbiguous() {
	earlier := map[string]setting{}
	for i, s := range g.view.settings {
		taken := g.rules.Interpret(s.Given)
		if s.taken.Ignored+taken.Ignored != "" {
			continue
		}
		before, repeated := earlier[taken.Name]
		switch repeated = repeated && before.rank == s.rank && before.document == s.document; {
		case repeated && s.rank == inFlag:
			g.view.settings[i].doubt = "is given twice, and Spring joins the two values"
		case repeated && before.Name != s.Name && before.Value != s.Value:
			g.view.settings[i].doubt = "is also set in another spelling, with another value"
		}
		earlier[taken.Name] = s
	}
}
