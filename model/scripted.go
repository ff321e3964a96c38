package model

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// Scripted is a client that follows a fixed schedule without randomness, so that its effects can be timed.
type Scripted struct {
	// Name is the client's name in the history.
	Name string `json:"name"`
	// Protocol is what it speaks. Empty: HTTP.
	Protocol Protocol `json:"protocol,omitempty"`
	// Node is the number, from 1, of the node that it asks. Over HTTP it asks no other. Over gRPC it fails over to
	// other nodes unless it is Pinned.
	Node   int  `json:"node"`
	Pinned bool `json:"pinned,omitempty"`
	// Service is the bare name of the one service that it uses.
	Service string `json:"service"`
	// Ephemeral makes its instances ephemeral instead of persistent.
	Ephemeral bool `json:"ephemeral,omitempty"`
	// Number determines the address of its instances, 10.3.x.y. A client that registers nothing needs none.
	Number int `json:"number,omitempty"`
	// Owner is the number of the node that shall be responsible for its instances while all nodes are up. Their ports
	// are chosen accordingly. 0 means any node.
	Owner int `json:"owner,omitempty"`
	// Deeds are what it does, in the order of time.
	Deeds []Deed `json:"deeds"`
}

// Deed is one step of a script, possibly repeated.
type Deed struct {
	// At is when, counted from the start of the workload.
	At time.Duration `json:"at_ns"`
	// Do is Register, Deregister, Observe, Pushed or ClientSilent. Pushed subscribes; over HTTP only UDP pushes are
	// recorded, not polls. ClientSilent is permanent. Registering an ephemeral instance over HTTP starts its beats.
	Do Call `json:"do"`
	// Every is the interval at which the step repeats until Until. Repeated writes do not wait for each other, and each
	// uses another instance.
	Every time.Duration `json:"every_ns,omitempty"`
	Until time.Duration `json:"until_ns,omitempty"`
	// HangUp closes the connections of a client that falls silent, as when a process dies. Otherwise they stay open, as
	// behind a dead link.
	HangUp bool `json:"hang_up,omitempty"`
}

// scriptable is what a scripted client can do.
var scriptable = []Call{Register, Deregister, Observe, Pushed, ClientSilent}

// validate returns an error that lists every invalid field.
func (s Scripted) validate() error {
	var wrong []error
	complain := func(format string, arguments ...any) {
		wrong = append(wrong, fmt.Errorf("scripted client %q: "+format, append([]any{s.Name}, arguments...)...))
	}
	if s.Name == "" || s.Service == "" {
		complain("has no name or no service: want both")
	}
	if s.Node < 1 || s.Owner < 0 || s.Number < 0 || s.Number > MaxClients {
		complain("node %d, owner %d, number %d: want a node from 1, and the others from 0", s.Node, s.Owner, s.Number)
	}
	if s.Protocol != "" && s.Protocol != HTTP && s.Protocol != GRPC {
		complain("protocol %q: want %q or %q", s.Protocol, HTTP, GRPC)
	}
	for i, deed := range s.Deeds {
		switch {
		case !slices.Contains(scriptable, deed.Do):
			complain("deed %d is %q: want one of %v", i+1, deed.Do, scriptable)
		case (deed.Do == Register || deed.Do == Deregister) && s.Number == 0:
			complain("deed %d is about an instance, but the client has no number: want one from 1", i+1)
		case deed.At < 0 || deed.Every < 0 || i > 0 && deed.At < s.Deeds[i-1].At:
			complain("deed %d is at %v, every %v: want times from zero on, in order", i+1, deed.At, deed.Every)
		case deed.Every > 0 && deed.Until <= deed.At:
			complain("deed %d is done every %v from %v until %v: want a later end",
				i+1, deed.Every, deed.At, deed.Until)
		}
	}
	return errors.Join(wrong...)
}
