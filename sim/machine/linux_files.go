package machine

import (
	"fmt"
	"math"

	"muster/sim/disk"
)

func defineFileCalls(t linuxTable) {
	definePathCalls(t)
	defineStatCalls(t)
	defineAttributeCalls(t)
	defineSyncCalls(t)
	defineNotifyCalls(t)
	t["openat"] = linuxOpen
	t["openat2"] = returning(0, enosys) // its callers fall back to openat
	t["fallocate"] = linuxAllocate
	t["copy_file_range"] = linuxCopyRange
	t["getdents64"] = linuxReadDirectory
	t["flock"] = linuxFlock
	t["lseek"] = linuxSeek
	t["pread64"] = func(p *Process, r *request) (int64, errno) {
		d, offset, err := p.positioned(r.int(0), r.at(3))
		if err != ok {
			return 0, err
		}
		return p.readEntryAt(d, p.bytes(r.at(1), r.at(2)), &offset)
	}
	t["pwrite64"] = func(p *Process, r *request) (int64, errno) {
		_, offset, err := p.positioned(r.int(0), r.at(3))
		if err != ok {
			return 0, err
		}
		return p.writeEntryAt(r, r.int(0), &offset, p.bytes(r.at(1), r.at(2)))
	}
	t["preadv"], t["pwritev"] = linuxReadPiecesAt, linuxWritePiecesAt
	t["preadv2"], t["pwritev2"] = withTransferFlags(t["readv"], t["preadv"]), withTransferFlags(t["writev"],
		t["pwritev"])
	t["ftruncate"] = func(p *Process, r *request) (int64, errno) {
		d := p.usable(r.int(0))
		switch {
		case d == nil && int64(r.at(1)) < 0:
			return 0, einval
		case d == nil:
			return 0, ebadf
		case d.asserts:
			return 0, ok // older releases of the SDK give up if they cannot truncate their output
		case d.kind != file || !d.writable || int64(r.at(1)) < 0:
			return 0, einval
		}
		return 0, p.resize(d.inode, int64(r.at(1)))
	}
	t["truncate"] = func(p *Process, r *request) (int64, errno) {
		f, err := p.existing(atWorkingDirectory, r.at(0), 0)
		switch {
		case int64(r.at(1)) < 0:
			return 0, einval
		case err != ok:
			return 0, err
		case f.is(disk.TypeDirectory):
			return 0, eisdir
		case !f.is(disk.TypeRegular):
			return 0, einval
		case f.inode == 0 || !f.permits(mayWrite):
			return 0, eacces
		}
		return 0, p.resize(f.inode, int64(r.at(1)))
	}
}

func linuxReadPiecesAt(p *Process, r *request) (total int64, err errno) {
	d, offset, err := p.positioned(r.int(0), r.at(3))
	if err != ok {
		return 0, err
	}
	pieces, err := p.pieces(r.at(1), r.at(2))
	if err == ok && d.refusesEmptyRead(pieces) {
		return 0, ebadf
	}
	for _, piece := range pieces {
		n, err := p.readEntryAt(d, piece, &offset)
		if err != ok && total == 0 {
			return 0, err
		}
		total += n
		if n < int64(len(piece)) {
			break
		}
	}
	return total, err
}

// refusesEmptyRead reports whether a read into no buffers fails, because the descriptor is not open for reading.
func (d *descriptor) refusesEmptyRead(pieces [][]byte) bool {
	return len(pieces) == 0 && !d.readable
}

func linuxWritePiecesAt(p *Process, r *request) (int64, errno) {
	_, offset, err := p.positioned(r.int(0), r.at(3))
	if err != ok {
		return 0, err
	}
	pieces, err := p.pieces(r.at(1), r.at(2))
	if err != ok {
		return 0, err
	}
	return p.writeEntryAt(r, r.int(0), &offset, pieces...)
}

// withTransferFlags returns preadv2 or pwritev2, for which an offset of -1 means the descriptor's own.
func withTransferFlags(atOwnOffset, atOffset linuxCall) linuxCall {
	const highPriority, dataSync, fileSync, appends = 0x1, 0x2, 0x4, 0x10
	return func(p *Process, r *request) (int64, errno) {
		flags := r.int(5)
		if flags&(dataSync|fileSync) != 0 {
			r.flags |= flagSync
		}
		if flags&appends != 0 {
			r.flags |= flagAppend
		}
		switch others := flags &^ (highPriority | dataSync | fileSync | appends); {
		case others != 0:
			return p.unimplemented(r, fmt.Sprintf("preadv2 or pwritev2 with flags %#x", others), enotsup)
		case int64(r.at(3)) == -1:
			return atOwnOffset(p, r)
		}
		return atOffset(p, r)
	}
}

// positioned checks the descriptor and offset of a call that seeks, or reads or writes at an offset.
func (p *Process) positioned(fd int32, offset uint64) (*descriptor, int64, errno) {
	d := p.usable(fd)
	switch {
	case int64(offset) < 0:
		return nil, 0, einval
	case d == nil:
		return nil, 0, ebadf
	case d.kind != file && d.kind != directory && d.kind != virtual:
		return nil, 0, espipe
	}
	return d, int64(offset), ok
}

// sectorSize is the alignment of offsets and lengths with O_DIRECT.
const sectorSize = 512

func (d *descriptor) misaligned(offset int64, piece []byte) bool {
	return d.entry.opened&openDirect != 0 && len(piece) > 0 && (offset|int64(len(piece)))%sectorSize != 0
}

// readEntryAt reads at *offset, and moves *offset past the bytes read. For an empty notifier it returns EAGAIN.
func (p *Process) readEntryAt(d *descriptor, into []byte, offset *int64) (int64, errno) {
	switch {
	case d.kind == directory && d.entry.opened&openPath == 0:
		return 0, eisdir
	case !d.readable:
		return 0, ebadf
	case d.kind == notifier:
		return p.readNotifier(d, into)
	case d.kind == virtual:
		return p.readVirtual(d, into, offset)
	case d.misaligned(*offset, into):
		return 0, einval
	}
	n, err := p.readFile(d, into, *offset)
	*offset += int64(n)
	p.files.transferred.reads++
	p.files.transferred.read += int64(n)
	if n > 0 {
		p.kernel.Disk.Report(d.inode, disk.EventRead)
	}
	return int64(n), err
}

// writeEntryAt writes at *offset, and moves *offset past the bytes written. With O_SYNC it orders a sync of them.
// The descriptor must be open.
func (p *Process) writeEntryAt(r *request, fd int32, offset *int64, pieces ...[]byte) (int64, errno) {
	d := p.get(fd)
	switch {
	case !d.writable:
		return 0, ebadf
	case d.kind == virtual:
		return p.writeVirtual(d, pieces)
	}
	flags := d.flags | r.flags
	atEnd := flags&flagAppend != 0
	start := *offset
	if atEnd {
		start = p.sizeOf(d.inode)
	}
	for _, piece := range pieces {
		if d.misaligned(start, piece) {
			return 0, einval
		}
	}
	total := int64(0)
	for _, piece := range pieces {
		if len(piece) == 0 {
			continue
		}
		room := p.largestFile() - min(p.largestFile(), uint64(start+total))
		if room == 0 {
			if total > 0 {
				break
			}
			p.signalCaller(fileTooLarge)
			return 0, efbig
		}
		n, err := p.writeFile(d, piece[:min(uint64(len(piece)), room)], offset, atEnd)
		if err != ok && total == 0 {
			return 0, err
		}
		total += int64(n)
		if n < len(piece) {
			break
		}
	}
	if flags&(flagSync|flagDsync) != 0 && total > 0 {
		r.sync.add(fd, d.inode, start, total)
	}
	p.files.transferred.writes++
	p.files.transferred.written += total
	return total, ok
}

// sizeOf returns the size of an open file.
func (p *Process) sizeOf(inode disk.Inode) int64 {
	stat, _ := p.kernel.Disk.Stat(inode)
	return stat.Size
}

// The origins of lseek and of record locks.
const (
	seekStart = iota
	seekCurrent
	seekEnd
	seekData
	seekHole
)

// offsetFrom returns an offset that is relative to an origin as an absolute one.
func (p *Process) offsetFrom(d *descriptor, origin int32, offset int64) (int64, errno) {
	base := int64(0)
	switch origin {
	case seekStart:
	case seekCurrent:
		base = d.offset
	case seekEnd:
		base = p.sizeOf(d.inode)
	default:
		return 0, einval
	}
	if offset > math.MaxInt64-base || base+offset < 0 {
		return 0, einval
	}
	return base + offset, ok
}

func linuxSeek(p *Process, r *request) (int64, errno) {
	d, _, err := p.positioned(r.int(0), 0)
	if err != ok {
		return 0, err
	}
	offset := int64(r.at(1))
	switch origin := r.int(2); {
	case d.entry.mode.Type() == disk.TypeDevice:
		return 0, ok
	case origin != seekData && origin != seekHole:
		offset, err = p.offsetFrom(d, origin, offset)
	case offset < 0 || offset >= p.sizeOf(d.inode):
		err = enxio
	case origin == seekHole: // a file system need not report other holes than the one at the end
		offset = p.sizeOf(d.inode)
	}
	if err == ok {
		d.offset = offset
	}
	return offset, err
}

// resize truncates a file. A cut of more than windowSize makes the new size durable at once, as Linux may. Databases
// map sparse files of gigabytes one at a time, and cut each before they create the next. If a power cut undid that,
// they would map two, which do not fit into a guest's memory.
func (p *Process) resize(inode disk.Inode, size int64) errno {
	if err := p.checkGrowth(inode, uint64(size)); err != ok {
		return err
	}
	before, _ := p.kernel.Disk.Stat(inode)
	err := p.truncate(inode, size)
	if err == ok && before.Size-size > windowSize {
		p.kernel.Disk.SyncRange(inode, 0, 0) // the next fsync reports a failure
	}
	return err
}
