// Package kv says what clients ask of a store of keys, or of a stream of messages, and what they are answered. Records
// of a history carry it. The package knows nobody.
package kv

import "time"

// Data is what an operation on a store is about: at Invoke its arguments, at OK the answer. Fields that do not apply
// are left out.
type Data struct {
	// Store is the bucket or stream: "orders"; empty if the server has one only.
	Store string `json:"store,omitempty"`
	// Key that is read, written or watched; the subject of a message. A watch without one is of all keys.
	Key string `json:"key,omitempty"`
	// Value that is written. No two writes of a run have the same, so that a value says who wrote it.
	Value string `json:"value,omitempty"`
	// Expect is the key's revision without which a Swap does nothing; 0: the key must not exist.
	Expect *uint64 `json:"expect,omitempty"`
	// Revision that a write got: the store's, which grows with every write; a stream's sequence number. A delete that
	// found nothing gets none. Of a get, the key's. Of a range, the one that it was read at, if the server says it.
	Revision uint64 `json:"revision,omitempty"`
	// Entries are what a read found, or a watch told, in the order of the answer (none is written as []).
	Entries []Entry `json:"entries,omitzero"`
	// Absent: the server answered that it has no such store.
	Absent bool `json:"absent,omitempty"`
	// Detailed: a watch asks for Entry.Created and Entry.Previous.
	Detailed bool `json:"detailed,omitempty"`
	// Lease is the server's number for one that was granted or is renewed. TTL is how long it lasts without renewal.
	Lease int64         `json:"lease,omitempty,string"`
	TTL   time.Duration `json:"ttl_ns,omitempty"`
}

// Entry is a key with its value, or a message of a stream.
type Entry struct {
	Key   string `json:"key,omitempty"`
	Value string `json:"value,omitempty"`
	// Revision of the write that left it.
	Revision uint64 `json:"revision,omitempty"`
	// Deleted: a watch tells that the key is gone.
	Deleted bool `json:"deleted,omitempty"`
	// Created: a watch tells that the key was not there before.
	Created bool `json:"created,omitempty"`
	// Previous is the value that a watch says the key had before.
	Previous string `json:"previous,omitempty"`
}
