package reports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

// refusalsShown is the maximum number of rows in the table of refusals.
const refusalsShown = 20

// refusal is a table row of unsuccessful operations with the same node, kind, outcome and reason.
type refusal struct {
	Node string
	Kind string
	// Outcome is "failed" or "unknown"; Mood is its colour.
	Outcome, Mood string
	// Text is the normalized error.
	Text  string
	Count int
	// First and Last are when clients learned of it, in true time.
	First, Last time.Duration
}

// shownRefusals is the page's section on refusals.
type shownRefusals struct {
	Rows []refusal
	// Total counts all refused operations. RowsLeftOut counts the rows beyond refusalsShown, and LeftOut their
	// operations.
	Total, RowsLeftOut, LeftOut int
	// ClientsStay: the run had cuts, and all of them were between nodes.
	ClientsStay bool
}

// refusals returns the refused operations, the most frequent first.
func (s *story) refusals() shownRefusals {
	shown := shownRefusals{Rows: refusalsOf(s.operations()), ClientsStay: cutsSpareClients(s.Run, s.plan)}
	for i, row := range shown.Rows {
		shown.Total += row.Count
		if i >= refusalsShown {
			shown.LeftOut += row.Count
		}
	}
	if len(shown.Rows) > refusalsShown {
		shown.RowsLeftOut = len(shown.Rows) - refusalsShown
		shown.Rows = shown.Rows[:refusalsShown]
	}
	return shown
}

// refusalsOf groups the unsuccessful operations, except the observers' polls.
func refusalsOf(operations []model.Operation) []refusal {
	type refusalKey struct {
		node  string
		kind  checker.Kind
		phase model.Phase
		text  string
	}
	var rows []refusal
	known := map[refusalKey]int{}
	type cause struct {
		text, service string
		status        int
	}
	reasons := map[cause]string{} // normalizing is expensive, and most errors repeat
	for i := range operations {
		o := &operations[i]
		kind, ok := checker.KindOf(o.Invoked)
		if !ok || o.Completed.Phase == model.OK {
			continue
		}
		why := cause{o.Completed.Error, o.Invoked.Service.Name, o.Completed.Status}
		if _, ok := reasons[why]; !ok {
			reasons[why] = reasonOf(*o)
		}
		key := refusalKey{o.Invoked.Node, kind, o.Completed.Phase, reasons[why]}
		at, again := known[key]
		if !again {
			at = len(rows)
			known[key] = at
			row := refusal{
				Node: key.node, Kind: strings.ReplaceAll(string(kind), "_", " "), Text: key.text, First: o.Completed.T,
				Outcome: "unknown", Mood: "unsure",
			}
			if key.phase == model.Fail {
				row.Outcome, row.Mood = "failed", "bad"
			}
			rows = append(rows, row)
		}
		rows[at].Count++
		rows[at].First = min(rows[at].First, o.Completed.T)
		rows[at].Last = max(rows[at].Last, o.Completed.T)
	}
	slices.SortStableFunc(rows, func(a, b refusal) int {
		return cmp.Or(-cmp.Compare(a.Count, b.Count), cmp.Compare(a.First, b.First), cmp.Compare(a.Node, b.Node),
			cmp.Compare(a.Text, b.Text))
	})
	return rows
}

// cutsSpareClients reports whether the run had cuts and none targeted a workload machine. Clients then reach both sides
// of every cut.
func cutsSpareClients(r run.Run, plan run.Plan) bool {
	cut := false
	for _, injection := range plan.Strikes {
		if !injection.Kind.Cuts() || injection.Skipped != "" {
			continue
		}
		cut = true
		for _, m := range r.Machines {
			if m.Role == "workload" && slices.Contains(injection.Machines, m.Name) {
				return false
			}
		}
	}
	return cut
}

// reasonOf returns an operation's error, normalized so that one cause gives one text.
func reasonOf(o model.Operation) string {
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
