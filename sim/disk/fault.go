package disk

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Faults configures a disk's faults. The zero value has none.
type Faults struct {
	// ReadFails, WriteFails and SyncFails are the probabilities of EIO. A later sync does not retry the data of a
	// failed one; see the package documentation.
	ReadFails, WriteFails, SyncFails float64
	// SyncLies is the probability that a sync succeeds without doing anything, like a drive with a volatile cache. A
	// later honest sync makes the data durable.
	SyncLies float64
	// A sync takes SyncTakes plus a random time up to SyncVaries.
	SyncTakes, SyncVaries time.Duration
	// Survives, if set, decides what a Crash leaves, instead of its Tail.
	Survives Survival
}

// chances returns the probabilities with their labels.
func (f Faults) chances() []chance {
	return []chance{
		{"reads fail", f.ReadFails}, {"writes fail", f.WriteFails}, {"syncs fail", f.SyncFails},
		{"syncs lie", f.SyncLies},
	}
}

type chance struct {
	what        string
	probability float64
}

// Check returns an error if a probability or a time is impossible.
func (f Faults) Check() error {
	for _, c := range f.chances() {
		if !(0 <= c.probability && c.probability <= 1) {
			return fmt.Errorf("the probability that disk %s must be between 0 and 1, got %v", c.what, c.probability)
		}
	}
	if f.SyncTakes < 0 || f.SyncVaries < 0 {
		return fmt.Errorf("disk sync time and its variation must not be negative, got %v and %v",
			f.SyncTakes, f.SyncVaries)
	}
	return nil
}

// String summarizes the faults: "writes fail 0.1, syncs take 20ms to 50ms".
func (f Faults) String() string {
	var all []string
	for _, c := range f.chances() {
		if c.probability > 0 {
			all = append(all, fmt.Sprintf("%s %v", c.what, c.probability))
		}
	}
	switch {
	case f.SyncVaries > 0:
		all = append(all, fmt.Sprintf("syncs take %v to %v", f.SyncTakes, f.SyncTakes+f.SyncVaries))
	case f.SyncTakes > 0:
		all = append(all, fmt.Sprintf("syncs take %v", f.SyncTakes))
	case len(all) == 0:
		return "none"
	}
	return strings.Join(all, ", ")
}

// SetFaults replaces the disk's faults.
func (d *Disk) SetFaults(f Faults) { d.faults = f }

// Faults returns the disk's current faults.
func (d *Disk) Faults() Faults { return d.faults }

// happens decides whether a fault occurs. It draws no random number while the fault is not set.
func (d *Disk) happens(probability float64) bool {
	return probability > 0 && d.stream.Chance(probability)
}

// FailOnce lets after operations pass and fails the next one with err, such as EIO or ENOSPC. It counts the same
// operations as Counters.Calls, and replaces an earlier FailOnce.
func (d *Disk) FailOnce(after uint64, err Errno) { d.failing, d.once = d.counters.Calls+after+1, err }

// fails decides whether an operation fails. If so, d.failure is its error.
func (d *Disk) fails(probability float64) bool {
	d.counters.Calls++
	failed := d.happens(probability)
	d.failure = EIO
	if d.counters.Calls == d.failing {
		failed, d.failure = true, d.once
	}
	if failed {
		d.counters.Failed++
	}
	return failed
}

// Counters shows whether the faults had any effect.
type Counters struct {
	// Calls counts the operations that can fail, Failed the operations that failed, and Full the writes beyond the
	// capacity.
	Calls, Failed, Full uint64
	// Lied counts syncs that were acknowledged and did nothing, Slowed the syncs that took longer.
	Lied, Slowed uint64
}

// Counters returns how often the faults have had an effect so far.
func (d *Disk) Counters() Counters { return d.counters }

// SyncTime draws the duration of the next sync. The caller lets that time pass between BeginSync and EndSync.
func (d *Disk) SyncTime() time.Duration {
	takes, varies := d.faults.SyncTakes, d.faults.SyncVaries
	switch {
	case takes > 0 || varies > 0:
		d.counters.Slowed++
	case d.mode != Ext4:
		takes, varies = strictSyncTakes, strictSyncVaries
	}
	if varies > 0 {
		takes += time.Duration(d.stream.Int64N(int64(varies) + 1))
	}
	return takes
}

// Damage is a bit that has flipped.
type Damage struct {
	Path string
	// Offset is the byte's position in the file. Bit 0 is the least significant.
	Offset int64
	Bit    int
}

// String returns the damage in a few words: "/data/log byte 17 bit 3".
func (d Damage) String() string { return fmt.Sprintf("%s byte %d bit %d", d.Path, d.Offset, d.Bit) }

// Rot flips bits chosen uniformly from the durable content of files whose paths start with prefix. Unsynced changes
// hide the damage and overwrite it. If there is no such content, Rot does nothing.
func (d *Disk) Rot(bits int, prefix string) []Damage {
	files, paths := d.atRest(prefix)
	total := int64(0)
	for _, f := range files {
		total += f.bytesAtRest()
	}
	if total == 0 {
		return nil
	}
	d.seal()
	all := make([]Damage, 0, bits)
	for range bits {
		place := d.stream.Int64N(total)
		which := 0
		for ; place >= files[which].bytesAtRest(); which++ {
			place -= files[which].bytesAtRest()
		}
		hit := Damage{paths[which], files[which].byteAtRest(place), d.stream.IntN(8)}
		files[which].flip(hit.Offset, hit.Bit)
		all = append(all, hit)
	}
	return all
}

// atRest returns the files whose durable paths start with prefix, and those paths.
func (d *Disk) atRest(prefix string) (files []*file, paths []string) {
	var list func(directory *node, path string)
	list = func(directory *node, path string) {
		for _, name := range slices.Sorted(maps.Keys(directory.kept)) {
			n, path := d.nodes[directory.kept[name].inode], path+"/"+name
			switch {
			case n.directory:
				list(n, path)
			case strings.HasPrefix(path, prefix):
				files, paths = append(files, &n.file), append(paths, path)
			}
		}
	}
	list(d.nodes[Root], "")
	return files, paths
}

// bytesAtRest returns the size of the durable content, excluding holes.
func (f *file) bytesAtRest() int64 {
	total := int64(0)
	for i := range f.synced {
		total += f.lengthAtRest(i)
	}
	return total
}

func (f *file) lengthAtRest(block int) int64 {
	if f.synced[block] == nil {
		return 0
	}
	return min(blockBytes, f.syncedSize-int64(block)*blockBytes)
}

// byteAtRest converts an index into the durable bytes to a file offset.
func (f *file) byteAtRest(number int64) int64 {
	block := 0
	for ; number >= f.lengthAtRest(block); block++ {
		number -= f.lengthAtRest(block)
	}
	return int64(block)*blockBytes + number
}

// flip flips a durable bit. Reads see it unless the block has unsynced changes.
func (f *file) flip(offset int64, bit int) {
	i := int(offset / blockBytes)
	old := f.synced[i]
	changed := *old
	changed.epoch = 0 // shared from the start, so copy on write
	changed.data[offset%blockBytes] ^= 1 << bit
	f.synced[i] = &changed
	if i < len(f.blocks) && f.blocks[i] == old {
		f.blocks[i] = &changed
	}
}
