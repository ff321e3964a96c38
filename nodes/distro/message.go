package distro

import (
	"math"
	"time"

	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// Operation is the type of a DistroDataRequest (Nacos: DataOperation).
type Operation string

// The operations.
const (
	// Change replaces the clients in Changed and removes the clients in Removed.
	Change Operation = "CHANGE"
	// Verify lists all clients that the sender is responsible for. The response's Unknown must be sent in full.
	Verify Operation = "VERIFY"
	// Snapshot asks for all clients, a page at a time, starting after the id After.
	Snapshot Operation = "SNAPSHOT"
)

// DistroDataRequest is the message between nodes. It carries many clients, where Nacos's carries one.
type DistroDataRequest struct {
	DataOperation Operation `json:"dataOperation"`
	Source        string    `json:"source"`
	// Boot identifies one run of the sender's process, and RunningMillis is its uptime. The receiver uses them to
	// detect late messages.
	Boot          int64 `json:"boot"`
	RunningMillis int64 `json:"runningMillis"`
	// WaitedMillis is how long after RunningMillis the message was sent or repeated. Older nodes send none.
	WaitedMillis int64 `json:"waitedMillis,omitempty"`
	// Ticket is the one that the receiver has issued, or noTicket. Older nodes send none.
	Ticket   int64                 `json:"ticket,omitempty"`
	Changed  []registry.ClientData `json:"changed,omitempty"`
	Removed  []Mention             `json:"removed,omitempty"`
	Verified []Mention             `json:"verified,omitempty"`
	// LagMillis holds the registry.Summary.Lags of the clients in Verified, by id. Older nodes send none.
	LagMillis map[string][]int64 `json:"lagMillis,omitempty"`
	// Deregistered holds the recent deregistrations of the clients in Changed and Removed.
	Deregistered []Deregistration `json:"deregistered,omitempty"`
	// Lists is used with Config.Lists. For Verify it holds the lists that the sender is responsible for. For Change it
	// holds complete lists: each instance is in Changed, or was sent earlier and is named in Verified.
	Lists []registry.List `json:"lists,omitempty"`
	// Living holds the members by which the sender computes responsibility. It is set for Verify, and for Change with
	// Lists.
	Living []string `json:"living,omitempty"`
	// IsDisputed is set in a Verify if the sender checks all clients, and so needs every heartbeat. Older nodes send
	// none.
	IsDisputed bool `json:"disputed,omitempty"`
	// After (exclusive) and Until (inclusive, optional) bound the client ids of a Snapshot or Verify. With Config.Lists
	// they bound the list names of a Verify.
	After string `json:"after,omitempty"`
	Until string `json:"until,omitempty"`
	// Part numbers the part of a large client that Snapshot requests or Change carries. MoreParts is true if more
	// follow.
	Part      int  `json:"part,omitempty"`
	MoreParts bool `json:"moreParts,omitempty"`
}

// covers reports whether a client id or list name is within the message's bounds.
func (r *DistroDataRequest) covers(name string) bool {
	return name > r.After && (r.Until == "" || name <= r.Until)
}

// Mention names a client without its instances.
type Mention struct {
	ClientID string `json:"clientId"`
	Revision int64  `json:"revision,omitempty"`
	// SilentMillis is the time since the sender last heard of the client.
	SilentMillis int64 `json:"silentMillis"`
	// Mergeable, in Removed, is that of registry.ClientData. Older nodes do not send it.
	Mergeable bool `json:"mergeable,omitempty"`
}

// mention adds a client to a verification.
func (r *DistroDataRequest) mention(clientID string, s registry.Summary) {
	r.Verified = append(r.Verified,
		Mention{ClientID: clientID, Revision: s.Revision, SilentMillis: s.Silent.Milliseconds()})
	for _, lag := range s.Lags {
		if r.LagMillis == nil {
			r.LagMillis = map[string][]int64{}
		}
		r.LagMillis[clientID] = append(r.LagMillis[clientID], lag.Milliseconds())
	}
}

// summary is the inverse of mention; late is the message's delay.
func (r *DistroDataRequest) summary(m Mention, late time.Duration) registry.Summary {
	s := registry.Summary{Revision: m.Revision, Silent: older(m.silent(), late)}
	for _, lag := range r.LagMillis[m.ClientID] {
		s.Lags = append(s.Lags, milliseconds(lag))
	}
	return s
}

func (m Mention) silent() time.Duration { return milliseconds(m.SilentMillis) }

// milliseconds converts n to a duration, clamped to the non-negative range.
func milliseconds(n int64) time.Duration {
	const maximum = math.MaxInt64 / int64(time.Millisecond)
	return time.Duration(min(max(n, 0), maximum)) * time.Millisecond
}

// DistroDataResponse is the response to a DistroDataRequest.
type DistroDataResponse struct {
	rpc.Result
	// Ticket is set if the request was ignored and must be repeated with this ticket.
	Ticket int64 `json:"ticket,omitempty"`
	// Unknown answers Verify: ids of clients, or names of lists.
	Unknown []string `json:"unknown,omitempty"`
	// Offered are living copies that the sender of the request is responsible for, but did not mention.
	Offered []registry.ClientData `json:"offered,omitempty"`
	// Clients is a page of a Snapshot, and More is true if pages follow. Part and MoreParts describe a large client
	// sent in parts. Loaded is true if the responder has itself loaded, so that its snapshot is complete.
	Clients   []registry.ClientData `json:"clients,omitempty"`
	More      bool                  `json:"more,omitempty"`
	Part      int                   `json:"part,omitempty"`
	MoreParts bool                  `json:"moreParts,omitempty"`
	Loaded    bool                  `json:"loaded,omitempty"`
}
