package replay

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/model/api"
	"muster/nodes/golden"
)

// differ returns one difference that clients act on.
func differ(format string, arguments ...any) []golden.Difference {
	return []golden.Difference{{Text: fmt.Sprintf(format, arguments...)}}
}

// minor returns one difference that no client acts on.
func minor(format string, arguments ...any) []golden.Difference {
	return []golden.Difference{{Text: fmt.Sprintf(format, arguments...), Minor: true}}
}

// failed converts an error, which may be nil, to a difference.
func failed(err error) []golden.Difference {
	if err == nil {
		return nil
	}
	return differ("%v", err)
}

// allMinor reports whether clients would notice none of the differences.
func allMinor(found []golden.Difference) bool {
	return !slices.ContainsFunc(found, func(d golden.Difference) bool { return !d.Minor })
}

// json compares JSON with the recording. Differences outside acted are minor.
func (c comparing) json(want, got []byte, acted fields) []golden.Difference {
	var wanted, found any
	if err := api.DecodeSteps(want, &wanted); err != nil {
		return failed(err)
	}
	if err := api.DecodeSteps(got, &found); err != nil {
		return differ("JSON recorded, got %.200q", got)
	}
	both := comparison{comparing: c, acted: acted}
	both.values(wanted, found, "")
	return both.found
}

// comparison gathers the differences between two JSON values.
type comparison struct {
	comparing
	acted fields
	// loosely sorts sets only by the fields that clients read.
	loosely bool
	found   []golden.Difference
}

func (c *comparison) values(want, got any, at string) {
	if matches(c.Volatile, at) {
		if kind(want) != kind(got) {
			c.add(at, kind(want), kind(got), isNumber(want) && isNumber(got))
		}
		return
	}
	switch want := want.(type) {
	case map[string]any:
		if got, same := got.(map[string]any); same {
			c.objects(want, got, at)
			return
		}
	case []any:
		if got, same := got.([]any); same {
			c.arrays(want, got, at)
			return
		}
	case json.Number:
		if got, same := got.(json.Number); same {
			a, _ := want.Float64()
			b, _ := got.Float64()
			if a == b {
				if kind(want) != kind(got) {
					c.add(at, want, got, true)
				}
				return
			}
		}
	default:
		if want == got {
			return
		}
	}
	c.add(at, want, got, false)
}

func (c *comparison) objects(want, got map[string]any, at string) {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if value, present := got[name]; present {
			c.values(want[name], value, at+"/"+name)
		} else {
			c.add(at+"/"+name, want[name], "(absent)", want[name] == nil)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(got)) {
		if _, recorded := want[name]; !recorded {
			c.add(at+"/"+name, "(absent)", got[name], !inMetadata(at))
		}
	}
}

func (c *comparison) arrays(want, got []any, at string) {
	set := matches(c.Unordered, at)
	found := c.items(want, got, at, set, c.loosely)
	if !allMinor(found) && !set && allMinor(c.items(want, got, at, true, true)) {
		for i := range found {
			found[i].Minor = true // only the order differs
		}
	}
	c.found = append(c.found, found...)
}

// items compares lists item by item, or sets after they have been sorted.
func (c *comparison) items(want, got []any, at string, set, loosely bool) []golden.Difference {
	each := comparison{comparing: c.comparing, acted: c.acted, loosely: loosely}
	if set {
		want, got = each.sorted(want, at), each.sorted(got, at)
	}
	if len(want) != len(got) {
		each.add(at, fmt.Sprintf("%d items", len(want)), fmt.Sprintf("%d items", len(got)), false)
	}
	for i := range min(len(want), len(got)) {
		each.values(want[i], got[i], fmt.Sprintf("%s/%d", at, i))
	}
	if set && !loosely && !allMinor(each.found) && allMinor(c.items(want, got, at, true, true)) {
		for i := range each.found {
			each.found[i].Minor = true // the order depends on fields that no client reads
		}
	}
	return each.found
}

// sortsBy reports whether a field of a set's members decides their order. It must be a scalar that is not volatile. In
// a loose comparison, clients must also act on it.
func (c *comparison) sortsBy(at, name string, value any) bool {
	switch value.(type) {
	case map[string]any, []any:
		return false
	}
	if slices.Contains(c.Volatile, at+"/*/"+name) {
		return false
	}
	return !c.loosely || c.acted.include(at+"/"+name)
}

// sorted orders a set by its members' fields.
func (c *comparison) sorted(set []any, at string) []any {
	key := func(member any) string {
		fields := map[string]any{}
		if object, isObject := member.(map[string]any); isObject {
			for name, value := range object {
				if c.sortsBy(at, name, value) {
					fields[name] = value
				}
			}
			member = []any{fields["name"], fields["groupName"], fields} // names first, to line up matching items
		}
		text, err := json.Marshal(member)
		if err != nil {
			return ""
		}
		return string(text)
	}
	set = slices.Clone(set)
	slices.SortFunc(set, func(a, b any) int { return strings.Compare(key(a), key(b)) })
	return set
}

func (c *comparison) add(at string, want, got any, minor bool) {
	c.found = append(c.found, golden.Difference{
		Text:  fmt.Sprintf("%s: %.200v recorded, got %.200v", at, want, got),
		Minor: minor || !c.acted.include(at),
	})
}

// matches reports whether a JSON pointer matches one of the patterns, in which * stands for one segment.
func matches(patterns []string, at string) bool {
	same := func(pattern, segment string) bool { return pattern == segment || pattern == "*" }
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		return slices.EqualFunc(strings.Split(pattern, "/"), strings.Split(at, "/"), same)
	})
}

// kind returns a JSON value's type. It distinguishes integers from floats.
func kind(value any) string {
	if n, isNumber := value.(json.Number); isNumber {
		if strings.ContainsAny(n.String(), ".eE") {
			return "float"
		}
		return "integer"
	}
	return fmt.Sprintf("%T", value)
}

func isNumber(value any) bool {
	_, is := value.(json.Number)
	return is
}
