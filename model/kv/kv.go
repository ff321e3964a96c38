// Package kv defines the arguments and results of operations on key-value stores and message streams, as history
// records carry them. It imports nothing of this module.
package kv

import "time"

// Data holds an operation's arguments at Invoke, and its results at OK or at the Fail of a compare. Fields that do not
// apply are left out.
type Data struct {
	// Store is the bucket or stream, such as "orders". It is empty if the server has only one.
	Store string `json:"store,omitempty"`
	// Key is the key to read, write or watch, or the subject of a message. A watch without a key covers all keys.
	Key string `json:"key,omitempty"`
	// Value is the value to write. Values are unique within a run, so each identifies its write.
	Value string `json:"value,omitempty"`
	// Expect is the revision that the key must have for a Swap to succeed. 0 means that the key must not exist.
	Expect *uint64 `json:"expect,omitempty"`
	// Old replaces Expect in a store that compares values. It is "" if the key must not exist.
	Old *string `json:"old,omitempty"`
	// Revision is, for a write, the store's new revision or the stream's sequence number. A delete that found nothing
	// has none. For a get it is the key's revision. For a range it is the store's revision, if the server reports it.
	Revision uint64 `json:"revision,omitempty"`
	// Current is the store's revision at which a get, a delete that found nothing or a failed compare took effect, if
	// the server reports it.
	Current uint64 `json:"current,omitempty"`
	// Found is set if a delete removed its key. Blind is set if the server does not report whether it did. For a swap
	// that expected no key and failed, Blind is set if the server reports only the key's last Revision, which may be
	// that of a delete.
	Found bool `json:"found,omitempty"`
	Blind bool `json:"blind,omitempty"`
	// Mismatch: a swap failed because its key was not at the expected revision.
	Mismatch bool `json:"mismatch,omitempty"`
	// Entries are the results of a read or the events of a watch, in the order received. An empty list is written as
	// [].
	Entries []Entry `json:"entries,omitzero"`
	// Absent: the server answered that it has no such store.
	Absent bool `json:"absent,omitempty"`
	// Detailed: a watch asks for Entry.Created and Entry.Previous.
	Detailed bool `json:"detailed,omitempty"`
	// Lease is the ID of the granted or renewed lease. TTL is how long it lasts without renewal.
	Lease int64         `json:"lease,omitempty,string"`
	TTL   time.Duration `json:"ttl_ns,omitempty"`
}

// Entry is a key with its value, or a message of a stream.
type Entry struct {
	Key   string `json:"key,omitempty"`
	Value string `json:"value,omitempty"`
	// Revision is the revision of the write that produced the entry.
	Revision uint64 `json:"revision,omitempty"`
	// CreateRevision is the revision of the write that created the key. Only a read of a node's own replica has it,
	// if the server reports it.
	CreateRevision uint64 `json:"create_revision,omitempty"`
	// Deleted marks a watch event for a deletion.
	Deleted bool `json:"deleted,omitempty"`
	// Created marks a watch event for a new key.
	Created bool `json:"created,omitempty"`
	// Previous is the key's former value, according to a watch event.
	Previous string `json:"previous,omitempty"`
}
