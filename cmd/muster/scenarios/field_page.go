package scenarios

import (
	"fmt"
	"io"
	"reflect"
	"strings"

	"muster/model/markdown"
	"muster/model/run"
	"muster/scenarios"
)

const fieldsIntroduction = `# Fields of scenario files

This page lists the fields of a [scenario file](scenarios.md), except [a store's](explore.md#other-systems).
` + "`muster scenarios --fields`" + ` prints it.

A file needs a plan, a draw or a load. Within an object, the fields in bold are required. An omitted field is 0, false
or empty, unless the table says otherwise. The defaults in italics do not apply to a
[complete file](scenarios.md#defaults).

A duration is text such as ` + "`15s`, `1m30s` or `250ms`, or a number of nanoseconds under the key with `_ns`" + `
appended. Unless its range is given, it is 0 to 365 days. The times of the load count from the start of the clients,
which on simulated machines is the start of the run. An *integer* is 0 to 1,000,000,000, unless its range is given.
There are also [bounds on a whole run](../limits.md#bounds-on-input).
`

// usualMaximum is the limit of integers that the introduction states for all.
const usualMaximum = 1_000_000_000

// WriteFieldPage writes the reference of all fields as Markdown.
func WriteFieldPage(w io.Writer) error {
	var page strings.Builder
	page.WriteString(fieldsIntroduction)
	writeSection(&page, "The scenario", fieldsOf(reflect.TypeFor[scenarios.Scenario](), ""))
	_, err := io.WriteString(w, page.String())
	return err
}

// writeSection writes the table of an object, and then the tables of the objects in it.
func writeSection(page *strings.Builder, title string, fields []field) {
	lastColumn := "meaning"
	if title == "`objectives`" {
		lastColumn = "the limit on"
	}
	fmt.Fprintf(page, "\n## %s\n\n%s", title, markdown.Header("field", "value", lastColumn))
	for _, f := range fields {
		name := "`" + f.key + "`"
		if f.required {
			name = "**" + name + "**"
		}
		says := strings.TrimPrefix(f.meaning(), objectivePrefix)
		for _, former := range f.former {
			says += " Its former key, `" + former + "`, works too, and `--json` prints that key."
		}
		page.WriteString(markdown.Row(name, f.describe(), says))
	}
	for _, f := range fields {
		if f.element().Kind() == reflect.Struct && !f.isByZone() {
			writeSection(page, "`"+f.path+"`", fieldsOf(f.element(), f.path))
		}
	}
}

// isByZone reports whether the field repeats other fields for each zone. Its description has an example instead.
func (f field) isByZone() bool { return f.path == "zone_objectives" || f.path == "load.zones" }

// describe returns the values that a field accepts.
func (f field) describe() string {
	choice := "`" + strings.Join(f.values, "`, `") + "`"
	anchor := "(#" + strings.ReplaceAll(f.path, ".", "") + ")"
	isList := f.typ.Kind() == reflect.Slice
	switch element := f.element(); {
	case f.isByZone():
		return "object by zone"
	case element.Kind() == reflect.Struct && isList:
		return "list of [objects]" + anchor
	case element.Kind() == reflect.Struct:
		return "[object]" + anchor
	case element == reflect.TypeFor[scenarios.Role]() && f.typ.Elem() != element:
		return "list of lists of roles"
	case element == reflect.TypeFor[scenarios.Role]():
		return "list of [roles](scenarios.md#roles)"
	case element.Kind() == reflect.Map && f.values != nil:
		return "object whose values are " + choice
	case element.Kind() == reflect.Map:
		return "object of strings"
	case f.path == "tolerances", f.path == "granted.tolerances":
		return "list of [tolerances](tolerances.md)"
	case f.path == "granted.except":
		return "list of [properties](properties.md)"
	case element == reflect.TypeFor[run.Kind]() && isList:
		return "list of kinds of faults"
	case element == reflect.TypeFor[run.Kind]():
		return "[kind of fault](faults.md)"
	case isList && f.prefix != "":
		return "list of names such as `" + f.prefix + "1`, or of numbers"
	case f.prefix != "":
		return "name such as `" + f.prefix + "1`, or " + f.describeNumber()
	case isList && f.values != nil:
		return "list of " + choice
	case isList:
		return "list of strings"
	case f.values != nil:
		return choice
	case element.Kind() == reflect.String:
		return "string"
	case element.Kind() == reflect.Bool:
		return "boolean"
	}
	return f.describeNumber()
}

func (f field) describeNumber() string {
	limit, noun := f.limit(f.typ), "integer"
	if f.isDuration() {
		noun = "duration"
	} else if f.typ.Kind() == reflect.Float64 {
		noun = "number"
	}
	minimum, maximum := "0", limit.Format(limit.Most, f.typ)
	switch {
	case f.signed:
		return fmt.Sprintf("%s, up to ±%s", noun, maximum)
	case limit.Least > 0 && f.positive:
		minimum = limit.Format(limit.Least, f.typ)
	case limit.Least > 0:
		minimum = "0, or " + limit.Format(limit.Least, f.typ)
	case limit.Most == 0:
		return "any " + noun
	case f.isDuration() && limit == scenarios.LimitOf("", f.typ):
		return noun
	case noun == "integer" && limit.Most == usualMaximum && !f.positive:
		return noun
	case f.positive && f.isDuration():
		return fmt.Sprintf("%s, up to %s", noun, maximum)
	case f.positive:
		minimum = "1"
	}
	return fmt.Sprintf("%s, %s to %s", noun, minimum, maximum)
}
