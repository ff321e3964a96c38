package model

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Scripted is a client that follows a fixed schedule without randomness, so that its effects can be timed.
type Scripted struct {
	// Name is the client's name in the history.
	Name string `json:"name"`
	// Protocol is what it speaks. Empty: HTTP.
	Protocol Protocol `json:"protocol,omitempty"`
	// Node is the number, from 1, of the node that it asks. Over HTTP it asks no other. Over gRPC it fails over to
	// other nodes unless it is Pinned.
	Node   int  `json:"node" prefix:"n"`
	Pinned bool `json:"pinned,omitempty"`
	// Service is the bare name of the one service that it uses, or of the namespace that it creates or deletes.
	// The observers list it if the client registers there. A script that only does Send needs none.
	Service string `json:"service,omitempty"`
	// Ephemeral makes its instances ephemeral instead of persistent.
	Ephemeral bool `json:"ephemeral,omitempty"`
	// Number determines the address of its instances, 10.3.x.y. A client that registers nothing needs none.
	// Clients with the same Number and Owner have the same address, like the parts of one process.
	Number int `json:"number,omitempty"`
	// Owner is the number of the node that must be responsible for its instances while all nodes are up. Their ports
	// are chosen accordingly. 0 means any node.
	Owner int `json:"owner,omitempty" prefix:"n"`
	// Actions are the actions of its script, in chronological order.
	Actions []Action `json:"deeds" key:"actions"`
}

// pollTimeout is the timeout of a script that only observes. It is short, so that a silent node costs few polls.
const pollTimeout = 500 * time.Millisecond

// Timeout returns how long the client waits for an answer under a load.
func (s Scripted) Timeout(l Load) time.Duration {
	if slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Do != Observe }) {
		return l.Timeout
	}
	return min(l.Timeout, pollTimeout)
}

// Action is one step of a script, possibly repeated.
type Action struct {
	// At is the time of the step, counted from the start of the workload.
	At time.Duration `json:"at_ns"`
	// Do is Register, Deregister, Heartbeat, Observe, Pushed, ClientSilent, DeleteService, Send or an operation on
	// namespaces. Pushed subscribes; polls over HTTP are recorded only if the load has observers. ClientSilent is
	// permanent. A script that only observes waits at most 500 ms for an answer over HTTP.
	// Registering an ephemeral instance over HTTP starts its heartbeats. Over gRPC it starts them too, if the load has
	// observers and the script has no Heartbeat: only heartbeats show the checkers that the client is alive.
	Do Call `json:"do"`
	// Weight, Version and Disabled describe the instance of a Register. A Weight of 0 means 1. Version, if not empty,
	// goes into the metadata.
	Weight   float64 `json:"weight,omitempty"`
	Version  string  `json:"version,omitempty"`
	Disabled bool    `json:"disabled,omitempty"`
	// Every is the interval at which the step repeats until Until. Repeated writes do not wait for each other, and each
	// uses another instance.
	Every time.Duration `json:"every_ns,omitempty"`
	Until time.Duration `json:"until_ns,omitempty"`
	// HangUp closes the connections of a client that falls silent, as when a process dies. Otherwise they stay open, as
	// behind a dead link.
	HangUp bool `json:"hang_up,omitempty"`
	// Request is what Send sends: a method and a path with its encoded query, or the type of a gRPC request. Body is an
	// encoded form, or the JSON of the gRPC request.
	Request string `json:"request,omitempty"`
	Body    string `json:"body,omitempty"`
	// Freeze is for how long after a Send over gRPC the client neither reads nor writes. Later steps wait for it.
	Freeze time.Duration `json:"freeze_ns,omitempty"`
}

// Sends reports whether the script has a Send.
func (s Scripted) Sends() bool {
	return slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Do == Send })
}

// needsService reports whether the script does more than send given requests and fall silent.
func (s Scripted) needsService() bool {
	return slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Do != Send && a.Do != ClientSilent })
}

// isRequest reports whether a text is a valid Action.Request for the script's protocol.
func (s Scripted) isRequest(text string) bool {
	word, target, _ := strings.Cut(text, " ")
	if word == "" || strings.ContainsFunc(word, func(c rune) bool { return c > 'z' || !unicode.IsLetter(c) }) {
		return false
	}
	if s.Protocol == GRPC {
		return word == text
	}
	return strings.HasPrefix(target, "/") &&
		!strings.ContainsFunc(target, func(c rune) bool { return c <= ' ' || c == '#' })
}

// scriptable is what a scripted client can do.
var scriptable = []Call{
	Register, Deregister, Heartbeat, Observe, Pushed, ClientSilent, DeleteService, CreateNamespace, DeleteNamespace,
	ListNamespaces, Send,
}

// problems returns the invalid fields of the client at a path in the load.
func (s Scripted) problems(path string) (wrong fieldErrors) {
	complain := func(field, format string, arguments ...any) {
		wrong.add(path+field, "scripted client %q: %s", s.Name, fmt.Sprintf(format, arguments...))
	}
	if s.Name == "" || s.Service == "" && s.needsService() {
		complain("", "both name and service are required")
	}
	if s.Node < 1 || s.Owner < 0 || s.Number < 0 || s.Number > MaxClients {
		complain("", "node %d, owner %d, number %d: node must be at least 1, owner at least 0, and number 0 to %d",
			s.Node, s.Owner, s.Number, MaxClients)
	}
	if s.Protocol != "" && s.Protocol != HTTP && s.Protocol != GRPC {
		complain(".protocol", "protocol %q: must be %q or %q", s.Protocol, HTTP, GRPC)
	}
	for i, action := range s.Actions {
		switch field := fmt.Sprintf(".actions[%d]", i); {
		case !slices.Contains(scriptable, action.Do):
			complain(field+".do", "action %d is %q; it must be one of %v", i+1, action.Do, scriptable)
		case (action.Do == Register || action.Do == Deregister || action.Do == Heartbeat) && s.Number == 0:
			complain(".number", "action %d writes an instance, so the client needs a number of 1 or more", i+1)
		case action.Do == Send && !s.isRequest(action.Request):
			complain(field+".request", "action %d sends %q; over HTTP that must be a method and an encoded path, "+
				"such as \"GET /nacos/v1/ns/operator/switches\", and with the protocol grpc a type, such as "+
				"HealthCheckRequest",
				i+1, action.Request)
		case action.Do != Send && action.Request+action.Body != "":
			complain(field+".do", "action %d is %q, but has a request or a body; it must be %q", i+1, action.Do, Send)
		case action.Freeze < 0 || action.Freeze > 0 && (action.Do != Send || s.Protocol != GRPC || s.needsService()):
			complain(field+".freeze", "action %d freezes for %v; that needs a positive time after a send, the "+
				"protocol grpc, and a script with only send and silent", i+1, action.Freeze)
		case action.Weight < 0:
			complain(field+".weight", "action %d has the weight %v; it must be 0 or more", i+1, action.Weight)
		case action.At < 0 || action.Every < 0 || i > 0 && action.At < s.Actions[i-1].At:
			complain(field, "action %d is at %v, every %v: times must be in order and not negative",
				i+1, action.At, action.Every)
		case action.Every > 0 && action.Until <= action.At:
			complain(field+".until", "action %d repeats every %v from %v until %v: the end must be after the start",
				i+1, action.Every, action.At, action.Until)
		}
	}
	return wrong
}
