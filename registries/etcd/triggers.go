package etcd

import (
	"golang.org/x/mod/semver"

	"muster/registries"
)

// triggers implements Facts.Triggers.
var triggers = []registries.Trigger{
	// A member that receives a snapshot renames it to member/snap/db in OpenSnapshotBackend, and does not sync that
	// folder, also in 3.7.5. If a power cut undoes the rename, the old database returns, and already has the snapshot's
	// consistent index. The member logs "Skipping snapshot backend", and lacks the writes in between for ever. Common
	// file systems keep these names. etcd#22340 reports the missing sync of an earlier rename in that folder.
	{Bug: "etcd#snapshot-rename", Condition: registries.StrictDisk},
	// Raft's streams are meant to have a read timeout of 5 s (etcd#1770). transport.NewTimeoutTransport sets it in
	// Transport.Dial, which Go ignores, because DialContext is set too. So a member keeps its dead streams, and resumes
	// up to as long after a cut as the cut has lasted.
	{Bug: "etcd#rejoin", Condition: registries.SilentHeal, Fixed: timesOutStreams},
	// Each member decides on its own whether the revision is compacted, so only some apply the transaction's writes.
	{Bug: "etcd#18667", Condition: registries.PastReads, Fixed: func(version string) bool {
		return semver.Compare(tagOf(version), "v3.7.0-rc.0") >= 0
	}},
}

// timesOutStreams reports whether a version sets the timeouts in DialContext. An unknown one is taken to.
func timesOutStreams(version string) bool {
	tag := tagOf(version)
	first, affected := map[string]string{
		"v3.5": "v3.5.37", "v3.6": "v3.6.18", "v3.7": "v3.7.5",
	}[semver.MajorMinor(tag)]
	return !affected || semver.Compare(tag, first) >= 0
}
