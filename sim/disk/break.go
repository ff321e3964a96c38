package disk

import "muster/sim/random"

// Tearable is like Unsynced, but leaves out the writes that are atomic: a single appended byte, and a single sector of
// a preallocated file.
func (d *Disk) Tearable() (total int64) {
	for _, n := range d.nodes {
		if len(n.durable) > 0 && n.tearable() {
			total += n.tail()
		}
	}
	return total
}

func (f *file) tearable() bool {
	atomic := int64(1)
	if f.preallocated {
		atomic = sectorBytes
	}
	return f.lost == nil && f.tail() > atomic
}

// endsInNewSector reports whether the unsynced appends to a file begin before its last sector.
func (f *file) endsInNewSector() bool {
	return !f.preallocated && f.syncedSize < (f.size-1)/sectorBytes*sectorBytes
}

// breakFile applies BreakTail to a tearable file.
func (d *Disk) breakFile(f *file, stream *random.Stream) {
	switch length := f.tail(); {
	case f.preallocated:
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
