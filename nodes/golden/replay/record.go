package replay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/status"

	"muster/model/api"
	"muster/nodes/rpc"
)

// Record marks members with these names as volatile, or as unordered lists.
var (
	volatileNames = fieldsOf("lastRefTime lastUpdatedTime timestamp requestId extendInfo lastBeat")
	setNames      = fieldsOf("hosts list ips data doms services serviceNames subscribers",
		"instances serviceList updated clusters META-INF/services")
)

// Record runs steps and returns them with the cluster's answers and the rules for comparing answers. A step {"conn":
// "a", "gather_ms": 900} becomes the pushes that arrive before 900 ms of silence.
func (p *Player) Record(steps []json.RawMessage) ([]json.RawMessage, error) {
	run := p.newAttempt()
	defer run.end()
	var recorded []json.RawMessage
	for number, raw := range steps {
		s, err := run.names.read([]byte(p.rewriter.in(string(raw))))
		if err != nil {
			return nil, err
		}
		made, err := run.record(s, raw)
		if err != nil {
			return nil, fmt.Errorf("step %d: %w", number, err)
		}
		recorded = append(recorded, made...)
	}
	return recorded, nil
}

// record runs one step and returns its recorded form.
func (p *attempt) record(s step, raw json.RawMessage) ([]json.RawMessage, error) {
	var written map[string]any
	if err := api.DecodeSteps(raw, &written); err != nil {
		return nil, err
	}
	if s.Connection != "" && s.Open == nil && p.connections[s.Connection] == nil {
		return nil, fmt.Errorf("connection %s: no step opened it", s.Connection)
	}
	var err error
	switch {
	case s.Request != nil:
		err = p.recordHTTP(s, written)
	case s.Open != nil:
		written["response"] = map[string]any{"type": rpc.TypeName(rpc.ServerCheckResponse{}), "json": map[string]any{}}
		opened, _ := Step(written)
		p.open(s, opened) // differences from the placeholder do not matter
		c := p.connections[s.Connection]
		if c == nil {
			return nil, fmt.Errorf("connection %s: cannot connect to the node", s.Connection)
		}
		c.registered()
		written["response"] = map[string]any{"type": rpc.TypeName(rpc.ServerCheckResponse{}), "json": map[string]any{
			"resultCode": rpc.ResultSuccess, "errorCode": 0, "connectionId": "${conn:" + s.Connection + "}",
			"supportAbilityNegotiation": true, "success": true,
		}}
	case s.Call != nil:
		err = p.recordCall(s, written)
	case s.Gather != nil:
		return p.gather(s)
	default:
		_, failures := p.step(s, raw)
		if len(failures) > 0 {
			err = fmt.Errorf("%s", failures[0].Text)
		}
	}
	if err != nil {
		return nil, err
	}
	made, err := Step(written)
	return []json.RawMessage{made}, err
}

// registered waits up to a second for the server to accept the setup. It may do so silently, or not at all.
func (c *connection) registered() {
	for range 10 {
		got, err := c.invoke(message{Type: rpc.TypeName(rpc.HealthCheckRequest{}), JSON: json.RawMessage("{}")})
		if err != nil || got.GetMetadata().GetType() == rpc.TypeName(rpc.HealthCheckResponse{}) {
			return
		}
		time.Sleep(time.Second / 10)
	}
}

func (p *attempt) recordHTTP(s step, written map[string]any) error {
	response, body, err := p.fetch(s)
	if err != nil {
		return err
	}
	answered := map[string]any{"status": response.StatusCode}
	if kind := response.Header.Get("Content-Type"); kind != "" {
		answered["content_type"] = kind
	}
	if !p.value(body, answered, written) {
		answered["text"] = p.withPlaceholders(string(body))
	}
	written["response"] = answered
	return nil
}

func (p *attempt) recordCall(s step, written map[string]any) error {
	got, err := p.connections[s.Connection].invoke(*s.Call)
	if err != nil {
		written["response"] = map[string]any{"code": codeName(status.Code(err))}
		return nil
	}
	answered := map[string]any{"type": got.GetMetadata().GetType()}
	p.value(got.GetBody().GetValue(), answered, written)
	written["response"] = answered
	return nil
}

// gather records each arriving push as a step.
func (p *attempt) gather(s step) ([]json.RawMessage, error) {
	c, limit := p.connections[s.Connection], *s.Gather
	var steps []json.RawMessage
	for {
		got := c.take(milliseconds(limit), isPush)
		step := map[string]any{"conn": s.Connection}
		if got == nil {
			step["quiet_ms"] = limit
			made, err := Step(step)
			return append(steps, made), err
		}
		push := map[string]any{"type": got.GetMetadata().GetType()}
		p.value(got.GetBody().GetValue(), push, step)
		step["push"], step["until_ms"] = push, 2*limit
		made, err := Step(step)
		if err != nil {
			return nil, err
		}
		steps = append(steps, made)
	}
}

// value stores a JSON body in into, and its comparison rules in step. It returns false if the body is not JSON.
func (p *attempt) value(body []byte, into, step map[string]any) bool {
	var value any
	text := bytes.TrimSpace([]byte(p.withPlaceholders(string(body))))
	if len(text) == 0 || text[0] != '{' && text[0] != '[' || api.DecodeSteps(text, &value) != nil {
		return false
	}
	into["json"] = value
	var volatile, unordered []string
	note := func(list *[]string, at string) {
		if !slices.Contains(*list, at) {
			*list = append(*list, at)
		}
	}
	var look func(value any, name, at string)
	look = func(value any, name, at string) {
		if volatileNames[name] || p.isPort(value) {
			note(&volatile, at)
			return
		}
		switch value := value.(type) {
		case map[string]any:
			for member, content := range value {
				switch {
				case member == metadata: // its keys are user-defined
				case name == "META-INF/services": // lists by namespace
					look(content, name, at+"/"+member)
				default:
					look(content, member, at+"/"+member)
				}
			}
		case []any:
			if setNames[name] {
				note(&unordered, at)
			}
			for _, member := range value {
				look(member, "", at+"/*")
			}
		}
	}
	look(value, "", "")
	for name, list := range map[string][]string{"volatile": volatile, "unordered": unordered} {
		if len(list) > 0 {
			slices.Sort(list)
			step[name] = list
		}
	}
	return true
}

// isPort reports whether a value is a connection's own port.
func (p *attempt) isPort(value any) bool {
	number, isNumber := value.(json.Number)
	for name, is := range p.names {
		if isNumber && strings.HasPrefix(name, "port:") && is == number.String() {
			return true
		}
	}
	return false
}

// withPlaceholders replaces the values of this replay with their ${…} placeholders.
func (p *attempt) withPlaceholders(text string) string {
	var ports []string
	for name, value := range p.names {
		switch {
		case strings.HasPrefix(name, "conn:"), name == "run":
			text = strings.ReplaceAll(text, value, "${"+name+"}")
		case strings.HasPrefix(name, "port:"):
			ports = append(ports, `"`+value+`"`, `"${`+name+`}"`, ":"+value+`"`, ":${"+name+`}"`)
		}
	}
	text = strings.NewReplacer(ports...).Replace(text)
	node := p.player.node(0)
	host, port, _ := net.SplitHostPort(node) // NewPlayer has checked it
	return strings.NewReplacer(node, Recorded()[0], `"ip":"`+host+`"`, `"ip":"`+recordedHost+`"`, `"port":`+port+",",
		fmt.Sprintf(`"port":%d,`, recordedPorts[0])).Replace(text)
}

// Step encodes a step in the format of recordings.
func Step(step map[string]any) (json.RawMessage, error) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(step)
	return bytes.TrimSpace(text.Bytes()), err
}
