// Package storage keeps Raft's log, stable values and snapshots in one folder. Every write is synced before it returns.
//
//	lock          held while a process uses the folder
//	log/          the entries, in segments (tidwall/wal), each entry with its checksum and index
//	stable        term, vote, cluster ID and the last reset of the members, replaced as a whole
//	snapshots/    states of the state machine (hashicorp/raft's file format)
//
// A crash may tear the last write, also out of order. The torn tail was never acknowledged, so it is cut off with a
// warning. Any other damage is an error that names the file, because a guess could lose a vote or a committed entry.
// Only damage within the last write can be mistaken for a torn write.
//
// A temporary disk failure does no lasting harm. An entry that cannot be stored is refused, and its remains are removed
// before the next write. Operations that Raft cannot do without are retried for a minute (see insist).
//
// Package consensus passes the stores to hashicorp/raft. This package must not know what entries mean or where they
// come from.
package storage
