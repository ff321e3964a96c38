package account

import (
	"cmp"
	"strings"

	"muster/checker/facts"
	"muster/model"
)

// Path is the protocol that serves a call.
type Path string

// A system has either the first two paths, or the last.
const (
	Raft   Path = "raft"
	Distro Path = "distro"
	Only   Path = ""
)

// Title names a path for people. That of Only is empty.
func (p Path) Title() string {
	switch p {
	case Raft:
		return "Raft (CP)"
	case Distro:
		return "Distro (AP)"
	}
	return ""
}

// Name is like Title, but only names the protocol.
func (p Path) Name() string {
	name, _, _ := strings.Cut(p.Title(), " ")
	return name
}

// Use is what some calls ask of a path.
type Use string

// The uses.
const (
	Writes     Use = "writes"
	Heartbeats Use = "heartbeats"
	// Reads go through the leader, or read keys.
	Reads Use = "reads"
	// Lists are what a node answers from its own copy, to clients and to observers.
	Lists Use = "lists"
	// Subscribers are the lists that subscribers hold. They are no calls.
	Subscribers Use = "subscribers"
	// Others are a Go test's calls on counters, queues, leases and models.
	Others Use = "calls"
)

// Row is a row of the table, and a lane of the picture.
type Row struct {
	Path Path `json:"path,omitempty"`
	Use  Use  `json:"use"`
}

// Title names the calls of a row: "Raft writes".
func (r Row) Title() string {
	return strings.TrimSpace(r.Path.Name() + " " + string(cmp.Or(r.Use, Others)))
}

// Rows lists all rows of a run's table in their order. A run shows those for which it has calls.
//
// To add a row:
//
//  1. Add it here. If its Use is new, declare that above, and add it to Kinds in reports/overview.go for the picture.
//  2. Assign calls to it in [Design.RowOf] or [Design.RowOfKind]. checker/measure/table.go then measures it.
//  3. If its cells need other words than counts of calls, add them to reports/opening/cell.go.
//  4. Describe it in docs/reference/results.md.
//
// A row that counts no calls, such as the leader's, is instead a field of [Column]. checker/measure/table.go
// sets it, and reports/opening/table.go shows it.
var Rows = []Row{
	{Raft, Writes}, {Raft, Reads}, {Raft, Lists}, {Raft, Subscribers},
	{Distro, Writes}, {Distro, Heartbeats}, {Distro, Lists}, {Distro, Subscribers},
	{Only, Writes}, {Only, Heartbeats}, {Only, Reads}, {Only, Lists}, {Only, Subscribers}, {Only, Others},
}

// RequestsRow stands for the requests to a team's own consumers. They belong to no node, and so are not among Rows.
var RequestsRow = Row{Use: "requests"}

// Design says which path a system's calls take.
type Design struct {
	// TwoPaths is set if Raft replicates the persistent instances, and Distro the ephemeral ones.
	TwoPaths bool `json:"two_paths,omitempty"`
	// UpdatesNeedRaft is set if Raft also replicates the updates of ephemeral instances.
	UpdatesNeedRaft bool `json:"updates_need_raft,omitempty"`
	// GoTest is set if calls without a kind count as Others.
	GoTest bool `json:"go_test,omitempty"`
}

// PathOf returns the path of the ephemeral or the persistent instances.
func (d Design) PathOf(ephemeral bool) Path {
	switch {
	case !d.TwoPaths:
		return Only
	case ephemeral:
		return Distro
	}
	return Raft
}

// KindOf is like facts.KindOf, but separates the updates of ephemeral instances that need Raft.
func (d Design) KindOf(invoked *model.Record) (kind facts.Kind, ok bool) {
	if d.UpdatesNeedRaft && invoked.Ephemeral && invoked.Call == model.Update {
		return facts.MetadataUpdate, true
	}
	return facts.KindOf(*invoked)
}

// The kinds of the calls that muster makes in order to watch a system. No client makes them.
const (
	Poll  facts.Kind = "poll"
	Probe facts.Kind = "probe_write"
)

// AnyKindOf is like KindOf, but knows Poll and Probe. It returns "" for a call without a kind.
func (d Design) AnyKindOf(invoked *model.Record) facts.Kind {
	switch invoked.Call {
	case model.Observe:
		return Poll
	case model.ProbeWrite:
		return Probe
	}
	kind, _ := d.KindOf(invoked)
	return kind
}

// RowOf returns the row of an invoked operation. ok is false for calls on services, namespaces and the cluster.
func (d Design) RowOf(invoked *model.Record) (row Row, ok bool) {
	switch kind, _ := d.KindOf(invoked); {
	case invoked.Call == model.Observe:
		return Row{d.PathOf(invoked.Ephemeral), Lists}, true
	case invoked.Call == model.ProbeWrite:
		return d.RowOfKind(facts.PersistentWrite), true
	case kind != "":
		return d.RowOfKind(kind), true
	}
	return Row{Only, Others}, d.GoTest
}

// RowOfKind returns the row that counts a kind of calls.
func (d Design) RowOfKind(kind facts.Kind) Row {
	switch kind {
	case facts.PersistentWrite, facts.MetadataUpdate:
		return Row{d.PathOf(false), Writes}
	case facts.LinearizableRead, facts.LeaderRead:
		return Row{d.PathOf(false), Reads}
	case facts.LocalRead:
		return Row{d.PathOf(false), Lists}
	case facts.EphemeralWrite:
		return Row{d.PathOf(true), Writes}
	case facts.Heartbeat:
		return Row{d.PathOf(true), Heartbeats}
	case facts.EphemeralRead:
		return Row{d.PathOf(true), Lists}
	case facts.StoreWrite:
		return Row{Only, Writes}
	}
	return Row{Only, Reads}
}

// IsTroubled reports whether a call failed, or took a second. A heartbeat that found no instance was answered.
func IsTroubled(o *model.Operation) bool {
	return !facts.FoundNoInstance(o) && (!Succeeded(o) || o.Completed.T-o.Invoked.T >= facts.Noticeable)
}

// Succeeded reports whether a call was served. A swap that found another value was.
func Succeeded(o *model.Operation) bool {
	mismatched := o.Completed.Data != nil && o.Completed.Data.Mismatch
	return o.Completed.Phase == model.OK || mismatched
}
