package disk

import (
	"maps"
	"slices"
)

// SyncID identifies a sync in progress. It is never 0.
type SyncID uint64

// flush is a sync in progress. It holds the state at its beginning, which clones share and nobody modifies.
//
// Durable state never goes back. So a sync that ends first completes the older syncs that it overlaps with: every sync
// of the same file's content and, if it writes names, every sync of names.
type flush struct {
	id      SyncID
	inode   Inode
	pages   extent    // of the content, which it writes
	content *version  // nil if there is none left to write
	names   namespace // likewise
}

// version is a file's content at one moment.
type version struct {
	blocks []*block
	size   int64
	cuts   uint64 // see file.cuts
}

// only returns the version's blocks, with nil for those outside pages.
func (v version) only(pages extent) []*block {
	if pages.covers(v.blocks) {
		return v.blocks
	}
	blocks := make([]*block, len(v.blocks))
	for i := pages.begin; i < min(pages.end, len(blocks)); i++ {
		blocks[i] = v.blocks[i]
	}
	return blocks
}

// WholeFile is a length that reaches the end of any file.
const WholeFile = largestFile

// pagesOf returns the pages that hold length bytes from an offset on.
func pagesOf(offset, length int64) extent {
	return extent{int(offset / blockBytes), blocksFor(offset + length)}
}

// Sync makes a file's content or a directory's entries durable at once. In mode Ext4 that includes all names. Data
// that a failed Sync did not write is not retried; see the package documentation. Errors: EBADF, EIO.
func (d *Disk) Sync(i Inode) Errno { return d.SyncRange(i, 0, WholeFile) }

// SyncRange is like Sync, but writes only the pages that hold the given bytes, and the file's size. Linux does that
// for msync, and after a write with O_SYNC.
func (d *Disk) SyncRange(i Inode, offset, length int64) Errno {
	n := d.nodes[i]
	if n == nil {
		return EBADF
	}
	d.seal()
	pages := pagesOf(offset, length)
	if pages.begin <= n.dirty && pages.end >= len(n.blocks) {
		pages.begin = 0 // the pages before are clean
	}
	present := version{n.blocks, n.size, n.cuts}
	if writes, err := d.attemptSync(n, present.only(pages)); !writes {
		return err
	}
	if d.syncsNames(n) {
		d.completeNames(len(d.flushes))
		d.syncNamesOf(nil, n)
	}
	d.completeContent(n, len(d.flushes))
	if pages.covers(n.blocks) {
		n.keep()
	} else {
		n.keepPages(present, pages)
	}
	return OK
}

// Dirty returns the files and directories that a Sync would change, in ascending order. It omits removed ones.
func (d *Disk) Dirty() (dirty []Inode) {
	for i, n := range d.nodes {
		if len(n.now) > 0 && (n.changed() || !maps.Equal(n.entries, n.kept) || n.mode != n.durableMode ||
			!slices.Equal(n.reserved, n.syncedReserved)) {
			dirty = append(dirty, i)
		}
	}
	slices.Sort(dirty)
	return dirty
}

// BeginSync starts a sync that takes time. EndSync makes durable what SyncRange would make durable now, and nothing
// that is written in between. Error: EBADF.
func (d *Disk) BeginSync(i Inode, offset, length int64) (SyncID, Errno) {
	n := d.nodes[i]
	if n == nil {
		return 0, EBADF
	}
	n.uses++
	d.lastSync++
	f := flush{id: d.lastSync, inode: i, pages: pagesOf(offset, length)}
	if !n.directory {
		d.seal()
		f.content = &version{slices.Clone(n.blocks), n.size, n.cuts}
	}
	if d.syncsNames(n) && d.namesChanged {
		f.names = d.copyNames()
	}
	d.flushes = append(d.flushes, f)
	return f.id, OK
}

// EndSync completes a sync. Errors: EBADF (it is not in progress), EIO.
func (d *Disk) EndSync(id SyncID) Errno {
	at := slices.IndexFunc(d.flushes, func(f flush) bool { return f.id == id })
	if at < 0 {
		return EBADF
	}
	f := &d.flushes[at]
	n := d.nodes[f.inode]
	var tried []*block
	if f.content != nil {
		tried = f.content.only(f.pages)
	}
	writes, err := d.attemptSync(n, tried)
	if writes {
		if f.names != nil {
			d.completeNames(at + 1)
		}
		d.completeContent(n, at+1)
	}
	d.dropNames(f)
	d.flushes = slices.Delete(d.flushes, at, at+1)
	d.Close(n.number)
	return err
}

// attemptSync applies the faults to a sync of the blocks tried, and reports whether it writes anything. If so,
// the permissions and reservations become durable.
func (d *Disk) attemptSync(n *node, tried []*block) (writes bool, err Errno) {
	switch {
	case d.fails(d.faults.SyncFails):
		if !n.directory {
			n.failures++
			n.lose(tried)
		}
		return false, d.failure
	case d.happens(d.faults.SyncLies):
		d.counters.Lied++
		return false, OK
	}
	n.durableMode, n.syncedReserved = n.mode, n.reserved
	return true, OK
}

// writeBack makes a file's present content durable, bypassing faults.
func (d *Disk) writeBack(n *node) {
	d.completeContent(n, len(d.flushes))
	d.seal()
	n.keep()
}

// completeContent writes the content that the oldest count flushes hold for n.
func (d *Disk) completeContent(n *node, count int) {
	for i := range d.flushes[:count] {
		if f := &d.flushes[i]; f.inode == n.number && f.content != nil {
			n.keepPages(*f.content, f.pages)
			f.content = nil
		}
	}
}

// completeNames writes the names that the oldest count flushes hold.
func (d *Disk) completeNames(count int) {
	for i := range d.flushes[:count] {
		if f := &d.flushes[i]; f.names != nil {
			d.syncNamesOf(f.names, d.nodes[f.inode])
			d.dropNames(f)
		}
	}
}

// dropNames removes the names from a flush, and frees the nodes that only they referred to.
func (d *Disk) dropNames(f *flush) {
	names := f.names
	f.names = nil
	for i := range names {
		if n := d.nodes[i]; n != nil {
			d.release(n)
		}
	}
}

// namedInFlush reports whether a sync in progress may still give n a durable name.
func (d *Disk) namedInFlush(n *node) bool {
	return slices.ContainsFunc(d.flushes, func(f flush) bool { return len(f.names[n.number].places) > 0 })
}

// SyncFailures counts a file's failed syncs. Linux reports a failure once to each descriptor that was open at the time,
// at its next sync.
func (d *Disk) SyncFailures(i Inode) uint64 {
	if n := d.nodes[i]; n != nil {
		return n.failures
	}
	return 0
}
