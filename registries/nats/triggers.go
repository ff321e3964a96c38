package nats

import "muster/registries"

// triggers implements Facts.Triggers.
var triggers = []registries.Trigger{
	// With sync_interval: always, a replicated stream syncs its Raft log instead of its own files. But
	// newMsgBlockForWrite creates each new file of the log without syncing the folder. Writes are lost if two servers
	// lose such a file. Of 24 runs of docs/findings/nats-lost-key.json, 13 fail, and none does with a checkout that
	// calls syncDir there. A review of nats#8424 notes the same gap for the stream's own files.
	{Bug: "nats#log-folder", Condition: registries.StrictDisk},
	// A watch at a server without a quorum is silent, although that server may list newer values. Its consumer may be
	// on another server, and nats.go retries without an error. See docs/findings/nats-isolated-watch.json.
	{Bug: "nats#isolated-watch", Condition: registries.CutOffSubscribers},
	// After damage on one server, reads lack acknowledged writes.
	{Bug: "nats#7549", Condition: registries.BitRot},
	// After a peer's removal and power cuts, servers discard committed entries. The report is only similar.
	{Bug: "nats#7545", Condition: registries.MemberRemoval},
}
