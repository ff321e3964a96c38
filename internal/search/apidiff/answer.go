package apidiff

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/api"
	"muster/model/difference"
	"muster/model/words"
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
	for _, name := range difference.Keys(base.headers, changed.headers) {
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
		return strconv.Itoa(a.status) + " " + difference.Encode(parse(a.body))
	}
	return difference.Encode(parse(a.body))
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
	if !json.Valid([]byte(body)) || api.DecodeSteps([]byte(body), &value) != nil {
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
		slices.SortFunc(value, func(a, b any) int { return cmp.Compare(difference.Encode(a), difference.Encode(b)) })
	}
	return value
}

// compare returns how two masked values differ. path leads to them.
func compare(path string, base, changed any) (found []mismatch) {
	for _, f := range (difference.Rules{Derived: "checksum"}).Fields(path, base, changed) {
		a, isArray := f.Base.([]any)
		if b, both := f.Changed.([]any); isArray && both {
			found = append(found, compareArrays(f.Path+"[]", a, b)...)
		} else {
			was, is := difference.Encode(f.Base), difference.Encode(f.Changed)
			found = append(found, mismatch{cmp.Or(f.Path, "body"), was, is})
		}
	}
	return found
}

// compareArrays compares the items that have no equal on the other side.
func compareArrays(path string, base, changed []any) []mismatch {
	changed = slices.Clone(changed)
	base = slices.DeleteFunc(slices.Clone(base), func(item any) bool {
		text := difference.Encode(item)
		i := slices.IndexFunc(changed, func(other any) bool { return difference.Encode(other) == text })
		if i >= 0 {
			changed = slices.Delete(changed, i, i+1)
		}
		return i >= 0
	})
	switch {
	case len(base) == 0 && len(changed) == 0:
		return nil
	case len(base) == 0:
		return compare(path, difference.Absent, changed[0])
	case len(changed) == 0:
		return compare(path, base[0], difference.Absent)
	}
	var closest []mismatch
	for _, other := range changed {
		if found := compare(path, base[0], other); closest == nil || len(found) < len(closest) {
			closest = found
		}
	}
	return closest
}

// The maximum lengths, in characters, of a line and of a value within it. They include the ellipsis of a cut.
const maxLine, maxValue = 400, difference.MaxSide

// line returns a text as one printable line.
func line(text string) string {
	return words.Truncated(strings.ReplaceAll(words.VisibleLine(text), "\t", `\t`), maxLine-1)
}

// excerpts returns short lines of two values, which include the first character in which they differ.
func excerpts(base, changed string) (string, string) {
	base, changed = difference.Focused(base, changed)
	return words.Truncated(line(base), maxValue-1), words.Truncated(line(changed), maxValue-1)
}
