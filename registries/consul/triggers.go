package consul

import "muster/registries"

// triggers implements Facts.Triggers.
var triggers = []registries.Trigger{
	// An agent renames and removes the files in its folder services without syncing it. After a start, it writes what
	// it finds there to the catalog, so an earlier registration returns. consul#2240 mentions the missing sync.
	{Bug: "consul#agent-files", Condition: registries.StrictDisk},
	// Autopilot makes a server leave that is only cut off. That server rejoins the gossip, but a leader that has
	// restarted meanwhile may never add it to Raft again. The symptom is like serf#662; the cause is not confirmed.
	// See docs/findings/consul-never-readded.json.
	{
		Bug: "consul#never-readded", Condition: registries.DeadServerCleanup,
		Settings: map[string]string{cleanup: "false"},
	},
}
