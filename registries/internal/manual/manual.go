// Package manual reads an operator's settings with what a driver knows from its server's manual.
package manual

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/spelling"
	"muster/registries"
)

// Manual is what a driver knows about its server's settings. Its names are in the form that Fold returns.
type Manual struct {
	Server string
	// Names are the settings that operators tune. A setting that is nearly one of them counts as misspelt.
	Names []string
	// Ignored holds the reason for each setting that can have no effect. A key that ends in * is a prefix.
	Ignored map[string]string
	// Elsewhere holds the advice for each name that people take for a setting of the server.
	Elsewhere map[string]string
	// Includes names the settings that make the server read another file, which muster would not assess.
	Includes []string
	// Silent is set if the server starts although it does not know a setting.
	Silent bool
	// Unknown, if not empty, is why a setting that is not in Names is ignored.
	Unknown string
	// Fold, if not nil, maps the spellings of a name to one.
	Fold func(name string) string
	// Parse, if not nil, returns the setting that a command line starts with, and how many arguments it takes. That is
	// 0 if it starts with something else.
	Parse func(arguments []string) (name, value string, length int)
}

// Reserved is the reason for ignoring a setting that the stage decides.
const Reserved = "muster sets the nodes' names, addresses, members and folders"

// Ignoring returns a Manual.Ignored. lists holds, by reason, names separated by spaces.
func Ignoring(lists map[string]string) map[string]string {
	ignored := map[string]string{}
	for why, names := range lists {
		for name := range strings.FieldsSeq(names) {
			ignored[name] = why
		}
	}
	return ignored
}

// Reading is a tuning as its server will understand it. The driver completes the Effect, and calls Result.
type Reading struct {
	registries.Effect
	// Values holds what is applied, by folded name.
	Values map[string]string
	wrong  []error
}

// Read sorts a tuning into what is applied, ignored and refused. A misspelt argument is never refused, since that is
// the way to pass a name which only looks misspelt.
func (m Manual) Read(tuning registries.Tuning) *Reading {
	r := &Reading{Values: map[string]string{}}
	r.Applied, r.Ignored = tuning, map[string]string{}
	r.Applied.Arguments, r.Applied.Settings = nil, maps.Clone(tuning.Settings)
	for rest := tuning.Arguments; len(rest) > 0; {
		name, value, length := "", "", 0
		if m.Parse != nil {
			name, value, length = m.Parse(rest)
		}
		if length == 0 || m.take(r, name, value) {
			r.Applied.Arguments = append(r.Applied.Arguments, rest[:max(length, 1)]...)
		}
		rest = rest[max(length, 1):]
	}
	written := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(tuning.Settings)) {
		switch folded := m.Folded(name); {
		case written[folded] != "":
			r.wrong = append(r.wrong, fmt.Errorf("%s and %s are the same setting; remove one", written[folded], name))
		case m.ignores(folded) == "" && m.hint(folded) != "":
			r.wrong = append(r.wrong, fmt.Errorf("%s has no setting %s; %s", m.Server, name, m.hint(folded)))
		case !m.take(r, name, tuning.Settings[name]):
			delete(r.Applied.Settings, name)
		}
		written[m.Folded(name)] = name
	}
	return r
}

// Folded applies Fold.
func (m Manual) Folded(name string) string {
	if m.Fold == nil {
		return name
	}
	return m.Fold(name)
}

// take records a setting, and reports whether it is applied.
func (m Manual) take(r *Reading, name, value string) bool {
	folded := m.Folded(name)
	if slices.Contains(m.Includes, folded) {
		r.wrong = append(r.wrong, fmt.Errorf("%s would make %s read a file that muster has not checked; name that "+
			"file with --settings or cluster.settings_file, or copy its settings to cluster.settings", name, m.Server))
		return false
	}
	why, known := m.ignores(folded), slices.Contains(m.Names, folded)
	switch hint := m.hint(folded); {
	case why != "" || known:
	case m.Unknown != "" && hint != "":
		why = m.Server + " has no such setting; " + hint
	case m.Unknown != "":
		why = m.Unknown
	case m.Silent && !slices.Contains(r.Unchecked, name):
		r.Unchecked = append(r.Unchecked, name)
	}
	if why != "" {
		r.Ignored[name] = why
		return false
	}
	r.Values[folded], r.Given = value, append(r.Given, folded)
	return true
}

// ignores returns why a setting has no effect, or "".
func (m Manual) ignores(name string) string {
	why := m.Ignored[name]
	// A search calls this for each case that it draws, so the prefixes share one buffer.
	for pattern := []byte(name + "*"); why == "" && len(pattern) > 1; pattern = pattern[:len(pattern)-1] {
		pattern[len(pattern)-1] = '*'
		why = m.Ignored[string(pattern)]
	}
	return why
}

// hint returns the advice for a name that is certainly wrong, or "".
func (m Manual) hint(name string) string {
	if slices.Contains(m.Names, name) {
		return ""
	}
	if meant := spelling.Closest(name, m.Names); meant != "" && m.Elsewhere[name] == "" {
		return "did you mean " + meant + "?"
	}
	return m.Elsewhere[name]
}

// Result returns the effect, and an error for each setting that is refused.
func (r *Reading) Result() (registries.Effect, error) { return r.Effect, errors.Join(r.wrong...) }

// Number returns the value of a setting that is a whole number, or usual if it is not set.
func (r *Reading) Number(name string, usual int) int {
	text, set := r.Values[name]
	if !set {
		return usual
	}
	number, err := strconv.ParseInt(text, 10, 32)
	if err != nil || number < 0 {
		r.wrong = append(r.wrong, fmt.Errorf("%s must be a whole number, 0 to %d, got %q", name, math.MaxInt32, text))
		return usual
	}
	return int(number)
}

// longest limits the times that decide bounds, so that their multiples do not overflow.
const longest = 30 * 24 * time.Hour

// Time returns the value of a setting that counts milliseconds or seconds, or usual if it is not set. With the unit 0
// the value names its own, as in "5s".
func (r *Reading) Time(name string, unit, usual time.Duration) time.Duration {
	text, set := r.Values[name]
	if !set {
		return usual
	}
	length, err := time.ParseDuration(text)
	form := "a duration such as 5s"
	if unit != 0 {
		var count int64
		count, err = strconv.ParseInt(text, 10, 32)
		length = time.Duration(count) * unit
		form = "a whole number of milliseconds"
		if unit == time.Second {
			form = "a whole number of seconds"
		}
	}
	if err != nil || length < 0 || length > longest {
		r.wrong = append(r.wrong, fmt.Errorf("%s must be %s, up to 30 days, got %q", name, form, text))
		return usual
	}
	return length
}

// Longer returns by how much a Time exceeds usual, or 0.
func (r *Reading) Longer(name string, unit, usual time.Duration) time.Duration {
	return max(0, r.Time(name, unit, usual)-usual)
}

// Is reports whether a setting that is true or false has been given a value.
func (r *Reading) Is(name string, value bool) bool {
	text, set := r.Values[name]
	truth, err := strconv.ParseBool(strings.ToLower(text))
	if set && err != nil {
		r.wrong = append(r.wrong, fmt.Errorf("%s must be true or false, got %q", name, text))
	}
	return err == nil && truth == value
}

// Each returns a tuning's settings in a server's form, sorted by name. form gets the folded name.
func (m Manual) Each(tuning registries.Tuning, form func(name, value string) string) (all []string) {
	for _, name := range slices.Sorted(maps.Keys(tuning.Settings)) {
		all = append(all, form(m.Folded(name), tuning.Settings[name]))
	}
	return all
}

// Qualified returns the only one of names that ends in a dot and the given name, as performance.raft_multiplier does
// for raft_multiplier. Otherwise it returns the name.
func Qualified(name string, names []string) string {
	var found string
	for _, full := range names {
		ends := strings.HasSuffix(full, "."+name)
		if full == name || ends && found != "" {
			return name
		}
		if ends {
			found = full
		}
	}
	return cmp.Or(found, name)
}
