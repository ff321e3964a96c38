package scenarios

import (
	"time"

	"muster/model/run"
)

// Disk names the mode of simulated disks; see disk.Mode. The empty name means Ext4Disk.
type Disk string

// The modes of disks.
const (
	Ext4Disk   Disk = "ext4"
	CommonDisk Disk = "common"
	StrictDisk Disk = "strict"
)

// Reorders reports whether syncs take time, and a crash may keep unsynced names and data in any order.
func (d Disk) Reorders() bool { return d == CommonDisk || d == StrictDisk }

// DiskOf returns the disk that a search uses with a seed: StrictDisk if it is even, or else the default.
func DiskOf(seed uint64) Disk {
	if seed%2 == 0 {
		return StrictDisk
	}
	return ""
}

// LyingDisk makes fsync succeed without syncing, so that the next crash loses the data.
func LyingDisk(roles ...Role) Fault { return Fault{Kind: run.KindLyingDisk, On: roles} }

// DiskErrors makes a share of the writes and fsyncs of a machine's disk fail with EIO.
func DiskErrors(role Role, share float64) Fault {
	return Fault{Kind: run.KindDiskErrors, On: []Role{role}, Parameters: Parameters{Share: share}}
}

// FullDisk leaves room bytes free on a machine's disk.
func FullDisk(role Role, room int64) Fault {
	return Fault{Kind: run.KindFullDisk, On: []Role{role}, Parameters: Parameters{Room: room}}
}

// SlowDisk adds a delay to every fsync of a machine.
func SlowDisk(role Role, delay time.Duration) Fault {
	return Fault{Kind: run.KindSlowDisk, On: []Role{role}, Parameters: Parameters{Delay: delay}}
}

// BitRot permanently flips bits in the files on a machine's disk.
func BitRot(role Role, bits int) Fault {
	return Fault{Kind: run.KindBitRot, On: []Role{role}, Parameters: Parameters{Bits: bits}}
}

// DiskRepair undoes all disk faults except BitRot.
func DiskRepair(roles ...Role) Fault { return Fault{Kind: run.KindDiskRepair, On: roles} }
