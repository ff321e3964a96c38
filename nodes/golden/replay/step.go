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
	// UDP names a socket. Such a step uses only Datagrams and comparing.
	UDP       string     `json:"udp"`
	Datagrams *datagrams `json:"-"`
	// Request is an HTTP request.
	Request *httpRequest `json:"request"`
	// Connection names the gRPC connection for the following fields.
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
	// Until is how long, in ms, to retry the request or to wait for the push.
	Until int `json:"until_ms"`
	comparing
}

// comparing holds JSON pointers, with * for any index. Volatile values are compared by type only. Unordered arrays are
// sets.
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

// parameters are a query or form.
type parameters map[string]string

// UnmarshalJSON also accepts numbers, and keeps their text.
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
			return fmt.Errorf("parameter %q must be a string or a number, got %T", name, value)
		}
	}
	return nil
}

// opening describes how a client connects.
type opening struct {
	// Setup is its ConnectionSetupRequest: usualSetup if absent; null: neither setup nor stream.
	Setup json.RawMessage `json:"setup"`
	// Silent are the types of requests that it does not answer; * for all.
	Silent []string `json:"silent"`
	// Await polls until the server has accepted a setup that it does not acknowledge.
	Await bool `json:"await"`
}

const usualSetup = `{"clientVersion":"Nacos-Java-Client:v2.5.1","tenant":"","labels":{"source":"sdk",` +
	`"module":"naming"},"abilityTable":{}}`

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

// answer is a recorded response: an HTTP status and body, a gRPC type and body, or a gRPC error code.
type answer struct {
	Status      int             `json:"status"`
	ContentType json.RawMessage `json:"content_type"`
	Text        string          `json:"text"`
	JSON        json.RawMessage `json:"json"`
	Type        string          `json:"type"`
	Code        string          `json:"code"`
}

// names holds the values of ${…} placeholders.
type names map[string]string

func (p *Player) newNames() names {
	n := names{"run": fmt.Sprintf("r%07x", rand.Uint32N(1<<28))}
	for i := range members {
		n[fmt.Sprintf("node:%d", i)] = p.node(i)
	}
	return n
}

// read expands a step's placeholders and decodes it.
func (n names) read(raw json.RawMessage) (step, error) {
	text := string(raw)
	if number, known := n[lastRefTime]; known { // a number, so the quotes go too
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
