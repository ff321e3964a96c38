package machine

import (
	"hash/crc32"

	"muster/sim/disk"
)

// blockSize is the block size that files and file systems report.
const blockSize = 4096

// status is what stat and statx report.
type status struct {
	disk.Stat
	disk.Attributes
	allocated      int64  // in bytes
	system, device uint32 // the numbers of the file system's device and of the file's own: major<<8 | minor
}

func defineStatCalls(t linuxTable) {
	t["fstat"] = func(p *Process, r *request) (int64, errno) {
		if p.get(r.int(0)) == nil {
			return 0, ebadf
		}
		n, _ := p.nodeOf(r.int(0))
		p.putStatus(r.at(1), p.statusOf(n))
		return 0, ok
	}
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
}

// numberOf returns a file's inode number. Those of other files lie above the disk's.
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
	s := status{system: 8<<8 | 1}
	if n.inode == 0 {
		s.Stat = disk.Stat{Inode: disk.Inode(p.numberOf(n)), Names: 1}
		s.Mode = n.mode
		return s
	}
	s.Stat, _ = p.kernel.Disk.Stat(n.inode)
	s.Attributes = p.kernel.Disk.Attributes(n.inode)
	s.allocated = s.Size
	if s.Directory {
		s.Size, s.allocated = blockSize, blockSize
	}
	return s
}

// putStatus writes a struct stat.
func (p *Process) putStatus(at uint64, s status) {
	clear(p.bytes(at, 128))
	p.putUint64(at, uint64(s.system))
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
