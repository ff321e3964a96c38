package scenarios

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// NodeArguments returns Arguments, followed by Settings in the form of muster's node: a name with a dot is a property
// of Nacos, and any other is a flag.
func (c Cluster) NodeArguments() []string {
	arguments := slices.Clone(c.Arguments)
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		prefix := "--"
		if strings.Contains(name, ".") {
			prefix = "-D"
		}
		arguments = append(arguments, prefix+name+"="+c.Settings[name])
	}
	return arguments
}

// Tuned reports whether the cluster has settings, or other arguments than the one that chooses its profile.
func (c Cluster) Tuned() bool {
	return len(c.Settings) > 0 || len(c.Arguments) > 0 && (c.Arguments[0] != "--profile" || len(c.Arguments) > 2)
}

// settingName matches the names that are safe in every server's form.
var settingName = regexp.MustCompile(`^[A-Za-z]\w*([.-]\w+)*$`)

// maxName and maxSetting limit the name and the value of a setting, in bytes.
const maxName, maxSetting = 200, 4096

// settingProblems returns what is wrong with the settings, whatever the server.
func (c Cluster) settingProblems() (wrong []problem) {
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		var err error
		switch value := c.Settings[name]; {
		case len(name) > maxName || !settingName.MatchString(name):
			err = fmt.Errorf("%q is not the name of a setting; write NAME: VALUE, without -- or -D", name)
		case value == "":
			err = fmt.Errorf("the setting %s has no value", name)
		case len(value) > maxSetting || strings.ContainsFunc(value, unicode.IsControl):
			err = fmt.Errorf("the value of the setting %s must be one line of at most %d bytes", name, maxSetting)
		default:
			continue
		}
		wrong = append(wrong, problem{"cluster.settings." + name, err})
	}
	return wrong
}
