package machine

import "muster/sim/disk"

// mapping is a read-only memory mapping of a file range.
type mapping struct {
	inode  disk.Inode
	offset int64  // of the piece, in the file
	at     uint64 // where it is in the memory
	size   uint64
}

// exportMappingCalls exports what guest/_library/syscall/sim_files.go imports.
func exportMappingCalls(e exporter) {
	e.add("file_lock", "ii", func(p *Process, a arguments) errno {
		d := p.get(a.fd(0))
		if d == nil || d.kind != file && d.kind != directory {
			return ebadf
		}
		return p.lock(d, a[1])
	})
	e.add("file_map", "iIiii", func(p *Process, a arguments) errno {
		d, err := p.file(a.fd(0))
		if err != ok {
			return err
		}
		m := mapping{d.inode, int64(a[1]), a[2], a[3]}
		if m.offset < 0 {
			return einval
		}
		if _, err := p.readFile(d, p.bytes(m.at, m.size), m.offset); err != ok {
			return err
		}
		if follow := a[4] != 0; follow {
			p.mappings = append(p.mappings, m)
		}
		return ok
	})
	e.add("file_unmap", "i", func(p *Process, a arguments) errno {
		for i, m := range p.mappings {
			if m.at == a[0] {
				p.mappings = append(p.mappings[:i:i], p.mappings[i+1:]...)
				return ok
			}
		}
		return einval // no shared mapping starts there
	})
}

// updateMappings copies a write into the file's mappings.
func (p *Process) updateMappings(inode disk.Inode, offset int64, written []byte) {
	for _, m := range p.mappings {
		if m.inode != inode {
			continue
		}
		piece, into := written, offset-m.offset
		if into < 0 {
			piece, into = piece[min(-into, int64(len(piece))):], 0
		}
		if uint64(into) < m.size {
			copy(p.bytes(m.at, m.size)[into:], piece)
		}
	}
}

// truncateMappings zeroes a file's mappings beyond its new size.
func (p *Process) truncateMappings(inode disk.Inode, size int64) {
	for _, m := range p.mappings {
		if from := uint64(max(size-m.offset, 0)); m.inode == inode && from < m.size {
			clear(p.bytes(m.at, m.size)[from:])
		}
	}
}
