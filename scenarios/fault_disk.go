package scenarios

import (
	"time"

	"muster/model/run"
)

// LyingDisk makes disks say that data are synced, though the next crash loses them.
func LyingDisk(roles ...Role) Fault { return Fault{Kind: run.KindLyingDisk, On: roles} }

// DiskErrors makes a share of the writes and fsyncs of a machine's disk fail with EIO.
func DiskErrors(role Role, share float64) Fault {
	return Fault{Kind: run.KindDiskErrors, On: []Role{role}, Measures: Measures{Share: share}}
}

// FullDisk leaves so many bytes of room on a machine's disk.
func FullDisk(role Role, room int64) Fault {
	return Fault{Kind: run.KindFullDisk, On: []Role{role}, Measures: Measures{Room: room}}
}

// SlowDisk makes every fsync of a machine take so much longer.
func SlowDisk(role Role, delay time.Duration) Fault {
	return Fault{Kind: run.KindSlowDisk, On: []Role{role}, Measures: Measures{Delay: delay}}
}

// BitRot turns over so many bits of what lies on a machine's disk. Nothing turns them back.
func BitRot(role Role, bits int) Fault {
	return Fault{Kind: run.KindBitRot, On: []Role{role}, Measures: Measures{Bits: bits}}
}

// DiskRepair ends all that is wrong with disks.
func DiskRepair(roles ...Role) Fault { return Fault{Kind: run.KindDiskRepair, On: roles} }
