package disk

import (
	"fmt"
	"slices"
	"time"
)

// Mode selects how much a disk guarantees beyond fsync(2).
type Mode uint8

// The modes.
const (
	// Ext4 makes all names durable with any sync, and writes a file that is renamed over another, as ext4 does. Its
	// syncs take no time, unless Faults slow them.
	Ext4 Mode = iota
	// Strict makes a name durable only by a sync of its directory. Its syncs take 1 to 4 ms, unless Faults set a time,
	// so that other goroutines write, and crashes happen, during a sync.
	Strict
	// Common is like Strict, but the sync of a new file also makes its path durable. Programs commonly rely on that,
	// and ext4, XFS and btrfs all provide it.
	Common
)

const (
	strictSyncTakes  = time.Millisecond
	strictSyncVaries = 3 * time.Millisecond
)

var modes = [...]string{Ext4: "ext4", Strict: "strict", Common: "common"}

// String returns the mode's name, such as "ext4".
func (m Mode) String() string { return modes[m] }

// ParseMode returns the mode with the given name.
func ParseMode(name string) (Mode, error) {
	i := slices.Index(modes[:], name)
	if i < 0 {
		return 0, fmt.Errorf("disk must be %s, %s or %s, got %q", Ext4, Common, Strict, name)
	}
	return Mode(i), nil
}

// ModeOf returns the mode that a search uses with a seed: Strict for even seeds, Ext4 for odd ones.
func ModeOf(seed uint64) Mode {
	if seed%2 == 0 {
		return Strict
	}
	return Ext4
}

// Mode returns the disk's mode.
func (d *Disk) Mode() Mode { return d.mode }

// SetMode changes the disk's mode for later syncs.
func (d *Disk) SetMode(m Mode) { d.mode = m }
