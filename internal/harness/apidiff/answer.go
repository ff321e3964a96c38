package apidiff

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/base/visible"
	"muster/internal/base/words"
)

// answer is what a client got for a step.
type answer struct {
	// at is when the step began.
	at time.Duration
	// failure says why there is no response.
	failure string
	// status is that of an HTTP response.
	status int
	// headers holds HTTP headers, or the type and the status of a gRPC response.
	headers map[string]string
	// body is JSON or text, with aliases for the ids and ports of the sequence's connections.
	body string
}

// mismatch is a field in which two answers differ, and its two values as JSON.
type mismatch struct{ field, base, changed string }

// firstMismatches returns the first step with different answers, or -1. Steps that only one side has run do not count.
func firstMismatches(base, changed []answer) (int, []mismatch) {
	for at := range min(len(base), len(changed)) {
		if found := mismatches(base[at], changed[at]); len(found) > 0 {
			return at, found
		}
	}
	return -1, nil
}

// mismatches returns how two answers differ, the most telling field first.
func mismatches(base, changed answer) (found []mismatch) {
	switch {
	case base.failure != changed.failure:
		return []mismatch{{"answer", base.summary(), changed.summary()}}
	case base.status != changed.status:
		return []mismatch{{"status", base.summary(), changed.summary()}}
	}
	if base.body != changed.body {
		found = compare("", parse(base.body), parse(changed.body))
	}
	for _, name := range union(base.headers, changed.headers) {
		if a, b := base.headers[name], changed.headers[name]; a != b {
			found = append(found, mismatch{"header " + name, strconv.Quote(a), strconv.Quote(b)})
		}
	}
	return found
}

// summary returns the whole answer, apart from its headers.
func (a answer) summary() string {
	switch {
	case a.failure != "":
		return a.failure
	case a.status != 0:
		return strconv.Itoa(a.status) + " " + encode(parse(a.body))
	}
	return encode(parse(a.body))
}

// volatile names the members whose values the API leaves open: times, the machine's load, and the state of Raft.
var volatile = []string{
	"lastRefTime", "lastUpdatedTime", "lastBeat", "lastActiveTime", "createTime", "timestamp", "cpu", "load", "mem",
	"extendInfo",
}

// times matches the times within texts: ISO 8601, Java's Date.toString, and Unix milliseconds.
var times = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?|\w{3} \w{3} \d\d \d\d:\d\d:\d\d|\b1\d{12}`)

// parse returns a body as a JSON value, or as a string if it is not JSON. It masks what the API leaves open.
func parse(body string) any {
	var value any
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.UseNumber()
	if !json.Valid([]byte(body)) || decoder.Decode(&value) != nil {
		value = body
	}
	return mask(value)
}

// mask replaces times, and sorts arrays: the API promises the order of none.
func mask(value any) any {
	switch value := value.(type) {
	case string:
		return times.ReplaceAllString(value, "TIME")
	case map[string]any:
		masked := make(map[string]any, len(value))
		for name, member := range value {
			if member != nil && slices.Contains(volatile, name) {
				member = "*"
			}
			masked[name] = mask(member)
		}
		return masked
	case []any:
		for i := range value {
			value[i] = mask(value[i])
		}
		slices.SortFunc(value, func(a, b any) int { return strings.Compare(encode(a), encode(b)) })
	}
	return value
}

// absent stands for a member or an item that only the other side has.
const absent = "(absent)"

// compare returns how two masked values differ. path leads to them.
func compare(path string, base, changed any) (found []mismatch) {
	switch a := base.(type) {
	case map[string]any:
		if b, both := changed.(map[string]any); both {
			return compareObjects(path, a, b)
		}
	case []any:
		if b, both := changed.([]any); both {
			return compareArrays(path+"[]", a, b)
		}
	}
	if path == "" {
		path = "body"
	}
	if a, b := encode(base), encode(changed); a != b {
		return []mismatch{{path, a, b}}
	}
	return nil
}

// derived names the members that follow from others, and so explain less.
var derived = []string{"checksum"}

func compareObjects(path string, base, changed map[string]any) (found []mismatch) {
	var last []mismatch
	for _, name := range union(base, changed) {
		field := strings.TrimPrefix(path+"."+name, ".")
		a, inBase := base[name]
		b, inChanged := changed[name]
		switch {
		case !inBase:
			found = append(found, mismatch{field, absent, encode(b)})
		case !inChanged:
			found = append(found, mismatch{field, encode(a), absent})
		case slices.Contains(derived, name):
			last = append(last, compare(field, a, b)...)
		default:
			found = append(found, compare(field, a, b)...)
		}
	}
	return append(found, last...)
}

// compareArrays compares the items that have no equal on the other side.
func compareArrays(path string, base, changed []any) []mismatch {
	changed = slices.Clone(changed)
	base = slices.DeleteFunc(slices.Clone(base), func(item any) bool {
		text := encode(item)
		i := slices.IndexFunc(changed, func(other any) bool { return encode(other) == text })
		if i >= 0 {
			changed = slices.Delete(changed, i, i+1)
		}
		return i >= 0
	})
	switch {
	case len(base) == 0 && len(changed) == 0:
		return nil
	case len(base) == 0:
		return []mismatch{{path, absent, encode(changed[0])}}
	case len(changed) == 0:
		return []mismatch{{path, encode(base[0]), absent}}
	}
	var closest []mismatch
	for _, other := range changed {
		if found := compare(path, base[0], other); closest == nil || len(found) < len(closest) {
			closest = found
		}
	}
	return closest
}

// union returns the sorted keys of two maps.
func union[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

func encode(value any) string {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // it was decoded from JSON
	return strings.TrimSuffix(text.String(), "\n")
}

// The maximum lengths, in characters, of a line and of a value within it. They include the ellipsis of a cut.
const maxLine, maxValue = 400, 160

// line returns a text as one printable line.
func line(text string) string {
	return words.Truncated(strings.ReplaceAll(visible.Line(text), "\t", `\t`), maxLine-1)
}

// excerpts returns short lines of two values, which include the first character in which they differ.
func excerpts(base, changed string) (string, string) {
	a, b := []rune(base), []rune(changed)
	common := 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	if skip := common - maxValue/4; skip > 0 && max(len(a), len(b)) > maxValue {
		base, changed = "…"+string(a[skip:]), "…"+string(b[skip:])
	}
	return words.Truncated(line(base), maxValue-1), words.Truncated(line(changed), maxValue-1)
}
