package machine

import "fmt"

// The flags of the calls in this file.
const (
	protWrite = 0x2

	mapShared         = 0x1
	mapPrivate        = 0x2
	mapFixed          = 0x10
	mapAnonymous      = 0x20
	mapFixedNoReplace = 0x100000

	remapMayMove = 1

	msyncAsync, msyncInvalidate, msyncSync = 1, 2, 4

	adviseDontNeed = 4
)

// addressSpace is the size of a process's address space on Linux, which limits addresses, sizes and offsets.
const addressSpace = 1 << 47

func defineMemoryCalls(t linuxTable) {
	t["mmap"], t["mremap"], t["msync"] = linuxMap, linuxRemap, linuxSyncMapping
	t["munmap"] = func(p *Process, r *request) (int64, errno) {
		begin, end, err := p.pagesOf(r)
		if err != ok || r.at(1) == 0 {
			return 0, einval
		}
		p.unmap(begin, end)
		return 0, ok
	}
	// Nothing is enforced: a store into a read-only mapping succeeds, and never reaches the file.
	t["mprotect"] = func(p *Process, r *request) (int64, errno) {
		begin, end, err := p.pagesOf(r)
		if err != ok || r.int(2)&protWrite == 0 {
			return 0, err
		}
		for i, m := range p.mappings {
			if m.part(begin, end).size > 0 {
				if m.readOnly {
					return 0, eacces
				}
				p.mappings[i].writable = true
			}
		}
		return 0, ok
	}
	t["madvise"] = func(p *Process, r *request) (int64, errno) {
		begin, end, err := p.pagesOf(r)
		for _, m := range p.mapped(begin, end) {
			if r.int(2) == adviseDontNeed && !m.shared {
				p.zero(m.at, m.end())
				p.fill(m)
			}
		}
		return 0, err
	}
	t["mincore"] = func(p *Process, r *request) (int64, errno) {
		begin, end, err := p.pagesOf(r)
		resident := p.bytes(r.at(2), (end-begin)/guestPage)
		for i := range resident {
			resident[i] = 1
		}
		return 0, err
	}
	// A machine never swaps.
	for _, name := range []string{"mlock", "mlock2", "munlock", "mlockall", "munlockall"} {
		t[name] = succeed
	}
}

// pagesOf returns the range that a call's first two arguments describe. A window stands for the whole mapping
// that the program asked for, so the range ends with it.
func (p *Process) pagesOf(r *request) (begin, end uint64, err errno) {
	if r.at(0)%guestPage != 0 || r.at(0) > addressSpace || r.at(1) > addressSpace {
		return 0, 0, einval
	}
	begin, end = r.at(0), r.at(0)+wholePages(r.at(1))
	if begin >= firstAlias {
		part := p.unalias(begin, end)
		return part.begin, part.end, ok
	}
	for _, m := range p.mappings {
		if m.window && m.at <= begin && begin < m.end() {
			end = min(end, m.end())
		}
	}
	return begin, end, ok
}

// mapped returns the parts of mappings within a range.
func (p *Process) mapped(begin, end uint64) (parts []mapping) {
	for _, m := range p.mappings {
		if part := m.part(begin, end); part.size > 0 {
			parts = append(parts, part)
		}
	}
	return parts
}

func linuxMap(p *Process, r *request) (int64, errno) {
	p.adoptRegion(r)
	length, protection, flags, fd, offset := r.at(1), r.int(2), r.int(3), r.int(4), int64(r.at(5))
	m := mapping{size: wholePages(length), shared: flags&mapShared != 0, writable: protection&protWrite != 0}
	switch {
	case length == 0 || flags&(mapShared|mapPrivate) == 0 || offset%guestPage != 0:
		return 0, einval
	case m.size == 0 || m.size > addressSpace:
		return 0, enomem
	case flags&(mapFixed|mapFixedNoReplace) != 0:
		return p.unimplemented(r, "mmap with MAP_FIXED", einval)
	}
	if flags&mapAnonymous == 0 {
		switch d := p.usable(fd); {
		case d == nil:
			return 0, ebadf
		case d.kind != file:
			return 0, enodev
		case offset < 0 || offset > addressSpace:
			return 0, eoverflow
		case !d.readable || m.shared && m.writable && !d.writable:
			return 0, eacces
		default:
			m.inode, m.offset, m.readOnly = d.inode, offset, m.shared && !d.writable
		}
	}
	return p.addMapping(r, m)
}

// addMapping finds memory for a mapping, fills it, and returns its address.
func (p *Process) addMapping(r *request, m mapping) (int64, errno) {
	size := p.windowFor(m)
	m.window, m.alias = size < m.size, 0
	if m.window && m.size <= maxMemory { // a larger mapping ends beyond the memory anyway
		m.alias = p.newAlias()
	}
	m.size = size
	if r.state == 0 && !p.fits(m.size) {
		return p.unimplemented(r, fmt.Sprintf("mmap of %d MiB more (all memory must fit into 4 GiB)", m.size>>20),
			enomem)
	}
	var err errno
	if m.at, err = p.allocate(r, m.size); m.at == 0 {
		return 0, err
	}
	if m.inode != 0 {
		p.writeBack(m.inode)
		p.kernel.Disk.Hold(m.inode)
		p.fill(m)
	}
	p.mappings = append(p.mappings, m)
	return int64(m.alias + m.at), ok
}

// unmap removes a range from the mappings that overlap it.
func (p *Process) unmap(begin, end uint64) {
	removed := p.mapped(begin, end)
	p.writeMappings(removed)
	var left []mapping
	for _, m := range p.mappings {
		if m.part(begin, end).size == 0 {
			left = append(left, m)
			continue
		}
		for _, rest := range []mapping{m.part(0, begin), m.part(end, m.end())} {
			if rest.size > 0 {
				left = append(left, rest)
				p.kernel.Disk.Hold(m.inode)
			}
		}
		p.kernel.Disk.Close(m.inode)
	}
	p.mappings = left
	for _, m := range removed {
		p.zero(m.at, m.end())
	}
	p.releaseRegions(begin, end)
}

// linuxRemap moves a mapping whenever it may, so that a large region is freed when its mapping shrinks.
func linuxRemap(p *Process, r *request) (int64, errno) {
	p.adoptRegion(r)
	begin, end, err := p.pagesOf(r)
	size, flags := wholePages(r.at(2)), r.int(3)
	if err != ok || size == 0 || size > addressSpace {
		return 0, einval
	}
	if flags&^remapMayMove != 0 {
		return p.unimplemented(r, "mremap to a fixed address", einval)
	}
	parts := p.mapped(begin, end)
	if len(parts) == 0 || parts[0].at != begin {
		return 0, efault
	}
	old := parts[0]
	switch mayMove := flags&remapMayMove != 0; {
	case size <= old.size && (!mayMove || regionSize(size) == regionSize(old.size) || !p.fits(size)):
		p.unmap(begin+size, old.end())
		return int64(r.at(0)), ok
	case !mayMove:
		return 0, enomem
	}
	moved := old
	moved.size = size
	at, err := p.addMapping(r, moved)
	if at == 0 {
		return 0, err
	}
	if !old.shared || old.inode == 0 { // a shared mapping of a file has been filled from the file
		kept := min(old.size, p.mappings[len(p.mappings)-1].size)
		copy(p.bytes(uint64(at), kept), p.bytes(old.at, kept))
	}
	p.unmap(old.at, old.end())
	return at, ok
}

// linuxSyncMapping orders a sync of the files that a range of the memory shares.
func linuxSyncMapping(p *Process, r *request) (int64, errno) {
	begin, end, err := p.pagesOf(r)
	flags := r.int(2)
	if how := flags &^ msyncInvalidate; err != ok || how != 0 && how != msyncAsync && how != msyncSync {
		return 0, einval
	}
	parts := p.mapped(begin, end)
	if len(parts) == 0 && begin < end {
		return 0, enomem
	}
	if err = p.writeMappings(parts); flags&msyncSync == 0 {
		return 0, ok // MS_ASYNC makes nothing durable on Linux
	}
	r.sync.err = err
	for _, m := range parts {
		if m.shared && m.inode != 0 {
			r.sync.add(noDescriptor, m.inode, m.offset, int64(m.size))
		}
	}
	return 0, ok
}
