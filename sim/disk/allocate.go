package disk

import (
	"bytes"
	"math/bits"
	"slices"

	"muster/sim/random"
)

// extent is the blocks from begin to before end.
type extent struct{ begin, end int }

// covers reports whether e holds all blocks of a file.
func (e extent) covers(blocks []*block) bool { return e.begin == 0 && e.end >= len(blocks) }

// extents is a set of blocks, as sorted extents that do not touch. It is never modified in place.
type extents []extent

func (s extents) has(block int) bool {
	_, found := slices.BinarySearchFunc(s, block, func(e extent, block int) int {
		switch {
		case e.end <= block:
			return -1
		case e.begin > block:
			return 1
		}
		return 0
	})
	return found
}

func (s extents) without(gap extent) (rest extents) {
	if gap.begin >= gap.end {
		return s
	}
	for _, e := range s {
		if e.begin < gap.begin {
			rest = append(rest, extent{e.begin, min(e.end, gap.begin)})
		}
		if e.end > gap.end {
			rest = append(rest, extent{max(e.begin, gap.end), e.end})
		}
	}
	return rest
}

func (s extents) with(added extent) extents {
	var before, after extents
	for _, e := range s {
		switch {
		case e.end < added.begin:
			before = append(before, e)
		case e.begin > added.end:
			after = append(after, e)
		default:
			added = extent{min(e.begin, added.begin), max(e.end, added.end)}
		}
	}
	return append(append(before, added), after...)
}

// below returns the blocks that hold the first size bytes.
func (s extents) below(size int64) extents {
	return s.without(extent{blocksFor(size), blocksFor(largestFile)})
}

// blocksUsed counts the blocks that are written or reserved.
func (f *file) blocksUsed() int64 {
	used := int64(0)
	for _, e := range f.reserved {
		used += int64(e.end - e.begin)
	}
	for i, b := range f.blocks {
		if b != nil && !f.reserved.has(i) {
			used++
		}
	}
	return used
}

// Allocated returns how many bytes of the capacity a file takes.
func (d *Disk) Allocated(i Inode) int64 {
	if n := d.nodes[i]; n != nil {
		return n.blocksUsed() * blockBytes
	}
	return 0
}

// Allocation holds the flags of Allocate.
type Allocation uint8

// The flags of Allocate.
const (
	Reserve Allocation = 1 << iota // take capacity, so that writes to the range cannot fail with ENOSPC
	Extend                         // make the file at least as long as the range
	Zero                           // clear the range; without Reserve, also free its blocks
)

// Allocate implements fallocate(2) for length bytes from an offset on. Reserved blocks take no memory. If it fails, it
// has changed nothing. Errors: EBADF, EISDIR, EINVAL, EFBIG, ENOSPC, EIO.
func (d *Disk) Allocate(i Inode, offset, length int64, how Allocation, now int64) Errno {
	n, err := d.file(i)
	if how == Zero && offset >= 0 && length > 0 { // there is nothing to clear beyond the largest file
		offset = min(offset, largestFile-1)
		length = min(length, largestFile-offset)
	}
	switch {
	case err != OK:
		return err
	case offset < 0 || length <= 0:
		return EINVAL
	case offset > largestFile-length:
		return EFBIG
	case d.fails(d.faults.WriteFails):
		return d.failure
	}
	end, before := offset+length, n.blocksUsed()
	if how&Reserve != 0 {
		grown := file{blocks: n.blocks, reserved: n.reserved.with(pagesOf(offset, length))}
		needed := (grown.blocksUsed() - before) * blockBytes
		if d.capacity > 0 && needed > 0 && d.used+needed > d.capacity {
			d.counters.Full++
			return ENOSPC
		}
		n.reserved = grown.reserved
	} else if how&Zero != 0 {
		n.reserved = n.reserved.without(extent{blocksFor(offset), int(end / blockBytes)})
	}
	if how&Zero != 0 {
		d.zero(&n.file, offset, end)
	}
	if how&Extend != 0 && end > n.size {
		d.resize(&n.file, end)
		n.preallocated = true
	}
	d.used += (n.blocksUsed() - before) * blockBytes
	n.modified, n.statusChanged = now, now
	d.report(n, EventWritten)
	return OK
}

// zero clears the bytes from begin to before end, and drops the blocks that lie wholly between them.
func (d *Disk) zero(f *file, begin, end int64) {
	for i := int(begin / blockBytes); i < min(blocksFor(end), len(f.blocks)); i++ {
		if f.blocks[i] == nil {
			continue
		}
		start := int64(i) * blockBytes
		from, to := max(begin-start, 0), min(end-start, blockBytes)
		f.touch(start + from)
		if to-from == blockBytes {
			f.blocks[i] = nil
		} else {
			clear(d.writable(f, i).data[from:to])
		}
	}
}

// durableBlock returns what a loss of power leaves of block i.
func (f *file) durableBlock(i int) *block {
	if i < len(f.synced) {
		return f.synced[i]
	}
	return nil
}

// changedSectors returns the offsets of the first sector that differs from the durable content, and of the end of the
// last.
func (f *file) changedSectors() (begin, end int64) {
	first, last := f.dirty, len(f.blocks)-1
	for first <= last && f.changesIn(first) == 0 {
		first++
	}
	if first > last {
		return 0, 0
	}
	for f.changesIn(last) == 0 {
		last--
	}
	begin = int64(first)*blockBytes + int64(bits.TrailingZeros8(f.changesIn(first)))*sectorBytes
	end = int64(last)*blockBytes + int64(bits.Len8(f.changesIn(last)))*sectorBytes
	return begin, end
}

// changesIn returns a bit for each sector of block i that differs from the durable content.
func (f *file) changesIn(i int) (sectors uint8) {
	if f.blocks[i] == f.durableBlock(i) {
		return 0
	}
	present, durable := f.blocks[i].content(), f.durableBlock(i).content()
	for at := 0; at < blockBytes; at += sectorBytes {
		if !bytes.Equal(present[at:at+sectorBytes], durable[at:at+sectorBytes]) {
			sectors |= 1 << (at / sectorBytes)
		}
	}
	return sectors
}

// tearSectors keeps the first of a preallocated file's changed sectors. The file's size does not say where its data
// ends, so nothing cuts a sector in two. And ext4 shows zeros, never noise, in reserved blocks that it has not written.
func (d *Disk) tearSectors(f *file, tail Tail, stream *random.Stream) {
	begin, cut := f.changedSectors()
	if tail != KeepTail {
		cut = begin + stream.Int64N((cut-begin)/sectorBytes+1)*sectorBytes
	}
	f.revertFrom(cut)
	if tail == TearTail {
		d.resize(f, max(f.syncedSize, min(cut, f.size)))
	}
	d.seal()
	f.keep()
}

// revertFrom restores the durable content of a file from the offset cut on.
func (f *file) revertFrom(cut int64) {
	for i := int(cut / blockBytes); i < len(f.blocks); i++ {
		kept := f.durableBlock(i)
		if within := cut - int64(i)*blockBytes; within > 0 {
			kept = &block{data: [blockBytes]byte(kept.content())}
			copy(kept.data[:within], f.blocks[i].content())
		}
		f.blocks[i] = kept
	}
}
