package machine

// exportMappingCalls exports the calls by which older guests lock files, and map them for reading.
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
		m := mapping{inode: d.inode, offset: int64(a[1]), at: a[2], size: a[3], shared: true}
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
