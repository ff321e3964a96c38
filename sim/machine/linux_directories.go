package machine

import (
	"encoding/binary"
	"path"

	"muster/sim/disk"
)

// A directory lists "." and "..", then its entries on the disk, then its virtual ones. Its offset is the position of
// the last entry that was read.
const (
	lastDotPosition      = 2
	firstVirtualPosition = 1 << 62
)

// listed is an entry of a directory.
type listed struct {
	node
	name     string
	position int64
}

// list returns a directory's entries after a position.
func (p *Process) list(directory node, after int64) ([]listed, errno) {
	var all []listed
	for i, name := range []string{".", ".."}[min(after, lastDotPosition):] {
		all = append(all, listed{p.child(directory, name), name, after + int64(i) + 1})
	}
	if directory.inode != 0 {
		entries, err := p.kernel.Disk.ReadDir(directory.inode, uint64(max(after-lastDotPosition, 0)))
		if err != disk.OK {
			return nil, errno(err)
		}
		for _, e := range entries {
			all = append(all, listed{p.nodeOnDisk(e.Inode), e.Name, int64(e.Next) + lastDotPosition})
		}
		p.kernel.Disk.Report(directory.inode, disk.EventRead)
	}
	absolute := p.pathOf(directory)
	for i, name := range p.virtualNames(absolute) {
		position, below := firstVirtualPosition+int64(i), path.Join(absolute, name)
		if position > after && p.kernel.Disk.Lookup(directory.inode, name) == 0 {
			all = append(all, listed{node{mode: p.virtualFile(below).mode, virtual: below}, name, position})
		}
	}
	return all, ok
}

func linuxReadDirectory(p *Process, r *request) (int64, errno) {
	d := p.usable(r.int(0))
	if d == nil {
		return 0, ebadf
	}
	n, _ := p.nodeOf(r.int(0))
	if !n.is(disk.TypeDirectory) {
		return 0, enotdir
	}
	entries, err := p.list(n, d.offset)
	if err != ok {
		return 0, err
	}
	buffer, written := p.bytes(r.at(1), uint64(uint32(r.int(2)))), 0
	for _, e := range entries {
		const nameAt = 19 // in a struct linux_dirent64
		size := (nameAt + len(e.name) + 8) &^ 7
		if size > len(buffer)-written {
			if written == 0 {
				return 0, einval
			}
			break
		}
		record := buffer[written : written+size]
		clear(record)
		binary.LittleEndian.PutUint64(record[0:], p.numberOf(e.node))
		binary.LittleEndian.PutUint64(record[8:], uint64(e.position))
		binary.LittleEndian.PutUint16(record[16:], uint16(size))
		record[18] = byte(e.mode >> 12)
		copy(record[nameAt:], e.name)
		written, d.offset = written+size, e.position
	}
	return int64(written), ok
}
