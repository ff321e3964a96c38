package variation

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"muster/model/document"
	"muster/model/spelling"
	"muster/model/words"
	"muster/scenarios"
)

// settings begins the path of a server's setting.
const settings = "cluster.settings."

// fixed lists the fields that cannot vary, with the reasons.
var fixed = map[string]string{
	"name":    "it decides the random choices, which all values share",
	"seed":    "use --seeds",
	"claim":   "it does not affect a run",
	"source":  "it does not affect a run",
	"file":    "it does not affect a run",
	"command": "it does not affect a run",
}

// field is a part of a scenario, at any depth.
type field struct {
	// path is as in the errors about a file: "plan[1].fault.kind".
	path  string
	value reflect.Value
	// absent is set below an optional object that the scenario lacks, and for a new key of a map.
	absent bool
}

// isDerived reports whether the field is one of the steady calls, which muster derives.
func (f field) isDerived() bool { return strings.HasPrefix(f.path, "load.steady_calls.") }

// isFaultLength reports whether the field is the "for" of a step.
func (f field) isFaultLength() bool { return strings.HasSuffix(f.path, ".fault.for") }

// fields holds all fields of a scenario, with those of each element of its lists.
type fields []field

func fieldsOf(s scenarios.Scenario) (all fields) {
	s.Plan = s.WrittenPlan()
	all.addParts(field{value: reflect.ValueOf(s)})
	return all
}

// addParts adds all that is below a field.
func (all *fields) addParts(f field) {
	add := func(step string, value reflect.Value) {
		part := field{strings.TrimPrefix(f.path+step, "."), value, f.absent}
		*all = append(*all, part)
		all.addParts(part)
	}
	switch v := f.value; v.Kind() {
	case reflect.Pointer:
		f.value = v.Elem()
		if v.IsNil() {
			f.value, f.absent = reflect.Zero(v.Type().Elem()), true
		}
		all.addParts(f)
	case reflect.Struct:
		for _, member := range reflect.VisibleFields(v.Type()) {
			if keys := document.Keys(member); keys != nil {
				add("."+keys[0], v.FieldByIndex(member.Index))
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			add(fmt.Sprintf("[%d]", i), v.Index(i))
		}
	case reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, key := range keys {
			add("."+key.String(), v.MapIndex(key))
		}
	}
}

// valueAt returns the value at a path, or nil.
func (all fields) valueAt(path string) any {
	if at := slices.IndexFunc(all, func(f field) bool { return f.path == path }); at >= 0 {
		return all[at].value.Interface()
	}
	return nil
}

// find returns the field that a name means: its path, the end of its path, a new key of a map, or else a server's
// setting. Such a setting must have a dot or a hyphen, unless anyWord is set. guessed is set for a setting that neither
// the name nor the scenario says is one.
func (all fields) find(name string, anyWord bool) (_ field, guessed bool, _ error) {
	var found fields
	for _, f := range all {
		switch why := fixed[f.path]; {
		case f.path == name && why != "":
			return f, false, errors.New("this field cannot vary: " + why)
		case f.path == name, strings.Replace(f.path, "].fault.", "].", 1) == name: // as in a flat step
			return f, false, nil
		}
		// The periods that muster derives would make "from" and "for" ambiguous in every scenario.
		// So would each fault that has no "for".
		isUnnamedPeriod := f.isDerived() && !strings.Contains(name, "steady_calls")
		isUnnamedLength := f.isFaultLength() && f.value.IsZero() && !strings.Contains(name, "[")
		hidden := isUnnamedPeriod || isUnnamedLength
		if strings.HasSuffix(f.path, "."+name) && !hidden {
			found = append(found, f)
		}
	}
	if slices.ContainsFunc(found, field.isFaultLength) { // the default silence has a "for" too
		found = slices.DeleteFunc(found, func(f field) bool { return !f.isFaultLength() && f.value.IsZero() })
	}
	if isPresent := func(f field) bool { return !f.absent }; slices.ContainsFunc(found, isPresent) {
		found = slices.DeleteFunc(found, func(f field) bool { return f.absent })
	}
	switch {
	case len(found) == 1:
		return found[0], false, nil
	case len(found) > 1:
		return field{}, false, fmt.Errorf("several fields have that name; write %s", found.examples())
	}
	if f, is := all.newKey(name); is {
		return f, false, nil
	}
	if err := all.mistake(name, anyWord); err != nil {
		return field{}, false, err
	}
	f, _ := all.newKey(settings + name)
	return f, true, nil
}

// newKey returns the field for a name that consists of the path of a map of texts, and a key.
func (all fields) newKey(name string) (field, bool) {
	for _, f := range all {
		if t := f.value.Type(); t.Kind() == reflect.Map && t.Elem().Kind() != reflect.Struct {
			for _, end := range endsOf(f.path) {
				if key, is := strings.CutPrefix(name, end+"."); is && key != "" {
					return field{f.path + "." + key, reflect.Zero(t.Elem()), true}, true
				}
			}
		}
	}
	return field{}, false
}

// endsOf returns the names for a path: for a.b.c, these are a.b.c, b.c and c.
func endsOf(path string) (ends []string) {
	for more := true; more; _, path, more = strings.Cut(path, ".") {
		ends = append(ends, path)
	}
	return ends
}

var (
	// settingForm matches the names that can pass for a setting.
	settingForm = regexp.MustCompile(`^(n\d+/)?\w+([.-]\w+)*$`)
	// index matches the index of a list's element.
	index = regexp.MustCompile(`\[[^]]*]`)
)

// mistake returns an error, with a hint, for a name that is no field and may have been meant as one.
func (all fields) mistake(name string, anyWord bool) error {
	if list, found := all.shortList(name); found {
		return fmt.Errorf("%s has %s, counted from [0]", list.path, words.Plural(list.value.Len(), "entry", "entries"))
	}
	var similar fields
	first, _, _ := strings.Cut(name, ".")
	inField := false
	for _, f := range all {
		if strings.HasPrefix(f.path, settings) || fixed[f.path] != "" {
			continue
		}
		resembles := func(end string) bool { return spelling.Misspelt(name, end) }
		if ends := endsOf(f.path); slices.ContainsFunc(ends, resembles) {
			similar = append(similar, f)
		} else if f.value.Kind() == reflect.Struct && spelling.Misspelt(first, ends[len(ends)-1]) {
			inField = true
		}
		if !strings.ContainsAny(f.path, ".[") {
			inField = inField || first != name && spelling.Misspelt(first, f.path)
		}
	}
	misspelt := len(similar) > 0
	oneWord := !strings.ContainsAny(name, ".-")
	if longer := all.containing(name); len(longer) > 0 && (oneWord || inField && len(similar) == 0) {
		similar = longer
	}
	if len(similar) == 0 && !inField && (anyWord || !oneWord) && settingForm.MatchString(name) {
		return nil
	}
	guessed := all.guessed(name)
	inNamedObject := inField && !misspelt && len(guessed) > 0
	if len(similar) == 0 || inNamedObject {
		similar = guessed
	}
	hint := "docs/reference/fields.md lists them all."
	if len(similar) > 0 {
		hint = "did you mean " + similar.examples() + "?"
	}
	if strings.Contains(name, "[") {
		return fmt.Errorf("unknown field; %s", hint)
	}
	return fmt.Errorf("unknown field; %s\nFor a setting of the server, write %s%s", hint, settings, name)
}

// shortList returns the list in which a name has an index that does not exist.
func (all fields) shortList(name string) (field, bool) {
	for _, at := range index.FindAllStringIndex(name, -1) {
		list, element := name[:at[0]], name[:at[1]]
		named := func(name string) int {
			return slices.IndexFunc(all, func(f field) bool { return slices.Contains(endsOf(f.path), name) })
		}
		if i := named(list); i >= 0 && all[i].value.Kind() == reflect.Slice && named(element) < 0 {
			return all[i], true
		}
	}
	return field{}, false
}

// containing returns the fields whose last part contains that of a name.
func (all fields) containing(name string) fields {
	last := func(path string) string { return path[strings.LastIndex(path, ".")+1:] }
	return slices.DeleteFunc(slices.Clone(all), func(f field) bool {
		return last(name) == "" || f.absent || !strings.Contains(last(f.path), last(name))
	})
}

// guessed returns the fields that a file's error would suggest for the last part of a name, the outermost first.
func (all fields) guessed(name string) fields {
	split := func(path string) (object, key string) {
		at := strings.LastIndex(path, ".") + 1
		return path[:at], path[at:]
	}
	within, typed := split(name)
	found := slices.DeleteFunc(slices.Clone(all), func(f field) bool {
		object, key := split(f.path)
		canVary := !f.absent && !f.isDerived() && fixed[f.path] == ""
		return !canVary || !strings.HasSuffix(object, within) || spelling.Guess(typed, []string{key}) == ""
	})
	slices.SortStableFunc(found, func(a, b field) int { return len(endsOf(a.path)) - len(endsOf(b.path)) })
	return found
}

// examples lists the paths of the first few fields.
func (all fields) examples() string {
	const few = 6
	var paths []string
	for _, f := range all[:min(len(all), few)] {
		paths = append(paths, f.path)
	}
	if len(all) > few {
		paths = append(paths, "…")
	}
	return strings.Join(paths, " or ")
}
