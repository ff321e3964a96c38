package disk

import (
	"maps"
	"slices"
)

// namespace holds the names of all nodes at one moment. A nil namespace stands for the present.
type namespace map[Inode]naming

// naming is a node's names and, for a directory, its entries.
type naming struct {
	places  []place
	entries listing
}

func (s namespace) of(n *node) naming {
	if s == nil {
		return naming{n.now, n.entries}
	}
	return s[n.number]
}

func (d *Disk) copyNames() namespace {
	s := make(namespace, len(d.nodes))
	for i, n := range d.nodes {
		s[i] = naming{n.now, maps.Clone(n.entries)}
	}
	return s
}

// syncsNames reports whether a sync of n can make any name durable.
func (d *Disk) syncsNames(n *node) bool { return n.directory || d.mode != Strict }

// SyncAllNames makes every creation, rename and removal so far durable, bypassing faults. It writes no content.
func (d *Disk) SyncAllNames() {
	d.completeNames(len(d.flushes))
	d.commitNames(nil)
}

// commitNames makes all names in s durable, like a commit of ext4's journal.
func (d *Disk) commitNames(s namespace) {
	if !d.namesChanged {
		return
	}
	for _, i := range d.unsyncedNames(s) {
		if n := d.nodes[i]; n != nil {
			d.syncPath(s, n)
		}
	}
	d.namesChanged = s != nil && (len(d.flushes) > 1 || len(d.unsyncedNames(nil)) > 0)
}

// unsyncedNames returns the nodes whose names in s are not the durable ones, in ascending order.
func (d *Disk) unsyncedNames(s namespace) (unsynced []Inode) {
	for i, n := range d.nodes {
		if !slices.Equal(s.of(n).places, n.durable) {
			unsynced = append(unsynced, i)
		}
	}
	slices.Sort(unsynced)
	return unsynced
}

// syncNamesOf makes durable the names in s that a sync of n covers.
func (d *Disk) syncNamesOf(s namespace, n *node) {
	if d.mode == Ext4 {
		d.commitNames(s)
		return
	}
	if d.mode == Common {
		d.syncCreations(s, n)
	}
	if !n.directory {
		return
	}
	d.syncRemovals(s, n)
	entries := s.of(n).entries
	for _, name := range entries.names() {
		d.syncNames(s, d.nodes[entries[name].inode])
	}
}

// syncRemovals makes the removals and renames out of a directory durable.
func (d *Disk) syncRemovals(s namespace, n *node) {
	for _, name := range n.kept.names() {
		kept, still := n.kept[name]
		if still && s.of(n).entries[name].inode != kept.inode {
			d.syncNames(s, d.nodes[kept.inode])
		}
	}
}

// syncNames makes a node's names durable. A strict disk includes its ancestors only if it enters another directory,
// because a rename must not lose a file that was durable.
func (d *Disk) syncNames(s namespace, n *node) {
	moved := len(n.durable) > 0 && slices.ContainsFunc(s.of(n).places, func(at place) bool {
		return !slices.ContainsFunc(n.durable, func(old place) bool { return old.parent == at.parent })
	})
	if d.mode == Ext4 || moved {
		d.syncPath(s, n)
	} else {
		d.syncOwnNames(s, n)
	}
}

// syncPath makes the names of a node and its ancestors durable.
func (d *Disk) syncPath(s namespace, n *node) {
	if n.number == Root {
		return
	}
	for _, at := range s.of(n).places {
		d.syncPath(s, d.nodes[at.parent])
	}
	d.syncOwnNames(s, n)
}

// syncCreations makes durable the names of a node and its ancestors that have no durable name yet.
func (d *Disk) syncCreations(s namespace, n *node) {
	if n.number == Root {
		return
	}
	for _, at := range s.of(n).places {
		d.syncCreations(s, d.nodes[at.parent])
	}
	if len(n.durable) == 0 {
		d.syncOwnNames(s, n)
	}
}

// syncOwnNames makes a node's names durable, with the removal of its old ones.
func (d *Disk) syncOwnNames(s namespace, n *node) {
	places := s.of(n).places
	if slices.Equal(places, n.durable) {
		return
	}
	if len(places) == 0 && n.directory {
		d.syncRemovals(s, n) // it was emptied before it was removed
	}
	gone, came := without(n.durable, places), without(places, n.durable)
	n.durable, n.durableMode = places, n.mode
	n.replaced = n.replaced && !slices.Equal(n.now, places)
	for _, from := range gone {
		if old := d.nodes[from.parent]; old != nil {
			delete(old.kept, from.name)
		}
	}
	if len(n.durable) == 0 {
		d.release(n)
		return
	}
	for _, at := range came {
		parent := d.nodes[at.parent]
		if replaced := d.nodes[parent.kept[at.name].inode]; replaced != nil {
			d.syncNames(s, replaced) // it loses this name, so its own rename or removal becomes durable
		}
		parent.kept[at.name] = s.of(parent).entries[at.name]
	}
}
