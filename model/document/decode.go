package document

import (
	"encoding"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"
)

const (
	// nanoseconds is the suffix of a key whose duration is a number.
	nanoseconds = "_ns"
	// schemaKey names the file's schema for editors.
	schemaKey = "$schema"
)

// Decode stores the document in the value that into points to, and returns [Document.Err]. It fills structs, maps with
// string keys, slices, pointers, strings, numbers and booleans.
//
//   - Keys are the names in json tags, in any letter case. An unknown or repeated key is an error, except "$schema".
//   - A tag such as key:"actions" gives a field a second key, which errors use. Only one of the two may be set.
//   - A time.Duration is text such as "15s". If its tag ends in _ns, that key takes nanoseconds, and the key without
//     the suffix takes text.
//   - An encoding.TextUnmarshaler gets strings. If it is a slice, it accepts a list as well.
//   - A map of strings also takes numbers and booleans, as they are written.
//   - With the tag nested:"true", such a map also takes objects, whose keys it joins with dots, and lists, as JSON.
//   - With a tag such as prefix:"n", a whole number or a list of them also takes names: n2 is 2.
//   - A tag such as also:"duration" gives a field a key that is accepted, but never shown.
//   - With the tag single:"true", a list also takes one element without brackets. So do the lists in it.
//   - With the tag keyed:"true", a list of structs with two fields also takes an object from the first to the second.
//   - A tag such as flat:"nodes" names keys of a struct that may also stand beside it, and flat:"*" all of them. A
//     scalar in place of such a struct sets its first field.
//   - A tag such as example:"0.5" completes the error for a value of the wrong type. The tag hint adds advice.
//   - null is an error for a number, for a duration and in a list. Elsewhere it leaves the value unchanged.
func (d *Document) Decode(into any) error {
	d.into = reflect.TypeOf(into)
	d.decode(d.root, reflect.ValueOf(into).Elem(), "")
	d.refused = len(d.wrong)
	return d.Err()
}

// decode decodes one value and records its position.
func (d *Document) decode(from *value, into reflect.Value, path string) {
	d.at[path] = from.position
	if from.kind == kindNull && !isNumber(into.Type()) {
		return
	}
	into = allocated(into)
	isText := from.kind == kindString || from.plain
	switch unmarshaler, unmarshals := into.Addr().Interface().(encoding.TextUnmarshaler); {
	case unmarshals && isText:
		if err := unmarshaler.UnmarshalText([]byte(from.text)); err != nil {
			d.Errorf(path, "%s: %w", d.describe(from), err)
		}
	case into.Type() == reflect.TypeFor[time.Duration]():
		d.decodeDuration(from, into, path, "")
	case from.kind == kindObject && into.Kind() == reflect.Struct:
		d.decodeStruct(from, into, path)
	case from.kind == kindObject && into.Kind() == reflect.Map:
		d.decodeMap(from, into, path)
	case from.kind == kindList && into.Kind() == reflect.Slice:
		d.decodeList(from, into, path, d.decode)
	case isText && into.Kind() == reflect.String:
		into.SetString(from.text)
	case from.kind == kindNumber && isNumber(into.Type()):
		d.decodeNumber(from, into, path)
	case from.kind == kindObject && into.Kind() == reflect.Slice && into.Type().Elem().Kind() == reflect.Struct:
		d.Errorf(path,
			`got an object, but the value must be a list: start each entry with "- ", or enclose them in […]`)
	case into.Kind() == reflect.Struct && len(d.fieldsOf(into.Type())) <= fewKeys:
		var keys []string
		for _, f := range d.fieldsOf(into.Type()) {
			keys = append(keys, f.keys[0]+": …")
		}
		d.Errorf(path, "got %s, but the value must be an object: {%s}", d.describe(from), strings.Join(keys, ", "))
	case from.kind == kindString && holdsTexts(into.Type()): // headers, variables or a command, which may be secret
		d.Errorf(path, "got a string, but the value must be %s", expected(into.Type()))
	default:
		truth, known := truths[strings.ToLower(from.text)]
		if known && into.Kind() == reflect.Bool && (from.kind == kindBool || from.plain) {
			into.SetBool(truth)
			return
		}
		d.Errorf(path, "got %s, but the value must be %s", d.describe(from), expected(into.Type()))
	}
}

// holdsTexts reports whether a type is a list or a map of plain strings.
func holdsTexts(t reflect.Type) bool {
	isCollection := t.Kind() == reflect.Map || t.Kind() == reflect.Slice
	return isCollection && t.Elem() == reflect.TypeFor[string]()
}

// fewKeys is how many keys of an object an error lists.
const fewKeys = 4

// allocated points a pointer at a new value, and returns that. It returns any other value unchanged.
func allocated(v reflect.Value) reflect.Value {
	if v.Kind() != reflect.Pointer {
		return v
	}
	v.Set(reflect.New(v.Type().Elem()))
	return v.Elem()
}

// truths holds the booleans of JSON and of YAML 1.1.
var truths = map[string]bool{"true": true, "yes": true, "on": true, "false": false, "no": false, "off": false}

// isNumber reports whether a type is a number, or a pointer to one.
func isNumber(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return reflect.Int <= t.Kind() && t.Kind() <= reflect.Float64
}

// describe returns a value for an error message.
func (d *Document) describe(v *value) string {
	switch {
	case v.kind == kindNull && v.text == "":
		return "no value"
	case v.kind == kindNull || v.kind == kindBool:
		return v.text
	case v.kind == kindList:
		return "a list"
	case v.kind == kindObject:
		return "an object"
	case v.kind == kindNumber && d.Secret:
		return "a number"
	case v.kind == kindNumber:
		return shortened(v.text, 30)
	case d.Secret:
		return "a string"
	}
	return strconv.Quote(shortened(v.text, 30))
}

// expected describes the values that a type accepts.
func expected(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return expected(t.Elem())
	case reflect.String:
		return "a string in quotes"
	case reflect.Bool:
		return "true or false"
	case reflect.Float32, reflect.Float64:
		return "a number"
	case reflect.Slice:
		return "a list: […]"
	case reflect.Struct, reflect.Map:
		return "an object: {…}"
	}
	return "a whole number"
}

// decodeNumber accepts 5e9 and 3.0 as whole numbers, since some programs write them so.
func (d *Document) decodeNumber(from *value, into reflect.Value, path string) {
	text := strings.ReplaceAll(from.text, "_", "")
	if digits := strings.TrimLeft(text, "+-"); len(digits) > 2 && digits[0] == '0' &&
		strings.Trim(digits, "0123456789") == "" {
		d.Errorf(path, "%s is octal in some versions of YAML; remove the leading zero", d.describe(from))
		return
	}
	number, err := strconv.ParseFloat(text, 64)
	if signed, intErr := strconv.ParseInt(text, 0, 64); intErr == nil {
		number, err = float64(signed), nil
		if into.CanInt() && !into.OverflowInt(signed) {
			into.SetInt(signed)
			return
		}
	}
	if unsigned, err := strconv.ParseUint(text, 0, 64); err == nil && into.CanUint() && !into.OverflowUint(unsigned) {
		into.SetUint(unsigned)
		return
	}
	exact := math.Abs(number) < 1<<53
	switch {
	case err != nil && !math.IsInf(number, 0), !into.CanFloat() && number != math.Trunc(number):
		d.Errorf(path, "got %s, but the value must be %s", d.describe(from), expected(into.Type()))
	case into.CanFloat() && err == nil:
		into.SetFloat(number)
	case into.CanInt() && exact && !into.OverflowInt(int64(number)):
		into.SetInt(int64(number))
	case into.CanUint() && exact && number >= 0 && !into.OverflowUint(uint64(number)):
		into.SetUint(uint64(number))
	case into.CanUint():
		d.Errorf(path, "got %s, but the value must be 0 to %d, written in full", d.describe(from),
			uint64(math.MaxUint64)>>(64-into.Type().Bits()))
	case into.CanInt() && math.Abs(number) < float64(uint64(1)<<(into.Type().Bits()-1)):
		into.SetInt(int64(number)) // inexact, but so large that only its size matters
	default:
		d.Errorf(path, "%s is out of the range of a %d-bit number", d.describe(from), into.Type().Bits())
	}
}

// decodeDuration decodes a duration such as "15s", or 0. numeric is the key that takes nanoseconds, if there is one.
func (d *Document) decodeDuration(from *value, into reflect.Value, path, numeric string) {
	d.at[path] = from.position
	into = allocated(into)
	duration, err := time.ParseDuration(strings.ReplaceAll(from.text, " ", ""))
	switch {
	case err == nil:
		into.SetInt(int64(duration))
	case from.kind == kindString:
		d.Errorf(path, `invalid duration %s; use a form such as "15s", "1m30s" or "250ms"`, d.describe(from))
	case numeric != "":
		d.Errorf(path, `got %s, but a duration must be a string such as "15s", or nanoseconds under the key %s`,
			d.describe(from), numeric)
	default:
		d.Errorf(path, `got %s, but a duration must be a string such as "15s"`, d.describe(from))
	}
}

func (d *Document) decodeList(from *value, into reflect.Value, path string, each func(*value, reflect.Value, string)) {
	into.Set(reflect.MakeSlice(into.Type(), len(from.elements), len(from.elements)))
	for i, element := range from.elements {
		at := fmt.Sprintf("%s[%d]", path, i)
		if element.kind == kindNull {
			d.at[at] = element.position
			d.Errorf(at, "got %s, but the value must be %s", d.describe(element), expected(into.Type().Elem()))
			continue
		}
		each(element, into.Index(i), at)
	}
}

// below returns the path of an object's member.
func below(path, key string) string { return strings.TrimPrefix(path+"."+key, ".") }

// Keys returns the keys that set a struct's field, without the suffix _ns. The first is the one to show and to write.
// It returns nil for a field without a name in its json tag.
func Keys(f reflect.StructField) []string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	if name == "" || name == "-" {
		return nil
	}
	name = strings.TrimSuffix(name, nanoseconds)
	if preferred := f.Tag.Get("key"); preferred != "" {
		return []string{preferred, name}
	}
	return []string{name}
}

// field is a field of a struct with its Keys.
type field struct {
	keys []string
	// numeric is true if a key may have the suffix _ns.
	numeric bool
	// nested is true for a map that takes nested objects.
	nested bool
	// prefix begins the names that stand for numbers.
	prefix string
	index  []int
	typ    reflect.Type
	tag    reflect.StructTag
}

// fieldsOf returns the tagged fields of a struct, including embedded ones.
func fieldsOf(t reflect.Type) []field {
	var fields []field
	for _, f := range reflect.VisibleFields(t) {
		if keys := Keys(f); keys != nil {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			numeric, nested := strings.HasSuffix(name, nanoseconds), f.Tag.Get("nested") == "true"
			keys = append(keys, strings.Fields(f.Tag.Get("also"))...)
			fields = append(fields, field{keys, numeric, nested, f.Tag.Get("prefix"), f.Index, f.Type, f.Tag})
		}
	}
	return fields
}

func (d *Document) decodeStruct(from *value, into reflect.Value, path string) {
	fields := d.fieldsOf(into.Type())
	members, moved := d.regrouped(d.corrected(from, fields, path), fields)
	for _, key := range moved {
		d.set[below(path, key)] = true
	}
	seen := map[string]string{}
	for _, m := range members {
		if m.mistake != nil {
			d.at[m.mistake.path] = m.position
			d.Errorf(m.mistake.path, "unknown field %q: %s", m.mistake.key, m.mistake.hint)
		}
		f, suffixed, found := fieldFor(fields, m.key)
		if !found {
			continue
		}
		d.at[below(path, m.key)] = m.position
		key := f.keys[0]
		if before, twice := seen[key]; twice {
			d.repeated(path, before, m.key)
			continue
		}
		seen[key], d.set[below(path, key)] = m.key, m.value.kind != kindNull
		at, errs := below(path, key), len(d.wrong)
		d.decodeField(f.listed(m.value), into.FieldByIndex(f.index), at, f, suffixed)
		isRefused := len(d.wrong) > errs && d.wrongPaths[errs] == at
		if example := f.tag.Get("example"); example != "" && isRefused {
			d.wrong[errs] = fmt.Errorf("%w, such as %s", d.wrong[errs], example)
		}
		if hint := f.tag.Get("hint"); hint != "" && isRefused {
			d.wrong[errs] = fmt.Errorf("%w; %s", d.wrong[errs], hint)
		}
	}
}

// fieldsOf is like the function, with a cache.
func (d *Document) fieldsOf(t reflect.Type) []field {
	if _, known := d.fields[t]; !known {
		d.fields[t] = fieldsOf(t)
	}
	return d.fields[t]
}

// decodeField decodes the value of a struct's field. suffixed says whether its key has the suffix _ns.
func (d *Document) decodeField(from *value, into reflect.Value, path string, f field, suffixed bool) {
	switch {
	case f.nested:
		d.decode(from.flattened(), into, path)
	case f.prefix != "":
		d.decodeNumbered(from, into, path, f.prefix)
	case !f.numeric:
		d.decode(from, into, path)
	case !suffixed:
		d.decodeDuration(from, into, path, f.keys[0]+nanoseconds)
	case from.kind == kindNumber:
		d.at[path] = from.position
		d.decodeNumber(from, allocated(into), path)
	default:
		d.at[path] = from.position
		d.Errorf(path, `got %s, but the value must be a number of nanoseconds, or a string such as "15s" under the `+
			"key without %s", d.describe(from), nanoseconds)
	}
}

// repeated records the error for a key that sets the same field of the object at path as an earlier key.
func (d *Document) repeated(path, before, key string) {
	switch written := below(path, key); {
	case before != key:
		d.Errorf(written, "%s and %s set the same field; remove one", below(path, before), written)
	case strings.HasSuffix(path, "]"):
		d.Errorf(written, `this field is set twice; if the list's next entry begins here, put "- " before it, `+
			"or braces around it")
	default:
		d.Errorf(written, "this field is set twice; remove one")
	}
}

// fieldFor returns the field that a key sets, and whether the key has the suffix _ns.
func fieldFor(fields []field, key string) (_ field, suffixed, found bool) {
	for _, f := range fields {
		for _, name := range f.keys {
			suffixed := f.numeric && strings.EqualFold(name+nanoseconds, key)
			if suffixed || strings.EqualFold(name, key) {
				return f, suffixed, true
			}
		}
	}
	return field{}, false, false
}

var stringType = reflect.TypeFor[string]()

func (d *Document) decodeMap(from *value, into reflect.Value, path string) {
	into.Set(reflect.MakeMap(into.Type()))
	for _, m := range from.members {
		if m.key == schemaKey {
			continue
		}
		key, element := reflect.ValueOf(m.key).Convert(into.Type().Key()), reflect.New(into.Type().Elem()).Elem()
		at := below(path, shortened(m.key, 200))
		switch v, isText := m.value, element.Type() == stringType; {
		case isText && (v.kind == kindNumber || v.kind == kindBool):
			element.SetString(v.text)
		case isText && len(v.members) > 0 && !d.Secret:
			d.at[at] = v.position
			d.Errorf(at, "got an object, but the value must be a string; write a nested key with dots, as in %s",
				shortened(m.key+"."+v.members[0].key, 200))
		default:
			d.decode(m.value, element, at)
		}
		d.at[at] = m.position
		if before := into.MapIndex(key); before.IsValid() &&
			!reflect.DeepEqual(before.Interface(), element.Interface()) {
			d.Errorf(at, "this key is set twice, with different values; remove one")
		}
		into.SetMapIndex(key, element)
	}
}
