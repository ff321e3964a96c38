package machine

import (
	"muster/sim/disk"
	"muster/sim/trace"
)

// This file holds the operations on the disk that several system calls share.

// Flags of a descriptor, as WASI numbers them.
const (
	flagAppend = 1 << 0
	flagDsync  = 1 << 1
	flagSync   = 1 << 4
)

// wall returns the time that the machine's files are stamped with.
func (p *Process) wall() int64 { return p.kernel.Clock.Wall(p.kernel.Queue.Now()) }

// mono returns the program's monotonic clock, which may be ahead of the kernel's while the program runs.
func (p *Process) mono() int64 { return p.int64(p.words + wordMono) }

// longestPath is Linux's PATH_MAX, which counts a zero at the end.
const longestPath = 4096

// changed traces a successful change of a directory.
func (p *Process) changed(err disk.Errno, what string) errno {
	if err == disk.OK {
		p.kernel.note(trace.Record{Kind: trace.Disk, Text: what})
	}
	return errno(err)
}

// describeOpened traces the opening of a file or directory, and returns a descriptor for it without access mode.
func (p *Process) describeOpened(inode disk.Inode, flags disk.OpenFlags, path string) descriptor {
	if flags&disk.Truncate != 0 {
		p.truncateMappings(inode, 0)
	}
	if flags&(disk.Create|disk.Truncate) != 0 {
		p.kernel.note(trace.Record{Kind: trace.Disk, Number: int64(inode), Text: "open " + path})
	}
	opened := descriptor{kind: file, inode: inode, failures: p.kernel.Disk.SyncFailures(inode)}
	if p.kernel.Disk.Attributes(inode).Mode.Type() == disk.TypeDirectory {
		opened.kind = directory
	}
	return opened
}

func (p *Process) readFile(d *descriptor, piece []byte, offset int64) (int, errno) {
	if !d.readable {
		return 0, ebadf
	}
	p.writeBack(d.inode)
	n, err := p.kernel.Disk.ReadAt(d.inode, piece, offset)
	return n, errno(err)
}

// writeFile writes at *offset, or at the end, and moves *offset past the written bytes.
func (p *Process) writeFile(d *descriptor, piece []byte, offset *int64, atEnd bool) (int, errno) {
	if !d.writable {
		return 0, ebadf
	}
	var n int
	var err disk.Errno
	if atEnd {
		n, *offset, err = p.kernel.Disk.Append(d.inode, piece, p.wall())
	} else {
		n, err = p.kernel.Disk.WriteAt(d.inode, piece, *offset, p.wall())
		*offset += int64(n)
	}
	if err != disk.OK {
		return n, errno(err)
	}
	p.updateMappings(d.inode, *offset-int64(n), piece[:n])
	p.kernel.note(trace.Record{Kind: trace.Write, Number: int64(d.inode), Size: int64(n), Content: piece[:n]})
	return n, ok
}

func (p *Process) truncate(inode disk.Inode, size int64) errno {
	p.writeBack(inode)
	p.kernel.note(trace.Record{Kind: trace.Disk, Number: int64(inode), Size: size, Text: "truncate"})
	err := p.kernel.Disk.Truncate(inode, size, p.wall())
	if err == disk.OK {
		p.truncateMappings(inode, size)
	}
	return errno(err)
}
