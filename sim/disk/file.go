package disk

import (
	"bytes"
	"slices"
)

const (
	blockBytes = 4096
	// largestFile keeps a stray offset from filling the simulator's memory with the table of a sparse file's blocks.
	largestFile = 4 << 30
)

// block holds bytes of a file. It is modified in place only in its own epoch. Later it may be shared with the durable
// state or a clone.
type block struct {
	epoch uint64
	data  [blockBytes]byte
}

// file is the content of a file. A nil block is all zeros.
type file struct {
	blocks []*block
	size   int64
	// What a loss of power leaves.
	synced     []*block
	syncedSize int64
	dirty      int  // blocks before this one are the same as the synced ones
	rewritten  bool // something below syncedSize has changed, too
	// lost holds, by index, the blocks that a failed sync did not write and that are unchanged since. It may be nil and
	// is never modified in place.
	lost []*block
	// cuts counts the truncations below syncedSize, and syncedCuts those that are durable. cutTo is the size
	// that the last one left.
	cuts, syncedCuts uint64
	cutTo            int64

	// The blocks that Allocate has taken from the capacity, written or not.
	reserved, syncedReserved extents
	preallocated             bool // Allocate has made it longer, and it was not cut off since
}

func blocksFor(size int64) int { return int((size + blockBytes - 1) / blockBytes) }

// keep makes the content durable, except for lost blocks. The caller has sealed the disk.
func (f *file) keep() {
	f.syncedSize, f.rewritten = f.size, false
	f.syncedCuts = f.cuts
	if f.lost != nil {
		f.synced = f.written()
		f.dirty = 0
		for f.dirty < len(f.blocks) && f.blocks[f.dirty] == f.synced[f.dirty] {
			f.dirty++
		}
		if f.dirty == len(f.blocks) {
			f.lost = nil // all lost blocks were rewritten
		}
		return
	}
	f.synced = append(f.synced[:f.dirty], f.blocks[f.dirty:]...)
	f.dirty = len(f.blocks)
}

// keepPages is like keep for some pages and the size of a version, which may differ from the present content.
func (f *file) keepPages(v version, pages extent) {
	if !pages.covers(v.blocks) { // the other pages keep their durable content, just as lost ones do
		part := file{blocks: v.blocks, size: v.size, synced: f.synced, lost: make([]*block, len(v.blocks))}
		for i, b := range v.blocks {
			if isOutside := i < pages.begin || i >= pages.end; isOutside && part.dirtyAt(i) {
				part.lost[i] = b
			}
		}
		v.blocks = part.written()
	}
	old := file{blocks: v.blocks, size: v.size, synced: f.synced, lost: f.lost}
	f.synced, f.syncedSize = old.written(), v.size
	f.syncedCuts = v.cuts
	f.dirty = 0
	for f.dirty < min(len(f.blocks), len(f.synced)) && f.blocks[f.dirty] == f.synced[f.dirty] {
		f.dirty++
	}
	f.rewritten = f.size < f.syncedSize
	present := f.blocks
	if f.lost != nil {
		present = f.written()
	}
	for i := f.dirty; i < len(f.synced) && !f.rewritten; i++ {
		length := min(blockBytes, f.syncedSize-int64(i)*blockBytes)
		f.rewritten = !bytes.Equal(present[i].content()[:length], f.synced[i].content()[:length])
	}
}

// zeros is the content of a nil block.
var zeros [blockBytes]byte

func (b *block) content() []byte {
	if b == nil {
		return zeros[:]
	}
	return b.data[:]
}

// dirtyAt reports whether block i differs from the durable one.
func (f *file) dirtyAt(i int) bool { return i >= len(f.synced) || f.blocks[i] != f.synced[i] }

// lose marks the dirty blocks that a failed sync tried to write as lost. The caller has sealed the disk, so a later
// write creates a new block that is not lost.
func (f *file) lose(tried []*block) {
	lost := make([]*block, len(f.blocks))
	copy(lost, f.lost)
	for i := f.dirty; i < min(len(f.blocks), len(tried)); i++ {
		if f.blocks[i] == tried[i] && f.dirtyAt(i) {
			lost[i] = f.blocks[i]
		}
	}
	f.lost = lost
}

// written returns the content after a writeback. Lost blocks have their old content, or zeros.
func (f *file) written() []*block {
	blocks := slices.Clone(f.blocks)
	for i, b := range blocks {
		if b == nil || i >= len(f.lost) || b != f.lost[i] {
			continue
		}
		blocks[i] = nil
		if i < len(f.synced) {
			blocks[i] = f.synced[i]
		}
		if end := f.size - int64(i)*blockBytes; blocks[i] != nil && end < blockBytes {
			cut := *blocks[i]
			cut.epoch = 0 // shared from the start, so copy on write
			clear(cut.data[end:])
			blocks[i] = &cut
		}
	}
	return blocks
}

// revert makes the durable content the present one.
func (f *file) revert() {
	f.blocks = append(f.blocks[:f.dirty], f.synced[f.dirty:]...)
	f.size = f.syncedSize
	f.syncedCuts = f.cuts
	f.dirty, f.rewritten, f.lost = len(f.blocks), false, nil
}

// forget drops the present content, not the durable one.
func (f *file) forget() {
	f.blocks, f.size, f.dirty, f.rewritten, f.lost = nil, 0, 0, true, nil
	f.reserved = nil
}

// tail returns how many bytes were appended since the last sync, if nothing else was changed. For a preallocated file
// it returns the extent of all changes.
func (f *file) tail() int64 {
	if f.preallocated && f.size >= f.syncedSize {
		begin, end := f.changedSectors()
		return end - begin
	}
	if f.rewritten {
		return 0
	}
	return max(f.size-f.syncedSize, 0)
}

// touch marks the content from offset on as dirty. A hole before offset needs no mark: new blocks are dirty anyway, and
// the last block is already zero beyond the end.
func (f *file) touch(offset int64) {
	f.dirty = min(f.dirty, int(offset/blockBytes))
	f.rewritten = f.rewritten || offset < f.syncedSize
}

func (f *file) read(p []byte, offset int64) int {
	if offset >= f.size {
		return 0
	}
	p = p[:min(int64(len(p)), f.size-offset)]
	for done := 0; done < len(p); {
		at := offset + int64(done)
		within := int(at % blockBytes)
		part := p[done:min(len(p), done+blockBytes-within)]
		if b := f.blocks[at/blockBytes]; b != nil {
			copy(part, b.data[within:])
		} else {
			clear(part)
		}
		done += len(part)
	}
	return len(p)
}

// writable returns block i of a file for changing, or nil if the disk is full.
func (d *Disk) writable(f *file, i int) *block {
	b := f.blocks[i]
	switch {
	case b == nil:
		if !f.reserved.has(i) {
			if d.capacity > 0 && d.used+blockBytes > d.capacity {
				return nil
			}
			d.used += blockBytes
		}
		b = &block{epoch: d.epoch}
		d.fresh = true
	case b.epoch != d.epoch:
		copied := *b
		copied.epoch = d.epoch
		b = &copied
		d.fresh = true
	}
	f.blocks[i] = b
	return b
}

// write copies as many bytes into a file as the disk has room for.
func (d *Disk) write(f *file, p []byte, offset int64) int {
	if len(p) == 0 {
		return 0
	}
	f.touch(offset)
	done := 0
	for done < len(p) {
		at := offset + int64(done)
		i, within := int(at/blockBytes), int(at%blockBytes)
		for len(f.blocks) <= i {
			f.blocks = append(f.blocks, nil)
		}
		b := d.writable(f, i)
		if b == nil {
			break
		}
		done += copy(b.data[within:], p[done:])
		f.size = max(f.size, offset+int64(done))
	}
	f.blocks = f.blocks[:blocksFor(f.size)]
	return done
}

// resize cuts a file off, or lengthens it by zeros.
func (d *Disk) resize(f *file, size int64) {
	if size <= f.size && f.reserved != nil {
		before := f.blocksUsed()
		f.reserved = f.reserved.below(size)
		d.used += (f.blocksUsed() - before) * blockBytes
	}
	if size == f.size {
		return
	}
	f.preallocated = f.preallocated && size > f.size
	f.touch(size)
	if size < min(f.size, f.syncedSize) {
		f.cuts++
		f.cutTo = size
	}
	keep := blocksFor(size)
	for len(f.blocks) < keep {
		f.blocks = append(f.blocks, nil)
	}
	for i := keep; i < len(f.blocks); i++ {
		if f.blocks[i] != nil {
			d.used -= blockBytes
			f.blocks[i] = nil
		}
	}
	f.blocks = f.blocks[:keep]
	if rest := size % blockBytes; size < f.size && rest != 0 && f.blocks[keep-1] != nil {
		clear(d.writable(f, keep-1).data[rest:])
	}
	f.size = size
}

// file finds a file by its number.
func (d *Disk) file(i Inode) (*node, Errno) {
	n := d.nodes[i]
	switch {
	case n == nil:
		return nil, EBADF
	case n.directory:
		return nil, EISDIR
	}
	return n, OK
}

// ReadAt reads bytes from an offset on; 0 bytes are the end of the file. Errors: EBADF, EISDIR, EINVAL (negative
// offset), EIO.
func (d *Disk) ReadAt(i Inode, p []byte, offset int64) (int, Errno) {
	n, err := d.file(i)
	switch {
	case err != OK:
		return 0, err
	case offset < 0:
		return 0, EINVAL
	case d.fails(d.faults.ReadFails):
		return 0, d.failure
	}
	return n.read(p, offset), OK
}

// WriteAt writes at an offset, which may be beyond the end. On a full disk the write is short or fails with ENOSPC.
// Other errors: EBADF, EISDIR, EINVAL, EFBIG (over 4 GiB), EIO.
func (d *Disk) WriteAt(i Inode, p []byte, offset int64, now int64) (int, Errno) {
	n, err := d.file(i)
	switch {
	case err != OK:
		return 0, err
	case offset < 0:
		return 0, EINVAL
	case offset > largestFile-int64(len(p)):
		return 0, EFBIG
	case d.fails(d.faults.WriteFails):
		return 0, d.failure
	}
	return d.store(n, p, offset, now)
}

// Store is like WriteAt, for what a program has stored in a mapping, within the size of its file. No fault fails it,
// since only the page cache is involved. Errors: EBADF, EISDIR, ENOSPC.
func (d *Disk) Store(i Inode, p []byte, offset int64, now int64) Errno {
	n, err := d.file(i)
	if err == OK {
		_, err = d.store(n, p, offset, now)
	}
	return err
}

func (d *Disk) store(n *node, p []byte, offset int64, now int64) (int, Errno) {
	done := d.write(&n.file, p, offset)
	if done == 0 && len(p) > 0 {
		d.counters.Full++
		return 0, ENOSPC
	}
	n.modified, n.statusChanged = now, now
	if done > 0 {
		d.report(n, EventWritten)
	}
	return done, OK
}

// Append writes at the end of a file. It returns the bytes written and the new size. Errors are those of WriteAt.
func (d *Disk) Append(i Inode, p []byte, now int64) (int, int64, Errno) {
	n, err := d.file(i)
	if err != OK {
		return 0, 0, err
	}
	done, err := d.WriteAt(i, p, n.size, now)
	return done, n.size, err
}

// Truncate sets the size of a file, cutting it off or adding zeros. Errors: EBADF, EISDIR, EINVAL, EFBIG, EIO.
func (d *Disk) Truncate(i Inode, size, now int64) Errno {
	n, err := d.file(i)
	switch {
	case err != OK:
		return err
	case size < 0:
		return EINVAL
	case size > largestFile:
		return EFBIG
	case d.fails(d.faults.WriteFails):
		return d.failure
	}
	d.resize(&n.file, size)
	n.modified, n.statusChanged = now, now
	d.report(n, EventWritten)
	return OK
}
