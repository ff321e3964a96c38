package model

import "time"

// StoreFeatures says what the clients of a Store use besides reads and writes. A server that lacks a feature refuses
// its calls.
type StoreFeatures struct {
	// Transactions makes some writes a Transact or, on a stream, a PublishBatch. With PastReads, some transactions read
	// at an earlier revision, which may have been compacted.
	Transactions bool `json:"transactions,omitempty"`
	PastReads    bool `json:"past_reads,omitempty"`
	// NoProgress keeps subscribers from asking for progress notifications.
	NoProgress bool `json:"no_progress,omitempty"`
	// WatchStall is roughly for how long subscribers stop reading, again and again until the load stops. 0: never.
	WatchStall time.Duration `json:"watch_stall_ns,omitempty"`
	// DefragmentInterval and TransferInterval are roughly how often an operator calls Defragment and TransferLeader,
	// until the load stops. 0: never.
	DefragmentInterval time.Duration `json:"defragment_interval_ns,omitempty"`
	TransferInterval   time.Duration `json:"transfer_interval_ns,omitempty"`
	// RemoveAt and LoginsAt are when an operator first calls RemoveMember and RequireLogins, from the start of the
	// workload. Each call is repeated until it succeeds or the load stops. 0: never.
	RemoveAt time.Duration `json:"remove_at_ns,omitempty"`
	LoginsAt time.Duration `json:"logins_at_ns,omitempty"`
}

// The operations of StoreFeatures, besides TransferLeader. For a store, that call proposes its Node as the successor.
const (
	// Transact reads all keys, and then writes Entries in one revision. It reads at the Revision that it asks for, or
	// else just before its own.
	Transact Call = "transact"
	// PublishBatch appends all of Entries to a stream, or none. Its answer has the number of the last.
	PublishBatch Call = "publish-batch"
	// Defragment makes a Node rewrite its database.
	Defragment Call = "defragment"
	// RemoveMember takes a Node out of the store's replicas. The node may then exit, or fall behind for ever.
	RemoveMember Call = "remove-member"
	// RequireLogins creates the clients' accounts and switches authentication on.
	RequireLogins Call = "require-logins"
)

// HeartbeatsPerStoreLease is the length of a lease in a Store, in multiples of Load.BeatInterval.
const HeartbeatsPerStoreLease = 5

// StoreUser and StorePassword are the login of a Store's clients, on a simulated server that asks for one.
const StoreUser, StorePassword = "shop", "simulated"

func (f StoreFeatures) problems(l Load) (wrong fieldErrors) {
	const field = "store_features"
	if f != (StoreFeatures{}) && l.Store != Keys && l.Store != Streams {
		wrong.add(field, "%s is set, but store is %q; it must be %q or %q", field, l.Store, Keys, Streams)
	}
	if minimum := min(f.WatchStall, f.DefragmentInterval, f.TransferInterval, f.RemoveAt, f.LoginsAt); minimum < 0 {
		wrong.add(field, "%s has the time %v; its times must be 0 or more", field, minimum)
	}
	if f.PastReads && !f.Transactions {
		wrong.add(field+".past_reads", "past_reads is set without transactions; set both or neither")
	}
	return wrong
}
