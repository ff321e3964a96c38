package replay

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
)

// step is one of: a time to wait, an HTTP request with its answer, something on a gRPC connection, or on a UDP socket.
type step struct {
	Wait int `json:"wait_ms"`
	Node int `json:"node"`
	// UDP names the socket that the step is about; what it does stands in Datagrams and the fields of comparison alone.
	UDP       string     `json:"udp"`
	Datagrams *datagrams `json:"-"`
	// Request is an HTTP request.
	Request *httpRequest `json:"request"`
	// Connection names the gRPC connection that all of the following are about.
	Connection string          `json:"conn"`
	Open       *opening        `json:"open"`
	Call       *message        `json:"grpc"`
	Send       *message        `json:"send"`
	Push       *message        `json:"push"`
	Quiet      int             `json:"quiet_ms"`
	Ended      *ending         `json:"ended"`
	Close      json.RawMessage `json:"close"`

	Response     answer `json:"response"`
	TextVolatile bool   `json:"text_volatile"`
	// Until: repeat the request until the answer matches, or wait for what is to come, for so long.
	Until int `json:"until_ms"`
	comparing
}

// comparing says how JSON is compared with what was recorded. Volatile are JSON pointers, * for any index, to values of
// which only the type is compared. Unordered are arrays that are sets.
type comparing struct {
	Volatile  []string `json:"volatile"`
	Unordered []string `json:"unordered"`
}

type httpRequest struct {
	Method  string            `json:"method"`
	Path    string            `json:"path"`
	Query   parameters        `json:"query"`
	Form    parameters        `json:"form"`
	Headers map[string]string `json:"headers"`
	Body    *string           `json:"body"`
}

// parameters are texts; a recording may have them as JSON numbers.
type parameters map[string]string

// UnmarshalJSON takes a number for the text that it is written as.
func (p *parameters) UnmarshalJSON(text []byte) error {
	var values map[string]any
	if err := decodeNumbers(text, &values); err != nil {
		return err
	}
	if values == nil {
		return nil
	}
	*p = make(parameters, len(values))
	for name, value := range values {
		switch value := value.(type) {
		case string:
			(*p)[name] = value
		case json.Number:
			(*p)[name] = value.String()
		default:
			return fmt.Errorf("parameter %q is a %T: want a text or a number", name, value)
		}
	}
	return nil
}

// opening says how a client connects.
type opening struct {
	// Setup is its ConnectionSetupRequest: usualSetup if absent; null: neither setup nor stream.
	Setup json.RawMessage `json:"setup"`
	// Silent are the types of requests that it does not answer; * for all.
	Silent []string `json:"silent"`
	// Await polls until the server has accepted a setup that it does not acknowledge.
	Await bool `json:"await"`
}

const usualSetup = `{"clientVersion":"Nacos-Java-Client:v2.5.1","tenant":"","labels":{"source":"sdk","module":"naming"},"abilityTable":{}}`

// message is a gRPC payload.
type message struct {
	Type string          `json:"type"`
	JSON json.RawMessage `json:"json"`
	// Body is sent as it is instead of JSON.
	Body         *string           `json:"body"`
	ClientIP     string            `json:"client_ip"`
	Headers      map[string]string `json:"headers"`
	NoMetadata   bool              `json:"no_metadata"`
	PayloadBytes int               `json:"payload_bytes"`
	// Method is /Request/request if empty.
	Method string `json:"method"`
}

type ending struct {
	Code string `json:"code"`
}

// answer is what was recorded: of HTTP a status with a text or JSON, of gRPC a type with JSON, or the code of a call
// that failed.
type answer struct {
	Status      int             `json:"status"`
	ContentType json.RawMessage `json:"content_type"`
	Text        string          `json:"text"`
	JSON        json.RawMessage `json:"json"`
	Type        string          `json:"type"`
	Code        string          `json:"code"`
}

// names are what ${…} in a step stands for.
type names map[string]string

func (p *Player) newNames() names {
	n := names{"run": fmt.Sprintf("r%07x", rand.Uint32N(1<<28))}
	for i := range members {
		n[fmt.Sprintf("node:%d", i)] = p.node(i)
	}
	return n
}

// read puts the names into a step and decodes it.
func (n names) read(raw json.RawMessage) (step, error) {
	text := string(raw)
	if number, known := n[lastRefTime]; known { // a number, though it stands in quotes
		text = strings.ReplaceAll(text, `"${`+lastRefTime+`}"`, number)
	}
	for name, value := range n {
		text = strings.ReplaceAll(text, "${"+name+"}", value)
	}
	var kind struct {
		UDP string `json:"udp"`
		comparing
	}
	err := json.Unmarshal([]byte(text), &kind)
	s := step{UDP: kind.UDP, comparing: kind.comparing}
	var into any = &s
	if s.UDP != "" {
		s.Datagrams = new(datagrams)
		into = s.Datagrams
	}
	if err := errors.Join(err, json.Unmarshal([]byte(text), into)); err != nil {
		return s, fmt.Errorf("step %.200s: %w", text, err)
	}
	return s, nil
}
