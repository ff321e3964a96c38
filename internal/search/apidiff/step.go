package apidiff

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"muster/internal/search/requests"
	"muster/model/api"
	"muster/model/words"
)

// named is a sequence with the token that makes its names unique. The names decide which node is responsible, so a
// sequence keeps its token when it is repeated.
type named struct {
	steps requests.Sequence
	token int
}

// firstToken is the least token. All have two digits, so that no name contains another.
const firstToken = 10

// until returns the sequence up to and including a step.
func (s named) until(last int) named { return named{s.steps[:last+1], s.token} }

// udpPort returns the port at which the sequence receives pushes. It is below the ports that the machine picks itself.
func (s named) udpPort() uint16 { return uint16(20000 + s.token) }

// step returns a step with the sequence's names. ids holds the ids of its connections, by name.
func (s named) step(at int, ids map[string]string) api.Step {
	return requests.Expand(s.steps[at], s.token, int(s.udpPort()), ids)
}

// generated matches the parts of names that vary between sequences.
var generated = regexp.MustCompile(`-\d\d\b|\b198\.18\.\d\d\.\d`)

// kind returns the Difference.Kind of a field in the answer to a step.
func (s named) kind(at int, field string) string {
	what := "a push over UDP"
	switch step := s.step(at, nil); {
	case field == exitField:
		return exitKind
	case step.Request != nil:
		path, _, _ := strings.Cut(step.Request.Path, "?")
		what = "the answer to " + step.Request.Method + " " + path
	case step.Call != nil:
		what = "the answer to " + step.Call.Type
	case step.Open != nil:
		what = "the answer to a new connection"
	case step.Connection != "":
		what = "a push"
	}
	return line(generated.ReplaceAllString(what+` differs in "`+field+`"`, ""))
}

// describe returns the Difference.Steps.
func (s named) describe() []string {
	lines := make([]string, len(s.steps))
	ids := map[string]string{"a": connectionAlias("a"), "b": connectionAlias("b")}
	for at := range s.steps {
		lines[at] = line(describeStep(s.step(at, ids)))
	}
	return lines
}

func describeStep(s api.Step) string {
	node := fmt.Sprintf("n%d: ", s.Node+1)
	switch {
	case s.Request != nil:
		return node + describeRequest(s.Request)
	case s.Open != nil:
		return fmt.Sprintf("%sopen connection %s with %s", node, s.Connection, s.Open.Setup)
	case s.Call != nil:
		return fmt.Sprintf("connection %s: %s %s", s.Connection, s.Call.Type, s.Call.JSON)
	case s.Close:
		return "close connection " + s.Connection
	case s.Gather != nil && s.Connection != "":
		return "connection " + s.Connection + ": receive pushes"
	case s.Gather != nil:
		return "receive pushes over UDP"
	}
	return fmt.Sprintf("wait %v", s.Pause())
}

// describeRequest returns the request for people, so its parameters are not escaped.
func describeRequest(r *api.Request) string {
	pairs := func(before string, values map[string]string, equals, and string) (text string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			text, before = text+before+name+equals+words.Truncated(values[name], maxValue-1), and
		}
		return text
	}
	return r.Method + " " + r.Path + pairs("?", r.Query, "=", "&") + pairs(" with the form ", r.Form, "=", "&") +
		pairs(" with ", r.Headers, ": ", ", ")
}
