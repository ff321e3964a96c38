package model

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Clients differ in their protocols and timeouts. Checkers must know both, so they follow from a client's name: the
// clients of each kind take the choices in turn, and Variety.Turn says where they begin. So a run has all choices.

// Turns is the number of values of Variety.Turn. With a half or a third on gRPC, the choices then repeat.
const Turns = 18

// place returns the kind of a client, such as "e" or "rival-", and its number plus Variety.Turn. The clients that
// measure the registry have no place: the steady calls, and those that are named after a node, such as observer-n1.
func (l Load) place(client string) (kind string, place int, exists bool) {
	kind = strings.TrimRight(client, "0123456789")
	number, err := strconv.Atoi(client[len(kind):])
	measures := strings.HasSuffix(kind, "-n") || IsSteady(client)
	return kind, number + l.Variety.Turn, err == nil && !measures
}

// ProtocolOf returns the protocol of a client that is not scripted.
func (l Load) ProtocolOf(client string) Protocol {
	kind, place, exists := l.place(client)
	share := l.Variety.GRPCShare
	isSelected := exists && int(float64(place)*share) > int(float64(place-1)*share)
	if strings.HasPrefix(client, ChangePrefix) {
		isSelected = strings.HasPrefix(client, ChangeOverGRPC)
	}
	if l.Protocol == GRPC || kind == Batcher || isSelected {
		return GRPC
	}
	return HTTP
}

// TimeoutOf returns how long a client that is not scripted waits for an answer; see Variety.Timeouts.
func (l Load) TimeoutOf(client string) time.Duration {
	if !l.Variety.Timeouts {
		return l.Timeout
	}
	kind, place, exists := l.place(client)
	if !exists || !slices.Contains([]string{"e", "p", "rival-"}, kind) || l.ProtocolOf(client) == GRPC {
		return l.Timeout
	}
	choices := [...]time.Duration{l.Timeout, l.Timeout / 4, l.LongestTimeout()}
	placeOverHTTP := place - int(float64(place)*l.Variety.GRPCShare)
	return choices[placeOverHTTP%len(choices)]
}

// KeepsProtocols reports whether the load cannot change its protocol, because scripts or changes have chosen theirs.
func (l Load) KeepsProtocols() bool { return l.OnlyScripted() || l.Variety.ChangesAt > 0 }

// LongestTimeout returns the maximum of [Load.TimeoutOf].
func (l Load) LongestTimeout() time.Duration {
	if l.Variety.Timeouts {
		return 3 * l.Timeout
	}
	return l.Timeout
}

// Mixed reports whether only some clients use gRPC, apart from scripted ones.
func (l Load) Mixed() bool {
	return l.Protocol != GRPC && (l.Variety.GRPCShare > 0 || l.Variety.Batchers > 0 || l.Variety.ChangesOverGRPC())
}

// UsesGRPC reports whether any client uses gRPC.
func (l Load) UsesGRPC() bool {
	return l.Protocol == GRPC || l.Mixed() || slices.ContainsFunc(l.Scripted, func(s Scripted) bool {
		return s.Protocol == GRPC
	})
}
