package machine

import (
	"cmp"
	"hash/crc32"

	"muster/sim/disk"
)

// blockSize is the block size that files and file systems report.
const blockSize = 4096

// status is what stat and statx report.
type status struct {
	disk.Stat
	disk.Attributes
	allocated int64  // in bytes
	mount     int    // an index of mounts
	device    uint32 // of a device: major<<8 | minor
}

func defineStatCalls(t linuxTable) {
	t["fstat"] = withAnyDescriptor(func(p *Process, r *request, _ *descriptor) (int64, errno) {
		n, _ := p.nodeOf(r.int(0))
		p.putStatus(r.at(1), p.statusOf(n))
		return 0, ok
	})
	t["newfstatat"] = func(p *Process, r *request) (int64, errno) {
		if r.int(3)&^(atNoFollow|atEmptyPath|atNoAutomount) != 0 {
			return 0, einval
		}
		f, err := p.existing(r.int(0), r.at(1), r.int(3))
		if err == ok {
			p.putStatus(r.at(2), p.statusOf(f.node))
		}
		return 0, err
	}
	t["statx"] = func(p *Process, r *request) (int64, errno) {
		const syncFlags, reservedField = 0x6000, 1 << 31
		if r.int(2)&^(atNoFollow|atEmptyPath|atNoAutomount|syncFlags) != 0 || r.at(3)&reservedField != 0 {
			return 0, einval
		}
		f, err := p.existing(r.int(0), r.at(1), r.int(2))
		if err == ok {
			p.putExtendedStatus(r.at(4), p.statusOf(f.node))
		}
		return 0, err
	}
	t["statfs"] = func(p *Process, r *request) (int64, errno) {
		f, err := p.existing(atWorkingDirectory, r.at(0), 0)
		if err == ok {
			p.putFileSystem(r.at(1), mountOf(f.node))
		}
		return 0, err
	}
	t["fstatfs"] = withAnyDescriptor(func(p *Process, r *request, _ *descriptor) (int64, errno) {
		n, _ := p.nodeOf(r.int(0))
		p.putFileSystem(r.at(1), mountOf(n))
		return 0, ok
	})
}

// numberOf returns a file's inode number. Files that are not on the disk get higher numbers.
func (p *Process) numberOf(n node) uint64 {
	switch {
	case n.inode != 0:
		return uint64(n.inode)
	case n.virtual != "":
		return 1<<32 | uint64(crc32.ChecksumIEEE([]byte(n.virtual)))
	}
	return 1<<33 | uint64(n.fd)
}

func (p *Process) statusOf(n node) status {
	s := status{mount: mountOf(n)}
	if n.inode == 0 {
		booted := p.bootTime()
		s.Stat = disk.Stat{Inode: disk.Inode(p.numberOf(n)), Names: 1, Accessed: booted, Modified: booted}
		s.Attributes = disk.Attributes{Mode: n.mode, Created: booted, Changed: booted}
		v := p.virtualFile(n.virtual)
		s.device = v.device
		if s.mount == 0 && v.content != nil { // the files of /proc and /sys have no size
			s.Size = int64(len(v.content(p)))
		}
		if key, _ := p.treePath(n.virtual); key == "/proc/self/fd" {
			s.Size = int64(len(p.virtualNames(n.virtual)))
		}
		return s
	}
	s.Stat, _ = p.kernel.Disk.Stat(n.inode)
	s.Attributes = p.kernel.Disk.Attributes(n.inode)
	s.allocated = p.kernel.Disk.Allocated(n.inode)
	if s.Directory {
		s.Size, s.allocated = blockSize, blockSize
	}
	return s
}

// putStatus writes a struct stat.
func (p *Process) putStatus(at uint64, s status) {
	clear(p.bytes(at, 128))
	p.putUint64(at, uint64(mounts[s.mount].device))
	p.putUint64(at+8, uint64(s.Inode))
	p.putUint32(at+16, uint32(s.Mode))
	p.putUint32(at+20, uint32(s.Names))
	p.putUint32(at+24, userID)
	p.putUint32(at+28, userID)
	p.putUint64(at+32, uint64(s.device))
	p.putUint64(at+48, uint64(s.Size))
	p.putUint32(at+56, blockSize)
	p.putUint64(at+64, uint64(s.allocated/sectorSize))
	p.putTime(at+72, s.Accessed)
	p.putTime(at+88, s.Modified)
	p.putTime(at+104, s.Changed)
}

// putExtendedStatus writes a struct statx.
func (p *Process) putExtendedStatus(at uint64, s status) {
	const basicFields, birthTime, mountID = 0x7ff, 0x800, 0x1000
	clear(p.bytes(at, 256))
	p.putUint32(at, basicFields|birthTime|mountID)
	p.putUint32(at+4, blockSize)
	p.putUint32(at+16, uint32(s.Names))
	p.putUint32(at+20, userID)
	p.putUint32(at+24, userID)
	p.putUint32(at+28, uint32(s.Mode))
	p.putUint64(at+32, uint64(s.Inode))
	p.putUint64(at+40, uint64(s.Size))
	p.putUint64(at+48, uint64(s.allocated/sectorSize))
	for i, nanoseconds := range []int64{s.Accessed, s.Created, s.Changed, s.Modified} {
		p.putTime(at+64+16*uint64(i), nanoseconds)
	}
	for i, device := range []uint32{s.device, mounts[s.mount].device} {
		p.putUint32(at+128+8*uint64(i), device>>8)
		p.putUint32(at+132+8*uint64(i), device&0xff)
	}
	p.putUint64(at+144, uint64(s.mount+1))
}

// What a disk without a capacity reports as its size, and any disk as its number of inodes.
const (
	unlimitedBytes  = 1 << 40
	unlimitedInodes = 1 << 26
)

// putFileSystem writes a struct statfs.
func (p *Process) putFileSystem(at uint64, index int) {
	const validFlags, noAccessTimes = 0x20, 0x400
	var blocks, free, inodes, freeInodes uint64
	if index == 0 {
		capacity := cmp.Or(p.kernel.Disk.Capacity(), unlimitedBytes)
		blocks, free = uint64(capacity/blockSize), uint64(max(capacity-p.kernel.Disk.Used(), 0)/blockSize)
		inodes, freeInodes = unlimitedInodes, unlimitedInodes-uint64(p.kernel.Disk.Inodes())
	}
	m := mounts[index]
	for i, field := range [15]uint64{
		m.magic, blockSize, blocks, free, free, inodes, freeInodes, uint64(m.device), longestName, blockSize,
		validFlags | noAccessTimes,
	} {
		p.putUint64(at+8*uint64(i), field)
	}
}
