package scenarios

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/tailscale/hujson"

	"muster/model/spelling"
)

// document is JSON with comments and trailing commas, and the offset of each value. Values are identified by paths such
// as plan[0].fault.kind. Paths of durations omit _ns.
type document struct {
	text []byte
	at   map[string]int
	// wrong holds the errors in the order of the text.
	wrong []error
}

// decodeDocument decodes text into value, which must be a pointer. Keys are case-insensitive, and unknown ones are
// errors. A duration may be a string under its key without _ns.
func decodeDocument(text []byte, value any) (*document, error) {
	d := &document{text: text, at: map[string]int{}}
	parsed, err := hujson.Parse(text)
	if err != nil {
		return d, d.syntaxError(err)
	}
	d.decode(&parsed, reflect.ValueOf(value).Elem(), "")
	return d, errors.Join(d.wrong...)
}

// complain records an error about the value at a path.
func (d *document) complain(path string, format string, arguments ...any) {
	d.wrong = append(d.wrong, d.locate(path, fmt.Errorf(format, arguments...)))
}

// locate prefixes an error with a value's line, column and path. For an absent value it uses the position of the
// nearest enclosing one.
func (d *document) locate(path string, err error) error {
	known := path
	for {
		if at, there := d.at[known]; there || known == "" {
			line, column := lineAndColumn(d.text, at)
			if path != "" {
				path = " " + path + ":"
			}
			return fmt.Errorf("line %d, column %d:%s %w", line, column, path, err)
		}
		known = known[:max(0, strings.LastIndexAny(known, ".["))]
	}
}

// lineAndColumn converts a byte offset to a line and a column in characters, both from 1.
func lineAndColumn(text []byte, at int) (line, column int) {
	before := string(text[:at])
	return 1 + strings.Count(before, "\n"), 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])
}

// quotes are the characters that word processors and chats substitute for JSON's quotes.
const quotes = "“”„‟«»‘’‚'`´"

// syntaxError rewords an error of hujson, with hints for common mistakes.
func (d *document) syntaxError(err error) error {
	var line, column int
	if _, scanErr := fmt.Sscanf(err.Error(), "hujson: line %d, column %d:", &line, &column); scanErr != nil {
		return err
	}
	_, what, _ := strings.Cut(err.Error(), ": line")
	_, what, _ = strings.Cut(what, ": ")
	at := column - 1
	for rest := d.text; line > 1; line-- {
		end := bytes.IndexByte(rest, '\n') + 1
		at, rest = at+end, rest[end:]
	}
	if bytes.HasPrefix(d.text[at:], []byte("```")) {
		what = "``` is a Markdown code fence; remove these lines"
	} else if found, _ := utf8.DecodeRune(d.text[at:]); strings.ContainsRune(quotes, found) {
		what = fmt.Sprintf("%c is not a JSON quote; use \" (word processors and chat programs replace it)", found)
	}
	if strings.Contains(what, "after top-level value") {
		what = "unexpected text after the scenario; put several scenarios in an array"
	}
	line, column = lineAndColumn(d.text, at)
	return fmt.Errorf("line %d, column %d: %s",
		line, column, strings.Replace(what, "unexpected EOF", "the text ends too early", 1))
}

// decode decodes one value and records its position.
func (d *document) decode(from *hujson.Value, into reflect.Value, path string) {
	d.at[path] = from.StartOffset
	switch value := from.Value.(type) {
	case *hujson.Object:
		switch into.Kind() {
		case reflect.Pointer:
			into.Set(reflect.New(into.Type().Elem()))
			d.decode(from, into.Elem(), path)
			return
		case reflect.Struct:
			d.decodeObject(value, into, path)
			return
		case reflect.Map:
			d.decodeMap(value, into, path)
			return
		}
	case *hujson.Array:
		if into.Kind() == reflect.Slice {
			into.Set(reflect.MakeSlice(into.Type(), len(value.Elements), len(value.Elements)))
			for i := range value.Elements {
				d.decode(&value.Elements[i], into.Index(i), fmt.Sprintf("%s[%d]", path, i))
			}
			return
		}
	case hujson.Literal:
		if value.Kind() == 'n' {
			return // null keeps the zero value
		}
		if number := value.Float(); value.Kind() == '0' && into.CanInt() && number == math.Trunc(number) &&
			math.Abs(number) < 1<<53 {
			into.SetInt(int64(number)) // also 5e9 and 3.0, as some programs write it
			return
		}
		err := json.Unmarshal(value, into.Addr().Interface())
		var mistyped *json.UnmarshalTypeError
		switch {
		case err == nil:
			return
		case !errors.As(err, &mistyped):
			d.complain(path, "%s: %w", value, err)
			return
		}
	}
	d.complain(path, "got %s, but the value must be %s",
		excerpt(d.text[from.StartOffset:from.EndOffset]), jsonTypeOf(into))
}

// excerpt returns the beginning of a text.
func excerpt(text []byte) string {
	first, _, more := strings.Cut(string(text), "\n")
	if runes := []rune(first); len(runes) > 30 {
		first, more = string(runes[:30]), true
	}
	if more {
		first += " …"
	}
	return first
}

// jsonTypeOf describes the JSON that a value accepts.
func jsonTypeOf(into reflect.Value) string {
	if _, text := into.Addr().Interface().(encoding.TextUnmarshaler); text {
		return "a string in quotes"
	}
	switch into.Kind() {
	case reflect.String:
		return "a string in quotes"
	case reflect.Bool:
		return "true or false"
	case reflect.Float64:
		return "a number"
	case reflect.Slice:
		return "a list: […]"
	case reflect.Struct, reflect.Map, reflect.Pointer:
		return "an object: {…}"
	}
	if into.Type() == reflect.TypeFor[time.Duration]() {
		return `a number of nanoseconds, or a string such as "15s" under the key without ` + nanoseconds
	}
	return "a whole number"
}

// nanoseconds is the suffix of the keys of durations.
const nanoseconds = "_ns"

// decodeObject reads the members of an object into the fields of a struct.
func (d *document) decodeObject(object *hujson.Object, into reflect.Value, path string) {
	seen := map[string]string{}
	for i := range object.Members {
		member := &object.Members[i]
		key := member.Name.Value.(hujson.Literal).String()
		written := strings.TrimPrefix(path+"."+key, ".")
		d.at[written] = member.Name.StartOffset
		field, name, asText := fieldOf(into, key)
		if !field.IsValid() {
			d.complain(written, "unknown field %q: %s", key, spelling.Hint(key, keysOf(into)))
			continue
		}
		if before, twice := seen[name]; twice {
			d.complain(written, "%s and %s set the same field; remove one",
				strings.TrimPrefix(path+"."+before, "."), written)
			continue
		}
		seen[name] = key
		at := strings.TrimPrefix(path+"."+strings.TrimSuffix(name, nanoseconds), ".")
		if asText {
			d.decodeDuration(&member.Value, field, at)
			continue
		}
		d.decode(&member.Value, field, at)
	}
}

// fieldOf returns the struct field for a key, and its JSON name. asText is true for a duration's key without _ns.
func fieldOf(into reflect.Value, key string) (field reflect.Value, name string, asText bool) {
	for _, f := range reflect.VisibleFields(into.Type()) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		short, counted := strings.CutSuffix(name, nanoseconds)
		switch {
		case name == "":
		case strings.EqualFold(name, key):
			return into.FieldByIndex(f.Index), name, false
		case counted && strings.EqualFold(short, key):
			return into.FieldByIndex(f.Index), name, true
		}
	}
	return reflect.Value{}, "", false
}

// keysOf returns the keys that an object may have, durations without their unit.
func keysOf(into reflect.Value) []string {
	var keys []string
	for _, f := range reflect.VisibleFields(into.Type()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			keys = append(keys, strings.TrimSuffix(name, nanoseconds))
		}
	}
	return keys
}

// decodeDuration decodes a duration such as "15s".
func (d *document) decodeDuration(from *hujson.Value, into reflect.Value, path string) {
	d.at[path] = from.StartOffset
	text, literal := from.Value.(hujson.Literal)
	if !literal || text.Kind() != '"' {
		d.complain(path, `got %s, but a duration must be a string such as "15s", or nanoseconds under the key %s`,
			excerpt(d.text[from.StartOffset:from.EndOffset]), path[strings.LastIndexByte(path, '.')+1:]+nanoseconds)
		return
	}
	duration, err := time.ParseDuration(strings.ReplaceAll(text.String(), " ", ""))
	if err != nil {
		d.complain(path, `invalid duration %q; use a form such as "15s", "1m30s" or "250ms"`, text.String())
		return
	}
	into.SetInt(int64(duration))
}

// decodeMap reads the members of an object into a map whose keys are text.
func (d *document) decodeMap(object *hujson.Object, into reflect.Value, path string) {
	into.Set(reflect.MakeMap(into.Type()))
	for i := range object.Members {
		member := &object.Members[i]
		key := member.Name.Value.(hujson.Literal).String()
		value := reflect.New(into.Type().Elem()).Elem()
		at := path + "." + key
		d.decode(&member.Value, value, at)
		d.at[at] = member.Name.StartOffset
		into.SetMapIndex(reflect.ValueOf(key).Convert(into.Type().Key()), value)
	}
}
