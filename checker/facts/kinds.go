package facts

import (
	"strings"

	"muster/model"
)

// Kind is a class of operations that is counted and measured separately.
type Kind string

// The kinds. Observers' operations have none.
const (
	PersistentWrite  Kind = "persistent_write"
	LinearizableRead Kind = "linearizable_read"
	LocalRead        Kind = "local_read"
	EphemeralWrite   Kind = "ephemeral_write"
	EphemeralRead    Kind = "ephemeral_read"
	Heartbeat        Kind = "beat"
	// LeaderRead is a query in the mode model.ReadLeader. Like LinearizableRead, it includes ephemeral services, so
	// that no local read can hide its outage.
	LeaderRead Kind = "leader_read"
	// MetadataUpdate is an update of an ephemeral instance that needs Raft. KindOf does not know a system's design, and
	// returns EphemeralWrite for it.
	MetadataUpdate Kind = "metadata_update"
	// Operations on key-value stores and streams.
	StoreWrite Kind = "store_write"
	StoreRead  Kind = "store_read"
)

// Noun names one operation of the kind: "persistent write".
func (k Kind) Noun() string {
	switch k {
	case Heartbeat:
		return "heartbeat"
	case LeaderRead:
		return "leader-mode read"
	}
	return strings.ReplaceAll(string(k), "_", " ")
}

// Kinds lists them all in the order in which reports show them.
var Kinds = []Kind{
	PersistentWrite, MetadataUpdate, LinearizableRead, LocalRead, EphemeralWrite, EphemeralRead, Heartbeat,
	StoreWrite, StoreRead, LeaderRead,
}

// Reads are the kinds that read.
var Reads = []Kind{LinearizableRead, LeaderRead, LocalRead, EphemeralRead, StoreRead}

// KindOf returns the kind of an invoked operation; ok is false for an observer's.
func KindOf(invoked model.Record) (kind Kind, ok bool) {
	switch invoked.Call {
	case model.Register, model.Deregister, model.Update:
		if invoked.Ephemeral {
			return EphemeralWrite, true
		}
		return PersistentWrite, true
	case model.Query:
		switch {
		case invoked.Read == model.ReadLinearizable:
			return LinearizableRead, true
		case invoked.Read == model.ReadLeader:
			return LeaderRead, true
		case invoked.Ephemeral:
			return EphemeralRead, true
		}
		return LocalRead, true
	case model.Heartbeat:
		return Heartbeat, true
	case model.Put, model.Swap, model.Delete, model.Publish, model.Transact, model.PublishBatch:
		return StoreWrite, true
	case model.Get, model.Range, model.Consume:
		return StoreRead, true
	}
	return "", false
}
