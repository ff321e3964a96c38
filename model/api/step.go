package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/url"
	"time"
)

// This file describes what a client of Nacos's API does, step by step. Generated sequences and recordings share
// these types.

// Step is one thing that a client does: it sends an HTTP request, acts on a gRPC connection, collects pushes, or waits.
// Recordings store it as JSON, together with the answer. Its strings may hold placeholders, such as ${run}.
type Step struct {
	// Node is the receiver of Request or Open, counted from 0.
	Node    int      `json:"node,omitzero"`
	Request *Request `json:"request,omitzero"`
	// Connection names the gRPC connection of Open, Call, Close and Gather. UDP names a socket instead.
	Connection string   `json:"conn,omitzero"`
	UDP        string   `json:"udp,omitzero"`
	Open       *Opening `json:"open,omitzero"`
	Call       *Message `json:"grpc,omitzero"`
	Close      bool     `json:"close,omitzero"`
	// Gather, if set, collects the pushes that arrive before a silence of this many ms.
	Gather *int `json:"gather_ms,omitzero"`
	// Wait is a step of its own, and Settle the pause after a write in which all nodes learn of it. Both are in ms.
	// Only simulated clusters use Settle. The replay of recordings ignores it.
	Wait   int `json:"wait_ms,omitzero"`
	Settle int `json:"settle_ms,omitzero"`
}

// Pause returns the time between this step and the next on a simulated cluster.
func (s Step) Pause() time.Duration { return time.Duration(s.Wait+s.Settle) * time.Millisecond }

// Request is an HTTP request. Path may include a query, which need not be well-formed.
type Request struct {
	Method  string            `json:"method,omitzero"`
	Path    string            `json:"path,omitzero"`
	Query   Values            `json:"query,omitzero"`
	Form    Values            `json:"form,omitzero"`
	Headers map[string]string `json:"headers,omitzero"`
	Body    *string           `json:"body,omitzero"`
}

// Target returns the path with the encoded Query.
func (r Request) Target() string {
	if len(r.Query) == 0 {
		return r.Path
	}
	return r.Path + "?" + r.Query.Encode()
}

// Values are a query or a form.
type Values map[string]string

// Encode returns the values as in a URL, sorted by name.
func (v Values) Encode() string {
	values := url.Values{}
	for name, value := range v {
		values.Set(name, value)
	}
	return values.Encode()
}

// UnmarshalJSON also accepts numbers, and keeps their text.
func (v *Values) UnmarshalJSON(text []byte) error {
	var values map[string]any
	if err := DecodeSteps(text, &values); err != nil {
		return err
	}
	if values == nil {
		return nil
	}
	*v = make(Values, len(values))
	for name, value := range values {
		switch value := value.(type) {
		case string:
			(*v)[name] = value
		case json.Number:
			(*v)[name] = value.String()
		default:
			return fmt.Errorf("parameter %q must be a string or a number, got %T", name, value)
		}
	}
	return nil
}

// Opening describes how a client connects.
type Opening struct {
	// Setup is its ConnectionSetupRequest: a Java client's if absent; null: neither setup nor stream.
	Setup json.RawMessage `json:"setup,omitzero"`
	// Silent are the types of requests that it does not answer; * for all.
	Silent []string `json:"silent,omitzero"`
	// Await polls until the server has accepted a setup that it does not acknowledge.
	Await bool `json:"await,omitzero"`
}

// Message is a gRPC payload.
type Message struct {
	Type string          `json:"type,omitzero"`
	JSON json.RawMessage `json:"json,omitzero"`
	// Body is sent as it is instead of JSON.
	Body         *string           `json:"body,omitzero"`
	ClientIP     string            `json:"client_ip,omitzero"`
	Headers      map[string]string `json:"headers,omitzero"`
	NoMetadata   bool              `json:"no_metadata,omitzero"`
	PayloadBytes int               `json:"payload_bytes,omitzero"`
	// Method is /Request/request if empty.
	Method string `json:"method,omitzero"`
}

// DecodeSteps decodes the first JSON value of a text, and keeps the form of its numbers: 1.0 is not 1.
func DecodeSteps(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return decoder.Decode(into)
}
