package disk

import (
	"cmp"
	"maps"
	"slices"

	"muster/sim/random"
)

// Inode names a file or directory of one disk. Numbers are never used twice.
type Inode uint64

// Root is the directory "/".
const Root Inode = 1

// Options configures a Disk.
type Options struct {
	// Capacity limits the file content, in bytes. Writes beyond it fail with ENOSPC. Zero means no limit.
	Capacity int64
	// Stream supplies the randomness of Faults.
	Stream random.Stream
	// Mode selects what the disk guarantees. The default is Ext4.
	Mode Mode
	// Volume, if not empty, names a directory in the root that is durable as soon as it is created. It stands for a
	// directory that an operator would provide, so that no program is blamed for not syncing its name.
	Volume string
}

// Disk is one machine's disk. Use New.
type Disk struct {
	mode     Mode
	volume   string
	capacity int64
	used     int64 // bytes of blocks in files, also removed ones that are still open
	stream   random.Stream
	faults   Faults
	counters Counters
	failing  uint64 // the number of the call that fails once, see FailOnce; 0: none
	once     Errno  // its error
	failure  Errno  // the error to return after fails reported true
	nodes    map[Inode]*node
	last     Inode  // the last number given out
	order    uint64 // the last directory cookie given out
	epoch    uint64 // blocks made in an earlier one may be shared and must not be changed
	fresh    bool   // there are blocks made in this one

	flushes  []flush // the syncs in progress, oldest first
	lastSync SyncID
	// namesChanged is false only if all names are durable, and no sync in progress holds others.
	namesChanged bool

	journal journal
}

// node is a file, a directory, or a symbolic link.
type node struct {
	number             Inode
	directory          bool
	link               string // the target of a symbolic link, or ""
	uses               int    // how often it is open
	failures           uint64 // see SyncFailures
	accessed, modified int64

	mode, durableMode      FileMode
	created, statusChanged int64
	watched                bool // see Watch

	// The current and the durable names; a directory has at most one. Clones share these slices, so they are never
	// modified.
	now, durable []place
	replaced     bool // a rename took one of its names, and that is not durable yet

	file
	entries listing // what a directory lists now
	kept    listing // and after a loss of power
}

// place is a name in a directory.
type place struct {
	parent Inode
	name   string
}

// listing holds a directory's entries by name.
type listing map[string]entry

type entry struct {
	inode Inode
	order uint64 // creation order; the cookie for ReadDir
}

// New returns an empty disk.
func New(o Options) *Disk {
	d := &Disk{mode: o.Mode, capacity: o.Capacity, stream: o.Stream, nodes: map[Inode]*node{}, epoch: 1}
	d.volume = o.Volume
	root := d.create(defaultDirectory, 0)
	root.now = []place{{parent: Root}}
	root.durable = root.now
	return d
}

// Clone returns a copy-on-write copy of the disk. Concurrent calls are safe if the disk was not written since it was
// last cloned or was created by Clone.
func (d *Disk) Clone() *Disk {
	d.seal()
	c := *d
	c.flushes, c.journal.changes = slices.Clone(d.flushes), slices.Clone(d.journal.changes)
	c.nodes = make(map[Inode]*node, len(d.nodes))
	for number, n := range d.nodes {
		copied := *n
		copied.blocks, copied.synced = slices.Clone(n.blocks), slices.Clone(n.synced)
		copied.entries, copied.kept = maps.Clone(n.entries), maps.Clone(n.kept)
		c.nodes[number] = &copied
	}
	return &c
}

// seal starts a new epoch, which makes all existing blocks copy-on-write.
func (d *Disk) seal() {
	if d.fresh {
		d.epoch++
		d.fresh = false
	}
}

// Reseed replaces the disk's random stream.
func (d *Disk) Reseed(stream random.Stream) { d.stream = stream }

// Used returns how many bytes of the capacity are taken.
func (d *Disk) Used() int64 { return d.used }

// Inodes returns how many files and directories there are.
func (d *Disk) Inodes() int { return len(d.nodes) }

// Capacity returns the limit on file content in bytes, or 0 for no limit.
func (d *Disk) Capacity() int64 { return d.capacity }

// SetCapacity changes the capacity. Content beyond it is kept; only new blocks fail with ENOSPC.
func (d *Disk) SetCapacity(bytes int64) { d.capacity = bytes }

func (d *Disk) create(mode FileMode, now int64) *node {
	d.last++
	n := &node{number: d.last, directory: mode.Type() == TypeDirectory, mode: mode, durableMode: mode,
		accessed: now, modified: now, created: now, statusChanged: now}
	if n.directory {
		n.entries, n.kept = listing{}, listing{}
	}
	d.nodes[n.number] = n
	return n
}

// add gives a node the name that f did not find.
func (d *Disk) add(n *node, f found, now int64) *node {
	at := place{f.parent.number, f.name}
	d.enter(n, at, now)
	d.reportEntry(n, at, EventCreated, 0)
	if n.directory && at == (place{Root, d.volume}) {
		d.completeNames(len(d.flushes)) // they would undo the name
		d.syncOwnNames(nil, n)
	}
	return n
}

// enter adds a directory entry for a node.
func (d *Disk) enter(n *node, at place, now int64) {
	d.order++
	parent := d.nodes[at.parent]
	parent.entries[at.name] = entry{n.number, d.order}
	parent.modified, parent.statusChanged, n.statusChanged = now, now, now
	n.now, d.namesChanged = append(slices.Clip(n.now), at), true
}

// leave removes one of a node's directory entries.
func (d *Disk) leave(n *node, from place, now int64) {
	parent := d.nodes[from.parent]
	delete(parent.entries, from.name)
	parent.modified, parent.statusChanged, n.statusChanged = now, now, now
	n.now, d.namesChanged = without(n.now, []place{from}), true
}

// without returns list without the places in less.
func without(list, less []place) []place {
	return slices.DeleteFunc(slices.Clone(list), func(p place) bool { return slices.Contains(less, p) })
}

// above returns a directory's parent, or nil if the directory was removed.
func (d *Disk) above(directory *node) *node {
	if len(directory.now) == 0 {
		return nil
	}
	return d.nodes[directory.now[0].parent]
}

// release frees a node that nothing refers to any more. One that a loss of power would bring back is kept, without its
// present content.
func (d *Disk) release(n *node) {
	if n.uses > 0 || len(n.now) > 0 {
		return
	}
	d.reportSelf(n, EventGone)
	n.watched = false
	d.used -= n.blocksUsed() * blockBytes
	n.forget()
	if len(n.durable) == 0 && !d.namedInFlush(n) {
		delete(d.nodes, n.number)
	}
}

// Hold takes a reference to a file, as Open does. Error: EBADF.
func (d *Disk) Hold(i Inode) Errno {
	n := d.nodes[i]
	if n == nil {
		return EBADF
	}
	n.uses++
	return OK
}

// Close releases a reference taken by Open or Hold.
func (d *Disk) Close(i Inode) Errno {
	n := d.nodes[i]
	if n == nil || n.uses == 0 {
		return EBADF
	}
	n.uses--
	d.release(n)
	return OK
}

// names returns the names in a listing in the order in which they were made.
func (l listing) names() []string {
	return slices.SortedFunc(maps.Keys(l), func(a, b string) int { return cmp.Compare(l[a].order, l[b].order) })
}
