package systemfile

import (
	"maps"
	"regexp"
	"slices"

	"muster/model/secret"
)

// action matches what a template fills in.
var action = regexp.MustCompile(`(?s)\{\{.*?\}\}`)

// start is the part of a file that may hold secrets.
type start struct {
	executable, arguments []string
	environment           map[string]string
}

// replacedStart returns the file's start with other values in its variables and URLs. A variable that names one of the
// file's own files stays.
func (f *File) replacedStart(replace secret.Replacer) start {
	s := start{replace.Command(f.Executable), replace.Command(f.Arguments), maps.Clone(f.Environment)}
	for _, name := range slices.Sorted(maps.Keys(f.Environment)) {
		if _, isFile := f.Templates[f.Environment[name]]; !isFile {
			s.environment[name] = replace.Variable(name, f.Environment[name])
		}
	}
	return s
}

// secrets returns what to hide in the output of the nodes.
func (f *File) secrets() []secret.Secret {
	all := secret.CollectAround(action, func(collect secret.Replacer) { f.replacedStart(collect) })
	return secret.Except(all, f.Name)
}
