package disk

import "muster/sim/random"

// Tearable returns the number of unsynced bytes in writes that a crash can leave half done. It leaves out the writes
// that are atomic: a single appended byte, and a single sector of a file that is written in place.
func (d *Disk) Tearable() (total int64) {
	for _, n := range d.nodes {
		if len(n.durable) > 0 {
			total += n.tearable()
		}
	}
	return total
}

// isWrittenInPlace reports whether the unsynced writes to a file may lie below its durable size.
func (f *file) isWrittenInPlace() bool {
	return (f.preallocated || f.rewritten) && f.size >= f.syncedSize
}

// isRefilled reports whether the file was cut off and then appended to, and neither is durable.
func (f *file) isRefilled() bool {
	return f.cuts != f.syncedCuts && f.size > f.cutTo && !f.preallocated
}

// keepCut makes the last truncation of a refilled file count as durable, so that its new end tears like any append. The
// caller must then tear the file, and keep the result.
func (f *file) keepCut() {
	f.syncedCuts = f.cuts
	f.syncedSize = f.cutTo
	f.rewritten = false
}

// tearable returns the length of the file's unsynced writes, or 0 if a crash cannot leave them half done.
func (f *file) tearable() int64 {
	length := f.tail()
	atomic := int64(1)
	switch {
	case f.isRefilled():
		length = f.size - f.cutTo
	case f.isWrittenInPlace():
		begin, end := f.changedSectors()
		length = end - begin
		atomic = sectorBytes
	}
	if f.lost != nil || length <= atomic {
		return 0
	}
	return length
}

// endsInNewSector reports whether the unsynced appends to a file begin before its last sector.
func (f *file) endsInNewSector() bool {
	return !f.isWrittenInPlace() && f.syncedSize < (f.size-1)/sectorBytes*sectorBytes
}

// breakFile applies BreakTail to a tearable file.
func (d *Disk) breakFile(f *file, stream *random.Stream) {
	switch length := f.tearable(); {
	case f.isWrittenInPlace():
		begin, _ := f.changedSectors()
		f.revertFrom(begin + (1+stream.Int64N((length-1)/sectorBytes))*sectorBytes)
	case stream.Chance(1.0 / 3):
		d.resize(f, f.syncedSize+1+stream.Int64N(length-1))
	default:
		d.garble(f, stream.Int64N(length), stream)
	}
	d.seal()
	f.keep()
}
