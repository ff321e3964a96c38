package machine

import (
	"bytes"
	"os"
)

// imagePage is the granularity of images, in bytes.
const imagePage = 4 << 10

var emptyPage [imagePage]byte

// span is a range of whole pages.
type span struct{ begin, end uint64 }

// initialImage is the memory with which all processes of a program start.
type initialImage struct {
	content []byte
	file    *os.File // a memfd with the content, which memories map copy-on-write; nil if there can be none
}

func newInitialImage(content []byte) *initialImage {
	file, _ := memoryFile(content) // without it, each memory gets a copy
	return &initialImage{content, file}
}

// size returns the size in bytes, which is 0 for nil.
func (i *initialImage) size() uint64 {
	if i == nil {
		return 0
	}
	return uint64(len(i.content))
}

// page returns the page at an address, which is empty beyond the end.
func (i *initialImage) page(at uint64) []byte {
	if at >= i.size() {
		return emptyPage[:]
	}
	return i.content[at:][:imagePage]
}

// begin gives a new memory its program's initial content. i is nil if the engine has done that.
func (m *linearMemory) begin(i *initialImage) {
	if m.base == i { // it comes from a memoryPool
		return
	}
	m.base = i
	if m.reserved == nil || i.file == nil || mapFile(m.data, i.file) != nil {
		copy(m.data, i.content)
	}
}

// image is the immutable content of a memory. Memories can be filled from it concurrently.
//
// They copy it. Mapping it would be quicker, but a Go program soon writes to most of its heap, and a fault costs ten
// times as much as copying its page.
type image struct {
	size uint64
	// pages holds those that differ from the program's initial image, in order. Images share equal pages.
	pages []page
}

type page struct {
	at      uint64
	content *[imagePage]byte
}

// freeze returns an image of the memory.
func (m *linearMemory) freeze() *image {
	i, earlier := &image{size: uint64(len(m.data))}, m.frozen
	for _, s := range m.used(span{0, i.size}) {
		for at := s.begin; at < s.end; at += imagePage {
			for len(earlier) > 0 && earlier[0].at < at {
				earlier = earlier[1:]
			}
			switch content := m.data[at:][:imagePage]; {
			case len(earlier) > 0 && earlier[0].at == at && bytes.Equal(content, earlier[0].content[:]):
				i.pages = append(i.pages, earlier[0])
			case !bytes.Equal(content, m.base.page(at)):
				i.pages = append(i.pages, page{at, (*[imagePage]byte)(bytes.Clone(content))})
			}
		}
	}
	m.frozen = i.pages
	return i
}

// fill gives the image's size and content to a memory that has just begun. grow adds WebAssembly pages to the memory.
// It reports whether that has succeeded.
func (i *image) fill(m *linearMemory, grow func(pages uint32) bool) bool {
	if m.base == nil {
		clear(m.data)
	}
	stale := m.stale
	m.stale = 0 // only the gaps between the pages need to be wiped
	grown := grow(uint32((i.size - uint64(len(m.data))) / pageSize))
	m.stale = stale
	if !grown {
		return false
	}
	var done uint64
	for rest := i.pages; len(rest) > 0; {
		begin, count := rest[0].at, 1
		for count < len(rest) && rest[count].at == begin+uint64(count)*imagePage {
			count++
		}
		m.wipe(done, begin)
		done = begin + uint64(count)*imagePage
		if m.reserved != nil && done > stale {
			populate(m.data[begin:done])
		}
		for _, p := range rest[:count] {
			copy(m.data[p.at:], p.content[:])
		}
		rest = rest[count:]
	}
	m.wipe(done, i.size)
	m.frozen = i.pages
	return true
}

// used returns sorted spans of whole pages that cover all bytes within s that differ from the initial image. It spares
// reading the gigabytes that a program may have mapped. Which other pages it includes depends on the host.
func (m *linearMemory) used(s span) []span {
	if m.reserved == nil || s.begin >= s.end {
		return []span{s}
	}
	spans, err := writtenPages(m.data[s.begin:s.end])
	if err != nil {
		return []span{s}
	}
	for i := range spans {
		spans[i].begin += s.begin
		spans[i].end += s.begin
	}
	return spans
}
