package settingsfile

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"muster/model/document"
	"muster/model/spelling"
	"muster/registries"
	"muster/registries/known"
)

// File is what a run may know of a settings file.
type File struct {
	Path string
	// Safe holds the settings that may be passed on.
	Safe map[string]string
	// Members is the size of the cluster that the file names, or 0.
	Members int

	// replaced holds the names that muster decides, by topic, and unused the others, by reason.
	replaced, unused map[string][]string
	// recognized counts the names that the driver knows, misspelt those that it nearly knows, and unnamed the lines
	// that are not fit to be shown.
	recognized, misspelt, unnamed int
}

// Read reads the settings file of a registry, whose Facts.SettingsFile must not be nil. Its errors name the file. It
// fails if the file seems to be that of another registry.
func Read(path string, registry registries.Registry) (File, error) {
	content, err := load(path)
	if err != nil {
		return File{}, err
	}
	f, err := sorted(path, content, registry)
	if err == nil && len(f.Safe) > 0 {
		return f, nil
	}
	name := registry.Facts().Name
	if likely := likelyRegistry(path, content, name, f.recognized); likely.Name != "" {
		advice := "add --registry " + likely.Name
		if likely.Guest == nil {
			advice = "use muster live --registry " + likely.Name
		}
		return File{}, fmt.Errorf("%s looks like a file of %s, and not of %s; %s", path, likely.Name, name, advice)
	}
	if err != nil {
		return File{}, fmt.Errorf("%s: %w", path, err)
	}
	if hasSettings := len(f.unused)+f.unnamed > 0; hasSettings && f.recognized+f.misspelt == 0 {
		return File{}, fmt.Errorf("%s has no setting of %s; name the file that the server reads, such as %s",
			path, name, registry.Facts().SettingsFile.Usual)
	}
	return f, nil
}

// likelyRegistry returns the registry that knows most names of a file, if those are more than recognized. Otherwise it
// returns the zero value. The registry called own is not tried.
func likelyRegistry(path, content, own string, recognized int) (likely registries.Facts) {
	for _, other := range known.All() {
		facts := other.Facts()
		if facts.SettingsFile == nil || strings.HasPrefix(own, facts.Name) || strings.HasPrefix(facts.Name, own) {
			continue
		}
		const enough = 2 // servers share some names, such as name or debug
		if f, err := sorted(path, content, other); err == nil && f.recognized > recognized {
			if len(f.Safe) > 0 || f.recognized >= recognized+enough {
				likely, recognized = facts, f.recognized
			}
		}
	}
	return likely
}

// sorted parses a file's text, and sorts its settings.
func sorted(path, content string, registry registries.Registry) (File, error) {
	rules := registry.Facts().SettingsFile
	documents, err := parse(syntaxOf(path, content, rules.Syntaxes), content)
	if err != nil {
		return File{}, err
	}
	active, inactive := slices.Concat(documents...), []document.Leaf(nil)
	if rules.Spring {
		active, inactive = asSpring(documents, rules)
	}
	f := File{Path: path, Safe: map[string]string{}, replaced: map[string][]string{}, unused: map[string][]string{}}
	settings := normalized(active, rules)
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if err := f.add(name, settings[name], registry); err != nil {
			return f, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(normalized(inactive, rules))) {
		if settings[name] == "" && slices.Contains(rules.Safe, longestMatch(name, rules)) {
			f.recognized++
			f.omit(name, "it is in a profile that spring.profiles.active does not name")
		}
	}
	if rules.Members != nil {
		f.Members = rules.Members(settings)
	}
	return f, nil
}

// normalized returns the last value of each setting, unless that is empty.
func normalized(leaves []document.Leaf, rules *registries.SettingsFile) map[string]string {
	settings := map[string]string{}
	for _, leaf := range leaves {
		name, value := leaf.Key, strings.TrimSpace(leaf.Text)
		if rules.Normalize != nil {
			name, value = rules.Normalize(name, value)
		}
		settings[name] = value
		if value == "" {
			delete(settings, name)
		}
	}
	return settings
}

// maxValue limits the values that are passed on, in bytes.
const maxValue = 200

var (
	// plain matches the values that can be no address, path or command, and scalar a number, a duration or a size, or
	// a truth value.
	plain  = regexp.MustCompile(`^[\w.,=+-]+$`)
	scalar = regexp.MustCompile(`(?i)^(true|false|-?\d+(\.\d+)?[a-z]{0,3})$`)
	// template matches a placeholder that is filled in when the server is deployed.
	template = regexp.MustCompile(`^\$\w+$|\$\{|\$\(|\{\{|<%|^@.*@$`)
	// sensitive matches the names below a safe prefix whose values could still be secrets, or make a node listen.
	sensitive = regexp.MustCompile(`(?i)secret|passw|pwd|token|credential|key$|port$|port[.-]`)
	// showable matches what is certainly a name. Anything else may be a piece of a secret on a broken line.
	showable = regexp.MustCompile(`^[a-z][A-Za-z_-]{0,39}(\.[A-Za-z][\w-]{0,49}){0,9}$|^[A-Z]+(_[A-Z]+){1,9}$`)
)

// The reasons why a setting is not applied, apart from those of a driver.
const (
	unknown    = "muster does not know that it is safe; to pass it on, copy it to cluster.settings"
	unresolved = "muster cannot resolve its placeholder; write the value in cluster.settings"
)

// add sorts one setting. It fails if the setting matters, but cannot have such a value.
func (f *File) add(name, value string, registry registries.Registry) error {
	rules := registry.Facts().SettingsFile
	pattern := longestMatch(name, rules)
	if pattern != "" {
		f.recognized++
	}
	isPlain := plain.MatchString(value) && len(value) <= maxValue
	switch topic, why := rules.Replaced[pattern], rules.Unused[pattern]; {
	case topic != "":
		f.replaced[topic] = appendNew(f.replaced[topic], abbreviated(name, pattern))
	case why != "":
		f.unused[why] = appendNew(f.unused[why], abbreviated(name, pattern))
	case pattern == "":
		f.addUnknown(name, rules)
	case template.MatchString(value):
		f.omit(name, unresolved)
	case pattern == name && !isPlain:
		return fmt.Errorf("the value of %s must be a number, a duration or one word, without quotes or a comment", name)
	case pattern == name:
		f.Safe[name] = value
	default:
		f.addBelowPrefix(name, value, registry)
	}
	return nil
}

// addBelowPrefix sorts a setting that the driver knows only by a safe prefix.
func (f *File) addBelowPrefix(name, value string, registry registries.Registry) {
	harmless := scalar.MatchString(value) && len(value) <= maxValue && !sensitive.MatchString(name)
	if !harmless || !showable.MatchString(name) {
		f.omit(name, unknown)
		return
	}
	if _, err := registries.Assess(registry, registries.Tuning{Settings: map[string]string{name: value}}); err != nil {
		f.omit(name, err.Error()) // the server itself would ignore a misspelt name, so the file is still usable
		return
	}
	f.Safe[name] = value
}

// omit records a setting that is not applied.
func (f *File) omit(name, why string) {
	if showable.MatchString(name) {
		f.unused[why] = append(f.unused[why], name)
	} else {
		f.unnamed++
	}
}

// addUnknown records a setting that the driver does not know.
func (f *File) addUnknown(name string, rules *registries.SettingsFile) {
	why := unknown
	if meant := spelling.Closest(name, rules.Safe); meant != "" && !strings.HasSuffix(meant, "*") {
		f.misspelt++
		why = "muster does not know it; did you mean " + meant + "?"
	}
	f.omit(name, why)
}

// longestMatch returns the name or the longest prefix under which the rules have a setting, or "".
func longestMatch(name string, rules *registries.SettingsFile) string {
	has := func(pattern string) bool {
		return rules.Replaced[pattern] != "" || rules.Unused[pattern] != "" || slices.Contains(rules.Safe, pattern)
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

// abbreviated returns how a summary shows a setting that matches a pattern. Inside a block, users choose names too,
// such as those of accounts, so only the block is shown.
func abbreviated(name, pattern string) string {
	prefix := strings.TrimSuffix(pattern, "*")
	if strings.HasSuffix(pattern, ".*") || !showable.MatchString(name) {
		return pattern
	}
	if block, _, nested := strings.Cut(name[len(prefix):], "."); nested {
		return prefix + block + ".*"
	}
	return name
}

func appendNew(names []string, name string) []string {
	if len(names) > 0 && names[len(names)-1] == name { // they come in order
		return names
	}
	return append(names, name)
}
