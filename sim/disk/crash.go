package disk

import (
	"maps"
	"slices"

	"muster/sim/random"
)

// Tail selects what a power loss leaves of a file's unsynced writes. Except for ScatterPages, it applies only to files
// that were just appended to.
type Tail uint8

// The kinds of Tail.
const (
	LoseTail Tail = iota // nothing
	TearTail             // a part, cut off at a random byte
	KeepTail             // all of it
	// GarbleTail is like TearTail, but from a random sector on the data is zeros or noise. The size reached the disk
	// before the data.
	GarbleTail
	// ScatterPages keeps the old or the new content of each changed 4 KiB page, and the old or the new size, as after
	// unordered writeback. Unwritten new pages are zeros.
	ScatterPages
)

// tails are the names of the kinds of Tail.
var tails = [...]string{
	LoseTail: "lose", TearTail: "tear", KeepTail: "keep", GarbleTail: "garble", ScatterPages: "scatter",
}

// String returns the kind's name in traces.
func (t Tail) String() string { return tails[t] }

// sectorBytes is the size of an atomic write.
const sectorBytes = 512

// Unsynced returns the number of bytes that Crash could tear: unsynced appends to otherwise unchanged files.
func (d *Disk) Unsynced() int64 {
	var total int64
	for _, n := range d.nodes {
		if len(n.durable) > 0 {
			total += n.tail()
		}
	}
	return total
}

// Kill closes all open files, as the end of a process does. Nothing is lost.
func (d *Disk) Kill() {
	for _, i := range slices.Sorted(maps.Keys(d.nodes)) {
		if n := d.nodes[i]; n != nil && n.uses > 0 {
			n.uses = 0
			d.release(n)
		}
	}
}

// Crash simulates a power loss. It closes all files and discards what is not durable, subject to tail and stream. All
// that remains is durable.
func (d *Disk) Crash(tail Tail, stream *random.Stream) {
	d.seal()
	for _, i := range slices.Sorted(maps.Keys(d.nodes)) {
		n := d.nodes[i]
		n.uses = 0
		n.now = n.durable
		if len(n.now) == 0 {
			delete(d.nodes, i)
			continue
		}
		n.entries = maps.Clone(n.kept)
		if n.lost != nil {
			n.blocks, n.lost = n.written(), nil
		}
		survives := n.tail()
		switch {
		case tail == ScatterPages && n.changed():
			d.scatter(&n.file, stream)
			continue
		case tail == LoseTail || survives == 0:
			n.revert()
			continue
		case tail == TearTail || tail == GarbleTail:
			survives = stream.Int64N(survives + 1)
		}
		d.resize(&n.file, n.syncedSize+survives)
		if tail == GarbleTail {
			d.garble(&n.file, stream)
		}
		d.seal()
		n.keep()
	}
	d.used = 0
	for _, n := range d.nodes {
		d.used += n.blocksUsed() * blockBytes
	}
}

// changed reports whether anything was written to the file since it was synced.
func (f *file) changed() bool { return f.dirty < len(f.blocks) || f.size != f.syncedSize }

// scatter makes a random subset of the changed pages durable.
func (d *Disk) scatter(f *file, stream *random.Stream) {
	size := f.syncedSize
	if stream.Chance(0.5) {
		size = f.size
	}
	f.size = max(f.size, f.syncedSize)
	pages := make([]*block, blocksFor(f.size))
	copy(pages, f.synced)
	for i := f.dirty; i < len(pages); i++ {
		if written := i < len(f.blocks) && stream.Chance(0.5); written {
			pages[i] = f.blocks[i]
		}
	}
	f.blocks = pages
	d.resize(f, size)
	d.seal()
	f.keep()
}

// garble overwrites the appended data with zeros or noise, from a random sector on.
func (d *Disk) garble(f *file, stream *random.Stream) {
	from := f.syncedSize + stream.Int64N(f.size-f.syncedSize+1)
	from = max(from/sectorBytes*sectorBytes, f.syncedSize)
	noise := make([]byte, f.size-from)
	if stream.Chance(0.5) {
		stream.Fill(noise)
	}
	d.overwrite(f, noise, from)
}

// overwrite writes regardless of the capacity.
func (d *Disk) overwrite(f *file, p []byte, offset int64) {
	capacity := d.capacity
	d.capacity = 0
	d.write(f, p, offset)
	d.capacity = capacity
}
