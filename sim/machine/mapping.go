package machine

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"muster/sim/disk"
	"muster/sim/trace"
)

// A mapping of a file is a copy in the program's memory. Writes to the file are copied into its shared mappings at
// once. Stores cannot be observed, so they are found by comparison, whenever the file's content is needed.
//
// So a store reaches other mappings and inotify only when the file is next read, synced or mapped. A private mapping
// does not see later writes.

// guestPage is the size of a page, as the program knows it.
const guestPage = 4 << 10

// mapping is a range of the program's memory that it got from mmap.
type mapping struct {
	at, size uint64
	inode    disk.Inode // 0: it is anonymous
	offset   int64      // in the file
	shared   bool
	writable bool // it is or was
	readOnly bool // it is shared, and its file was not open for writing
	// window is set if the program asked for more than fits into its memory, and size is what it got.
	window bool
	alias  uint64 // what the program adds to at; see firstAlias
}

func (m mapping) end() uint64 { return m.at + m.size }

// changesFile reports whether stores into the mapping reach a file.
func (m mapping) changesFile() bool { return m.shared && m.writable && m.inode != 0 }

// part returns the part of a mapping within a range of addresses. Its size is 0 if there is none.
func (m mapping) part(begin, end uint64) mapping {
	begin, end = max(begin, m.at), min(end, m.end())
	if begin >= end {
		return mapping{}
	}
	m.offset, m.at, m.size = m.offset+int64(begin-m.at), begin, end-begin
	return m
}

// outgrownError ends a program whose file has become larger than the window onto it. Its message is part of the trace.
type outgrownError struct{ size uint64 }

func (e outgrownError) Error() string {
	return fmt.Sprintf("a file has grown beyond the %d MiB of its mapping that fit into a simulated machine's memory",
		e.size>>20)
}

// checkWindows ends the program if a file that reaches to end does not fit into a window onto it. Accesses beyond the
// window would reach other memory.
func (p *Process) checkWindows(inode disk.Inode, end int64) {
	for _, m := range p.mappings {
		if m.inode == inode && m.window && end-m.offset > int64(m.size) {
			panic(outgrownError{m.size})
		}
	}
}

// updateMappings copies a write into the file's shared mappings.
func (p *Process) updateMappings(inode disk.Inode, offset int64, written []byte) {
	p.checkWindows(inode, offset+int64(len(written)))
	for _, m := range p.mappings {
		if m.inode != inode || !m.shared {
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

// truncateMappings zeroes a file's shared mappings beyond its new size.
func (p *Process) truncateMappings(inode disk.Inode, size int64) {
	p.checkWindows(inode, size)
	for _, m := range p.mappings {
		if m.inode != inode || !m.shared {
			continue
		}
		from := uint64(max(size-m.offset, 0))
		p.zero(m.at+min(from, m.size), m.end())
	}
}

var zeroPage [guestPage]byte

// zero clears a range of the program's memory, without touching the pages that were never used.
func (p *Process) zero(begin, end uint64) {
	for _, s := range p.memory.used(span{begin &^ (guestPage - 1), wholePages(end)}) {
		for at := s.begin; at < s.end; at += guestPage {
			page := p.memory.data[max(at, begin):min(at+guestPage, end)]
			if !bytes.Equal(page, zeroPage[:len(page)]) {
				clear(page)
			}
		}
	}
}

func wholePages(size uint64) uint64 { return (size + guestPage - 1) &^ (guestPage - 1) }

// fill copies a file into a mapping whose memory is zero.
func (p *Process) fill(m mapping) {
	for offset, block := range p.kernel.Disk.Blocks(m.inode, m.offset, int64(m.size)) {
		copy(p.bytes(m.at, m.size)[offset-m.offset:], block)
	}
}

// writeBack copies what the program has stored in its shared mappings of a file to the file. Call it before the file's
// content is read, truncated or synced. A page that cannot be written is tried again the next time.
func (p *Process) writeBack(inode disk.Inode) (err errno) {
	for _, m := range p.mappings {
		if m.inode == inode {
			err = cmp.Or(err, p.writeMapping(m))
		}
	}
	return err
}

// WriteBack copies what the program has stored in all its shared mappings to their files.
func (p *Process) WriteBack() { p.writeMappings(p.mappings) }

// ChangeFiles calls change, which alters the content of files but not their sizes, and shows the result in the shared
// mappings. Otherwise a writable one would undo it.
func (p *Process) ChangeFiles(change func()) {
	p.WriteBack()
	change()
	for _, m := range p.mappings {
		if m.shared && m.inode != 0 {
			p.fill(m)
		}
	}
}

// writeMappings calls writeMapping for each mapping, and returns the first error.
func (p *Process) writeMappings(all []mapping) (err errno) {
	for _, m := range all {
		err = cmp.Or(err, p.writeMapping(m))
	}
	return err
}

// writeMapping writes the changed pages of a shared mapping to its file. It stops if the disk is full.
func (p *Process) writeMapping(m mapping) errno {
	if !m.changesFile() {
		return ok
	}
	stat, _ := p.kernel.Disk.Stat(m.inode) // the mapping keeps it open
	if stat.Size <= m.offset {
		return ok
	}
	memory := p.bytes(m.at, min(m.size, uint64(stat.Size-m.offset)))
	for _, at := range p.changedPages(m, memory) {
		page, offset := memory[at:min(at+guestPage, len(memory))], m.offset+int64(at)
		if err := p.kernel.Disk.Store(m.inode, page, offset, p.wall()); err != disk.OK {
			return errno(err)
		}
		p.updateMappings(m.inode, offset, page)
		p.kernel.note(trace.Record{Kind: trace.Write, Number: int64(m.inode), Size: int64(len(page)), Content: page})
	}
	return ok
}

// changedPages returns the offsets of the pages in a mapping's memory that differ from its file, in order.
func (p *Process) changedPages(m mapping, memory []byte) (changed []int) {
	differs := func(at int, block []byte) bool {
		page := memory[at:min(at+guestPage, len(memory))]
		return !bytes.Equal(page, block[:len(page)])
	}
	var stored []int
	for offset, block := range p.kernel.Disk.Blocks(m.inode, m.offset, int64(len(memory))) {
		at := int(offset - m.offset)
		stored = append(stored, at)
		if differs(at, block) {
			changed = append(changed, at)
		}
	}
	for _, s := range p.memory.used(span{m.at, m.at + wholePages(uint64(len(memory)))}) {
		for at := int(s.begin - m.at); at < int(s.end-m.at); at += guestPage {
			if _, found := slices.BinarySearch(stored, at); !found && differs(at, zeroPage[:]) {
				changed = append(changed, at)
			}
		}
	}
	slices.Sort(changed)
	return changed
}
