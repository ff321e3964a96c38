package apidiff

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/base/words"
	"muster/internal/harness/requests"
)

// named is a sequence with the token that makes its names unique. The names decide which node is responsible, so a
// sequence keeps its token when it is repeated.
type named struct {
	steps requests.Sequence
	token int
}

// firstToken is the least token. All have two digits, so that no name contains another.
const firstToken = 10

// step is a step of a requests.Cluster.
type step struct {
	Node    int      `json:"node"`
	Request *request `json:"request"`
	// Connection names the gRPC connection of Open, Call, Close and Gather.
	Connection string `json:"conn"`
	Open       *struct {
		Setup json.RawMessage `json:"setup"`
	} `json:"open"`
	Call  *message `json:"grpc"`
	Close bool     `json:"close"`
	// Gather is set to collect pushes. Without a Connection, these are the datagrams.
	Gather *int `json:"gather_ms"`
	// Wait and Settle are pauses after the step, in ms.
	Wait   int `json:"wait_ms"`
	Settle int `json:"settle_ms"`
}

type request struct {
	Method  string            `json:"method"`
	Path    string            `json:"path"`
	Query   map[string]string `json:"query"`
	Form    map[string]string `json:"form"`
	Headers map[string]string `json:"headers"`
}

// message is a gRPC payload.
type message struct {
	Type string          `json:"type"`
	JSON json.RawMessage `json:"json"`
}

// until returns the sequence up to and including a step.
func (s named) until(last int) named { return named{s.steps[:last+1], s.token} }

// udpPort returns the port at which the sequence receives pushes. It is below the ports that the machine picks itself.
func (s named) udpPort() uint16 { return uint16(20000 + s.token) }

// step returns a step with the sequence's names. ids holds the ids of its connections, by name.
func (s named) step(at int, ids map[string]string) step {
	token := strconv.Itoa(s.token)
	pairs := []string{
		"${run}", token, requests.Host, "198.18." + token + ".", "${port:u}", strconv.Itoa(int(s.udpPort())),
	}
	for _, name := range slices.Sorted(maps.Keys(ids)) {
		quoted, _ := json.Marshal(ids[name]) // a string always has an encoding
		pairs = append(pairs, "${conn:"+name+"}", string(quoted[1:len(quoted)-1]))
	}
	text := string(s.steps[at])
	for i := 0; i < len(pairs); i += 2 {
		text = strings.ReplaceAll(text, pairs[i], pairs[i+1])
	}
	var decoded step
	if err := json.Unmarshal([]byte(text), &decoded); err != nil {
		panic(fmt.Sprintf("package requests has generated the step %s: %v", text, err))
	}
	return decoded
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
	for at := range s.steps {
		lines[at] = line(s.step(at, map[string]string{"a": connectionAlias("a"), "b": connectionAlias("b")}).String())
	}
	return lines
}

func (s step) String() string {
	node := fmt.Sprintf("n%d: ", s.Node+1)
	switch {
	case s.Request != nil:
		return node + s.Request.String()
	case s.Open != nil:
		return fmt.Sprintf("%sopen connection %s with %s", node, s.Connection, compact(s.Open.Setup))
	case s.Call != nil:
		return fmt.Sprintf("connection %s: %s %s", s.Connection, s.Call.Type, compact(s.Call.JSON))
	case s.Close:
		return "close connection " + s.Connection
	case s.Gather != nil && s.Connection != "":
		return "connection " + s.Connection + ": receive pushes"
	case s.Gather != nil:
		return "receive pushes over UDP"
	}
	return fmt.Sprintf("wait %v", time.Duration(s.Wait)*time.Millisecond)
}

// String returns the request for people, so its parameters are not escaped.
func (r request) String() string {
	pairs := func(before string, values map[string]string, equals, and string) (text string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			text, before = text+before+name+equals+words.Truncated(values[name], maxValue-1), and
		}
		return text
	}
	return r.Method + " " + r.Path + pairs("?", r.Query, "=", "&") + pairs(" with the form ", r.Form, "=", "&") +
		pairs(" with ", r.Headers, ": ", ", ")
}

func compact(text json.RawMessage) string {
	var short bytes.Buffer
	if json.Compact(&short, text) != nil {
		return string(text)
	}
	return short.String()
}
