package jackson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"muster/nodes/jsonscan"
)

// Unmarshal decodes a client's JSON with Jackson's coercions. into points to a struct with JSON tags, a map, a slice, a
// scalar or a json.Unmarshaler.
//
//   - A number or boolean may be a string, which is trimmed. An empty string and null give 0 or false.
//   - A string may be a number or boolean. An integer loses its fraction, and a non-zero one is true.
//   - Names are case-sensitive, and the last duplicate wins. Absent fields keep their values.
//   - A null in a map of strings drops its key.
//   - Trailing data is ignored.
//
// An error is one line that names the field and the expected type.
func Unmarshal(text []byte, into any) error {
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	if !json.Valid(text) { // malformed, or followed by trailing data
		var first json.RawMessage
		if err := json.NewDecoder(bytes.NewReader(text)).Decode(&first); err != nil {
			if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
				return errors.New("invalid JSON: unexpected end of input")
			}
			return fmt.Errorf("invalid JSON: %w", err)
		}
		text = first
	}
	return read(text, reflect.ValueOf(into).Elem())
}

// AsText returns a JSON scalar or null as a string, and "" for an object or array (Jackson: JsonNode.asText).
func AsText(value json.RawMessage) string {
	value = bytes.TrimSpace(value)
	if len(value) == 0 || value[0] == '{' || value[0] == '[' {
		return ""
	}
	var text string
	_ = readScalar(value, reflect.ValueOf(&text).Elem()) // every scalar converts
	return text
}

// read reads valid JSON.
func read(text []byte, into reflect.Value) error {
	text = bytes.TrimSpace(text)
	if own, can := into.Addr().Interface().(json.Unmarshaler); can {
		return own.UnmarshalJSON(text)
	}
	if string(text) == "null" {
		into.SetZero()
		return nil
	}
	switch into.Kind() {
	case reflect.Pointer:
		value := reflect.New(into.Type().Elem())
		if err := read(text, value.Elem()); err != nil {
			return err
		}
		into.Set(value)
		return nil
	case reflect.Struct:
		return readObject(text, into)
	case reflect.Map:
		return readMap(text, into)
	case reflect.Slice:
		return readList(text, into)
	}
	if text[0] == '{' || text[0] == '[' {
		return typeError(text, typeNames[into.Kind()])
	}
	return readScalar(text, into)
}

// within prefixes an error with its field or element.
func within(place string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", place, err)
}

// typeError returns the error for a value of the wrong type.
func typeError(text []byte, what string) error {
	return fmt.Errorf("must be %s, got %.40s", what, text)
}

func readObject(text []byte, into reflect.Value) error {
	if text[0] != '{' {
		return typeError(text, "an object")
	}
	fields := fieldsOf(into.Type())
	values := make([][]byte, len(fields.names))
	s := jsonscan.New(text)
	for name := range s.Object(fields.names) {
		values[slices.Index(fields.names, name)] = s.Value()
	}
	if !s.Ended() { // the fast path gave up
		var members map[string]json.RawMessage
		if err := json.Unmarshal(text, &members); err != nil {
			return err
		}
		for i, name := range fields.names {
			values[i] = members[name]
		}
	}
	for i, value := range values {
		if value == nil {
			continue
		}
		if err := read(value, into.FieldByIndex(fields.places[i])); err != nil {
			return within(fields.names[i], err)
		}
	}
	return nil
}

// fields lists a struct's tagged fields, including embedded ones.
type fields struct {
	names  []string
	places [][]int
}

// known caches fields by type.
var known sync.Map

func fieldsOf(t reflect.Type) fields {
	if found, ok := known.Load(t); ok {
		return found.(fields)
	}
	var f fields
	for _, field := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" && field.IsExported() {
			f.names, f.places = append(f.names, name), append(f.places, field.Index)
		}
	}
	known.Store(t, f)
	return f
}

func readMap(text []byte, into reflect.Value) error {
	if texts, can := into.Addr().Interface().(*map[string]string); can { // the common case
		s := jsonscan.New(text)
		if read := s.Texts(); s.Ended() {
			*texts = read
			return nil
		}
	}
	if text[0] != '{' {
		return typeError(text, "an object")
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return err
	}
	into.Set(reflect.MakeMapWithSize(into.Type(), len(members)))
	for _, name := range slices.Sorted(maps.Keys(members)) { // so that the same input gives the same error
		member := members[name]
		if string(member) == "null" && into.Type().Elem().Kind() == reflect.String {
			continue
		}
		value := reflect.New(into.Type().Elem()).Elem()
		if err := read(member, value); err != nil {
			return within(strconv.Quote(name), err)
		}
		into.SetMapIndex(reflect.ValueOf(name).Convert(into.Type().Key()), value)
	}
	return nil
}

func readList(text []byte, into reflect.Value) error {
	if text[0] != '[' {
		return typeError(text, "an array")
	}
	var elements []json.RawMessage
	if err := json.Unmarshal(text, &elements); err != nil {
		return err
	}
	into.Set(reflect.MakeSlice(into.Type(), len(elements), len(elements)))
	for i, element := range elements {
		if err := read(element, into.Index(i)); err != nil {
			return within("element "+strconv.Itoa(i+1), err)
		}
	}
	return nil
}

// typeNames describes each scalar type for error messages.
var typeNames = map[reflect.Kind]string{
	reflect.String: "a string", reflect.Bool: "true or false", reflect.Float64: "a number", reflect.Float32: "a number",
	reflect.Int: "a 32-bit integer", reflect.Int64: "a 64-bit integer",
}

// readScalar coerces a JSON scalar to the type of into.
func readScalar(text []byte, into reflect.Value) error {
	word, quoted := string(text), text[0] == '"'
	if quoted {
		s := jsonscan.New(text)
		if word = s.Text(); !s.Ended() { // it has escapes
			if err := json.Unmarshal(text, &word); err != nil {
				return err
			}
		}
	}
	if into.Kind() == reflect.String {
		into.SetString(word)
		return nil
	}
	if quoted {
		word = Trim(word)
		if word == "" || word == "null" {
			into.SetZero()
			return nil
		}
	}
	fits := false
	switch into.Kind() {
	case reflect.Bool:
		var value bool
		value, fits = boolean(word, quoted)
		into.SetBool(value)
	case reflect.Float32, reflect.Float64:
		value, err := ParseDouble(word)
		into.SetFloat(value)
		fits = err == nil
	case reflect.Int:
		var value int64
		value, fits = whole(word, quoted, 32)
		into.SetInt(value)
	case reflect.Int64:
		var value int64
		value, fits = whole(word, quoted, 64)
		into.SetInt(value)
	default:
		return fmt.Errorf("jackson: cannot read into a %v", into.Type())
	}
	if !fits {
		return typeError(text, typeNames[into.Kind()])
	}
	return nil
}

// boolean parses true, false or an integer of any length.
func boolean(word string, quoted bool) (value, is bool) {
	switch word {
	case "true", "True", "TRUE":
		return true, quoted || word == "true"
	case "false", "False", "FALSE":
		return false, quoted || word == "false"
	}
	digits := strings.TrimPrefix(word, "-")
	return digits != "0", !quoted && strings.Trim(digits, "0123456789") == ""
}

// whole parses an integer. It truncates a fraction, unless the value was quoted.
func whole(word string, quoted bool, bits int) (int64, bool) {
	if n, err := strconv.ParseInt(word, 10, bits); err == nil {
		return n, true
	}
	number, err := strconv.ParseFloat(word, 64)
	limit := math.Ldexp(1, bits-1)
	if err != nil || quoted || number < -limit || number >= limit {
		return 0, false
	}
	return int64(number), true
}
