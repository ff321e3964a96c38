package checker

import (
	"muster/internal/base/facts"
	"muster/model"
)

// Kind is a class of operations that is counted and measured separately.
type Kind = facts.Kind

// The kinds. Observers' operations have none.
const (
	PersistentWrite  = facts.PersistentWrite
	LinearizableRead = facts.LinearizableRead
	LeaderRead       = facts.LeaderRead
	LocalRead        = facts.LocalRead
	EphemeralWrite   = facts.EphemeralWrite
	EphemeralRead    = facts.EphemeralRead
	Heartbeat        = facts.Heartbeat
	StoreWrite       = facts.StoreWrite
	StoreRead        = facts.StoreRead
	// MetadataUpdate is an update of an ephemeral instance that needs Raft. Only figures have this kind.
	MetadataUpdate = facts.MetadataUpdate
)

// Kinds lists them all in the order in which reports show them.
var Kinds = facts.Kinds

// KindOf returns the kind of an invoked operation; ok is false for an observer's.
func KindOf(invoked model.Record) (kind Kind, ok bool) { return facts.KindOf(invoked) }
