package machine

import (
	"fmt"

	"muster/sim/disk"
	"muster/sim/trace"
)

// The modes of fallocate.
const (
	allocateKeepSize  = 0x01
	allocatePunchHole = 0x02
	allocateCollapse  = 0x08
	allocateZeroRange = 0x10
	allocateInsert    = 0x20
)

func linuxAllocate(p *Process, r *request) (int64, errno) {
	d, offset, length := p.usable(r.int(0)), int64(r.at(2)), int64(r.at(3))
	switch {
	case d == nil:
		return 0, ebadf
	case offset < 0 || length <= 0:
		return 0, einval
	}
	var how disk.Allocation
	switch mode := r.int(1); mode {
	case 0:
		how = disk.Reserve | disk.Extend
	case allocateKeepSize:
		how = disk.Reserve
	case allocateZeroRange:
		how = disk.Reserve | disk.Extend | disk.Zero
	case allocateZeroRange | allocateKeepSize:
		how = disk.Reserve | disk.Zero
	case allocatePunchHole | allocateKeepSize:
		how = disk.Zero
	case allocateCollapse, allocateInsert:
		return p.unimplemented(r, fmt.Sprintf("fallocate with mode %#x", mode), enotsup)
	default:
		return 0, enotsup
	}
	switch {
	case !d.writable:
		return 0, ebadf
	case d.kind == pipeEnd:
		return 0, espipe
	case d.kind != file:
		return 0, enodev
	}
	if how&disk.Extend != 0 {
		if err := p.checkGrowth(d.inode, uint64(offset)+uint64(length)); err != ok {
			return 0, err
		}
	}
	p.writeBack(d.inode)
	if err := p.kernel.Disk.Allocate(d.inode, offset, length, how, p.wall()); err != disk.OK {
		return 0, errno(err)
	}
	p.kernel.note(trace.Record{Kind: trace.Disk, Number: int64(d.inode), Size: length, Text: "fallocate"})
	if how&disk.Extend != 0 {
		p.truncateMappings(d.inode, p.sizeOf(d.inode)) // the file may have outgrown a window
	}
	if how&disk.Zero != 0 {
		zeros := make([]byte, copyPiece)
		for left := min(length, p.sizeOf(d.inode)-offset); left > 0; left, offset = left-copyPiece, offset+copyPiece {
			p.updateMappings(d.inode, offset, zeros[:min(left, copyPiece)])
		}
	}
	return 0, ok
}
