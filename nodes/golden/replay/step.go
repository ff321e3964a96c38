package replay

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"muster/model/api"
)

// step adds to a client's step what only recordings have, above all the expected answer.
type step struct {
	api.Step
	// Datagrams is set for a step on a UDP socket, which uses no other fields but UDP and comparing.
	Datagrams *datagrams `json:"-"`
	// These fields are for a gRPC connection. Close may also be "half" or "abort".
	Send  *message        `json:"send"`
	Push  *message        `json:"push"`
	Quiet int             `json:"quiet_ms"`
	Ended *ending         `json:"ended"`
	Close json.RawMessage `json:"close"`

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

const usualSetup = `{"clientVersion":"Nacos-Java-Client:v2.5.1","tenant":"","labels":{"source":"sdk",` +
	`"module":"naming"},"abilityTable":{}}`

type message = api.Message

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
	s := step{Step: api.Step{UDP: kind.UDP}, comparing: kind.comparing}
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
