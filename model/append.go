package model

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// AppendJSON appends the record as one history line, without the newline. The bytes are what encoding/json writes with
// HTML escaping off. It fails on a weight that JSON cannot represent.
//
// It is written by hand because a workload writes two records per operation, and reflection costs as much as the
// request itself.
func (r Record) AppendJSON(to []byte) ([]byte, error) {
	to = append(to, '{')
	if r.T != 0 {
		to = append(to, `"t":`...)
		to = append(strconv.AppendInt(to, int64(r.T), 10), ',')
	}
	to = append(to, `"client":`...)
	to = appendString(to, r.Client)
	to = appendNumber(to, "op", r.Op)
	to = appendNumber(to, "repeats", r.Repeats)
	to = appendField(to, "phase", string(r.Phase))
	to = appendField(to, "call", string(r.Call))
	to = appendSome(to, "node", r.Node)
	if r.Service != (Service{}) {
		to = appendField(to, "service", r.Service.String())
	}
	if r.Ephemeral {
		to = append(to, `,"ephemeral":true`...)
	}
	var err error
	if r.Instance != nil {
		to = append(to, `,"instance":`...)
		if to, err = r.Instance.appendJSON(to); err != nil {
			return to, err
		}
	}
	to = appendSome(to, "read", string(r.Read))
	if r.Instances != nil {
		if to, err = appendInstances(to, "instances", r.Instances); err != nil {
			return to, err
		}
	}
	if len(r.Skipped) > 0 {
		if to, err = appendInstances(to, "skipped", r.Skipped); err != nil {
			return to, err
		}
	}
	if len(r.Unchanged) > 0 {
		before := `,"unchanged":[`
		for _, service := range r.Unchanged {
			to, before = appendString(append(to, before...), service.String()), ","
		}
		to = append(to, ']')
	}
	if r.Filter != (Filter{}) {
		if to, err = appendPlain(to, "filter", r.Filter); err != nil {
			return to, err
		}
	}
	if r.Settings != nil {
		if to, err = appendPlain(to, "settings", r.Settings); err != nil {
			return to, err
		}
	}
	if len(r.Names) > 0 {
		if to, err = appendPlain(to, "names", r.Names); err != nil {
			return to, err
		}
	}
	if r.Data != nil {
		if to, err = appendPlain(to, "data", r.Data); err != nil {
			return to, err
		}
	}
	to = appendNumber(to, "status", int64(r.Status))
	to = appendSome(to, "error", r.Error)
	if r.Malformed {
		to = append(to, `,"malformed":true`...)
	}
	if r.NotRegistered {
		to = append(to, `,"not_registered":true`...)
	}
	if r.Canceled {
		to = append(to, `,"canceled":true`...)
	}
	to = appendSome(to, "body", r.Body)
	to = appendNumber(to, "took_ns", int64(r.Took))
	if len(r.Entries) > 0 {
		if to, err = appendPlain(to, "entries", r.Entries); err != nil {
			return to, err
		}
	}
	return append(to, '}'), nil
}

// appendInstances appends a comma and a field with a list.
func appendInstances(to []byte, name string, instances []Instance) (_ []byte, err error) {
	to = append(append(append(to, `,"`...), name...), `":[`...)
	for i := range instances {
		if i > 0 {
			to = append(to, ',')
		}
		if to, err = instances[i].appendJSON(to); err != nil {
			return to, err
		}
	}
	return append(to, ']'), nil
}

func (i *Instance) appendJSON(to []byte) ([]byte, error) {
	to = append(to, `{"ip":`...)
	to = appendString(to, i.IP)
	to = append(to, `,"port":`...)
	to = strconv.AppendInt(to, int64(i.Port), 10)
	to = appendField(to, "cluster", i.Cluster)
	to = append(to, `,"weight":`...)
	if whole := int64(i.Weight); whole != 0 && float64(whole) == i.Weight && -1e15 < i.Weight && i.Weight < 1e15 {
		to = strconv.AppendInt(to, whole, 10)
	} else if 1e-6 <= i.Weight && i.Weight < 1e21 { // encoding/json writes no exponent then
		to = strconv.AppendFloat(to, i.Weight, 'f', -1, 64)
	} else {
		weight, err := json.Marshal(i.Weight)
		if err != nil {
			return to, fmt.Errorf("weight of %s: %w", i.Key(), err)
		}
		to = append(to, weight...)
	}
	to = append(to, `,"healthy":`...)
	to = strconv.AppendBool(to, i.Healthy)
	to = append(to, `,"enabled":`...)
	to = strconv.AppendBool(to, i.Enabled)
	to = append(to, `,"ephemeral":`...)
	to = strconv.AppendBool(to, i.Ephemeral)
	if len(i.Metadata) > 0 {
		to = appendMetadata(to, i.Metadata)
	}
	return append(to, '}'), nil
}

// appendMetadata appends a comma and a field with metadata, which must not be empty.
func appendMetadata(to []byte, metadata map[string]string) []byte {
	pairs := make([][2]string, 0, 8) // on the stack
	for key, value := range metadata {
		pairs = append(pairs, [2]string{key, value})
	}
	if len(pairs) > 1 {
		slices.SortFunc(pairs, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
	}
	before := `,"metadata":{`
	for _, pair := range pairs {
		to = append(appendString(append(to, before...), pair[0]), ':')
		to = appendString(to, pair[1])
		before = ","
	}
	return append(to, '}')
}

// appendPlain appends a comma and a field, whose value encoding/json encodes with HTML escaping off.
func appendPlain(to []byte, name string, value any) ([]byte, error) {
	buffer := bytes.NewBuffer(append(append(append(to, `,"`...), name...), `":`...))
	encoder := json.NewEncoder(buffer)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return to, err
	}
	return bytes.TrimSuffix(buffer.Bytes(), []byte("\n")), nil
}

// appendField appends a comma and a string field. appendSome and appendNumber omit zero values.
func appendField(to []byte, name, value string) []byte {
	to = append(append(append(to, `,"`...), name...), `":`...)
	return appendString(to, value)
}

func appendSome(to []byte, name, value string) []byte {
	if value == "" {
		return to
	}
	return appendField(to, name, value)
}

func appendNumber(to []byte, name string, value int64) []byte {
	if value == 0 {
		return to
	}
	to = append(append(append(to, `,"`...), name...), `":`...)
	return strconv.AppendInt(to, value, 10)
}

func appendString(to []byte, text string) []byte {
	to = append(to, '"')
	clean := 0 // text[:clean] is already written
	for i := 0; i < len(text); {
		c := text[i]
		if c >= ' ' && c != '"' && c != '\\' && c < utf8.RuneSelf {
			i++
			continue
		}
		char, size := utf8.DecodeRuneInString(text[i:])
		to = append(to, text[clean:i]...)
		to = appendCharacter(to, text[i:i+size], char, size)
		i += size
		clean = i
	}
	return append(append(to, text[clean:]...), '"')
}

// appendCharacter appends one character, escaped if necessary.
func appendCharacter(to []byte, text string, char rune, size int) []byte {
	const digits = "0123456789abcdef"
	switch {
	case char == '"' || char == '\\':
		return append(to, '\\', byte(char))
	case char == '\n':
		return append(to, '\\', 'n')
	case char == '\r':
		return append(to, '\\', 'r')
	case char == '\t':
		return append(to, '\\', 't')
	case char == '\b':
		return append(to, '\\', 'b')
	case char == '\f':
		return append(to, '\\', 'f')
	case char < ' ':
		return append(to, '\\', 'u', '0', '0', digits[char>>4], digits[char&15])
	case char == utf8.RuneError && size == 1:
		return utf8.AppendRune(to, utf8.RuneError)
	case char == '\u2028' || char == '\u2029': // they end lines in JavaScript
		return append(to, '\\', 'u', '2', '0', '2', digits[char&15])
	}
	return append(to, text...)
}
