package story

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"muster/model"
)

// NormalizedError returns an operation's error, normalized so that one cause gives one text.
func NormalizedError(o model.Operation) string {
	text := o.Completed.Error
	if text == "" {
		if o.Completed.Status == 0 {
			return "no reason given"
		}
		return fmt.Sprintf("status %d", o.Completed.Status)
	}
	text, cut := unquoted(request.ReplaceAllString(text, ""))
	if name := o.Invoked.Service.Name; name != "" && strings.Contains(text, name) {
		text = regexp.MustCompile(`\b`+regexp.QuoteMeta(name)+`\b`).ReplaceAllString(text, "…")
	}
	return normalized(text, cut)
}

var (
	// request matches the prefix of an error that names the request.
	request = regexp.MustCompile(`^(?:[A-Z]+ /\S*|[A-Za-z]+Request): `)
	// body matches a quoted response at the end of an error. An ellipsis follows if it was truncated.
	body = regexp.MustCompile(`^(.*status \d+: )("(?:[^"\\]|\\.)*")(…?)$`)
	// message matches the message field of a JSON response, such as Spring's error page.
	message = regexp.MustCompile(`"message":("(?:[^"\\]|\\.)*)("?)`)
	// varying matches what differs between errors of one cause. The first alternative protects codes, which are kept.
	varying = regexp.MustCompile(strings.Join([]string{
		`\b(?:status|code|error) \d+\b`,
		`"(?:[^"\\]|\\.)*(?:"|\\?$)`, // a quoted string, possibly truncated
		`\B'[^']*'\B`,                // but no apostrophe
		`\bhttps?://[^\s"']+`,
		`[^\s"']*@@[^\s"',;]*`, // group@@service
		`\[[0-9a-fA-F:.]+\](?::\d+)?`,
		`\b\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d)?`,
		`\b[\w-]+(?:\.[\w-]+)*:\d+\b`, // host:port
		`\b[0-9a-f]{16,}\b`,
		`\b\d[\wµ]*(?:\.\d[\wµ]*)*`, // numbers, durations, addresses
	}, "|"))
	code    = regexp.MustCompile(`^(?:status|code|error) \d+$`)
	another = regexp.MustCompile(`…(?:(?:->|[-_.:#])?…)+`)
)

// unquoted replaces a quoted response by its message, and reports whether that was truncated.
func unquoted(text string) (string, bool) {
	parts := body.FindStringSubmatch(text)
	if parts == nil {
		return text, false
	}
	answer, err := strconv.Unquote(parts[2])
	if err != nil {
		return text, false
	}
	cut := parts[3] != ""
	if said := message.FindStringSubmatch(answer); said != nil {
		var words string
		if json.Unmarshal([]byte(said[1]+`"`), &words) == nil {
			answer, cut = words, said[2] == ""
		}
	}
	return parts[1] + answer, cut
}

// normalized replaces what varies by an ellipsis. A truncated text is cut back to its last complete part, because the
// point of truncation varies too.
func normalized(text string, cut bool) string {
	text = varying.ReplaceAllStringFunc(text, func(found string) string {
		if code.MatchString(found) {
			return found
		}
		return "…"
	})
	text = another.ReplaceAllString(text, "…")
	if !cut || strings.HasSuffix(text, "…") {
		return text
	}
	if at := strings.LastIndex(text, ": "); at >= 0 {
		text = text[:at+len(": ")]
	}
	return text + "…"
}
