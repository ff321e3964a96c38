package reports

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"muster/model/run"
)

var (
	// heartbeat matches the summaries of messages that only keep something alive. AppendEntries without an entry and
	// Raft's acknowledgements are among them.
	heartbeat = regexp.MustCompile(`^(heartbeat,|accepted,|AppendEntries, term \d+, committed \d+$|` +
		`HealthCheck|ClientDetection|MemberReport|DistroDataRequest VERIFY|PUT \S+/beat$)`)
	// incidental matches the names of fields whose values depend on scheduling.
	incidental = regexp.MustCompile(
		`^(boot|ticket|time|timestamp|requestId|accessToken|checksums?|last|term)$|(Millis|Time)$`)
	// connectionID matches the time and the port in the name of a connection.
	connectionID = regexp.MustCompile(`\d{13}(_[\d.]+_)\d+`)
	digits       = regexp.MustCompile(`\d+`)
	cutBody      = regexp.MustCompile(`… \(\d+ more bytes\)$`)
)

// messageKind returns a message's summary without its counts, terms and indexes.
func messageKind(m run.Message) string {
	kind, _, _ := strings.Cut(m.Summary, ",")
	if m.Protocol == "HTTP" {
		return kind
	}
	kind, _, _ = strings.Cut(kind, ":")
	return digits.ReplaceAllString(kind, "#")
}

// substanceOf returns a message's statements: its content without what depends on scheduling. Each command and each
// list element is a separate statement, so that batching does not matter.
func substanceOf(m run.Message) (statements []string) {
	if cutBody.MatchString(m.Body[max(0, len(m.Body)-32):]) {
		return append([]string{""}, m.About...)
	}
	for line := range strings.SplitSeq(m.Body, "\n") {
		object, is := steady(line).(map[string]any)
		if !is {
			statements = append(statements, digits.ReplaceAllString(line, "#"))
			continue
		}
		elements := takeLists(object)
		statements = append(append(statements, jsonText(object)), elements...)
	}
	return statements
}

// steady returns a JSON value without times and ids. It reads objects that are held in strings, too.
func steady(value any) any {
	switch v := value.(type) {
	case string:
		var object map[string]any
		if strings.HasPrefix(v, "{") {
			in := json.NewDecoder(strings.NewReader(v))
			in.UseNumber() // revisions have 64 bits
			if in.Decode(&object) == nil && in.InputOffset() == int64(len(v)) {
				return steady(object)
			}
		}
		return connectionID.ReplaceAllString(v, "#${1}#")
	case []any:
		for i := range v {
			v[i] = steady(v[i])
		}
	case map[string]any:
		for name, field := range v {
			if text, is := field.(string); is && name == "message" { // errors name ports and durations
				v[name] = digits.ReplaceAllString(text, "#")
			} else if incidental.MatchString(name) {
				delete(v, name)
			} else {
				v[name] = steady(field)
			}
		}
	}
	return value
}

// takeLists removes the outermost lists from an object, and returns their elements, each after its list's name.
func takeLists(object map[string]any) (elements []string) {
	for _, name := range slices.Sorted(maps.Keys(object)) {
		switch field := object[name].(type) {
		case map[string]any:
			elements = append(elements, takeLists(field)...)
		case []any:
			for _, element := range field {
				elements = append(elements, name+" "+jsonText(element))
			}
			delete(object, name)
		}
	}
	return elements
}

func jsonText(value any) string {
	text, _ := json.Marshal(value) // it was read from JSON
	return string(text)
}
