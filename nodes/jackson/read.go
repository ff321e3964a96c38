package jackson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"muster/nodes/jsonscan"
)

// Unmarshal reads JSON that a client sent as Jackson reads it into a Java object. into points to a struct whose fields
// have JSON names, to a map, a slice or a scalar, of plain Go types or of such as read themselves (json.Unmarshaler).
//
//   - A number or a boolean may come as a text, with blanks around; an empty one is 0 or false, as null is. A text may
//     come as a number or a boolean. A whole number loses its fraction, and one that is not 0 is true.
//   - Names count in their own case only. Of a name that comes twice the latter counts. Fields that are not named stay
//     as they are.
//   - A null in a map of texts drops its key. What stands behind the value does not matter.
//
// An error names the field and says what would be right, in one line.
func Unmarshal(text []byte, into any) error {
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	if !json.Valid(text) { // then it is no JSON, or something stands behind it
		var first json.RawMessage
		if err := json.NewDecoder(bytes.NewReader(text)).Decode(&first); err != nil {
			if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
				return errors.New("this is no JSON: it ends too early")
			}
			return fmt.Errorf("this is no JSON: %w", err)
		}
		text = first
	}
	return read(text, reflect.ValueOf(into).Elem())
}

// AsText is a JSON value as a text: that of a number or of a word, null included; empty for an object and a list
// (Jackson: JsonNode.asText).
func AsText(value json.RawMessage) string {
	value = bytes.TrimSpace(value)
	if len(value) == 0 || value[0] == '{' || value[0] == '[' {
		return ""
	}
	var text string
	_ = readScalar(value, reflect.ValueOf(&text).Elem()) // any scalar is a text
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
		return wanted(text, wants[into.Kind()])
	}
	return readScalar(text, into)
}

// within says in which field or element something is wrong.
func within(place string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", place, err)
}

// wanted says what was found in the place of something else.
func wanted(text []byte, what string) error { return fmt.Errorf("want %s, got %.40s", what, text) }

func readObject(text []byte, into reflect.Value) error {
	if text[0] != '{' {
		return wanted(text, "an object")
	}
	fields := fieldsOf(into.Type())
	values := make([][]byte, len(fields.names))
	s := jsonscan.New(text)
	for name := range s.Object(fields.names) {
		values[slices.Index(fields.names, name)] = s.Value()
	}
	if !s.Ended() { // it is no plain JSON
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

// fields are those of a type of structs that have JSON names, embedded structs' included.
type fields struct {
	names  []string
	places [][]int
}

// known holds the fields of each type that was read.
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
	if texts, can := into.Addr().Interface().(*map[string]string); can { // as nearly all are
		s := jsonscan.New(text)
		if read := s.Texts(); s.Ended() {
			*texts = read
			return nil
		}
	}
	if text[0] != '{' {
		return wanted(text, "an object")
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return err
	}
	into.Set(reflect.MakeMapWithSize(into.Type(), len(members)))
	for name, member := range members {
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
		return wanted(text, "a list")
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

// wants says what scalars are read from.
var wants = map[reflect.Kind]string{
	reflect.String: "a text", reflect.Bool: "true or false", reflect.Float64: "a number", reflect.Float32: "a number",
	reflect.Int: "a whole number of 32 bits", reflect.Int64: "a whole number of 64 bits",
}

// readScalar reads a text, a number or a boolean as any of them.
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
		return wanted(text, wants[into.Kind()])
	}
	return nil
}

// boolean reads true or false, or a whole number of any length.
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

// whole reads a whole number; that of a number, not of a text, may have a fraction, which is cut off.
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
