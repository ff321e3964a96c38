package machine

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
)

// image is the immutable content of a memory. Memories can be filled from it concurrently.
type image struct {
	size  uint64
	users atomic.Int32 // reference count
	// file is a memfd that memories map copy-on-write. If it is nil, content holds a copy instead.
	file    *os.File
	content []byte
	// If base is not nil, file holds only the changed pages.
	base    *image
	changed []span
}

// span is a range of whole pages.
type span struct{ begin, end uint64 }

// maxImagePieces limits an image's spans. Each is a mapping in every memory filled from it, and hosts allow only tens
// of thousands per process (vm.max_map_count on Linux).
const maxImagePieces = 64

// smallestGap is the gap up to which spans are always merged. A mapping costs about as much as a few pages.
const smallestGap = 32 << 10

// union merges two lists into at most maxImagePieces sorted spans, bridging small gaps.
func union(one, other []span) []span {
	pieces := slices.Concat(one, other)
	slices.SortFunc(pieces, func(a, b span) int { return cmp.Compare(a.begin, b.begin) })
	for gap := uint64(smallestGap); ; gap *= 2 {
		pieces = join(pieces, gap)
		if len(pieces) <= maxImagePieces {
			return pieces
		}
	}
}

// join merges sorted spans that are at most gap apart.
func join(pieces []span, gap uint64) []span {
	joined := pieces[:0]
	for _, s := range pieces {
		if last := len(joined) - 1; last >= 0 && s.begin <= joined[last].end+gap {
			joined[last].end = max(joined[last].end, s.end)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// newImage returns an image of content, with one reference.
func newImage(content []byte) *image { return sparseImage(content, []span{{0, uint64(len(content))}}) }

// sparseImage is like newImage for content that is zero outside the used spans.
func sparseImage(content []byte, used []span) *image {
	file, err := memoryFile(content, used)
	if err != nil {
		return copiedImage(content)
	}
	i := &image{size: uint64(len(content)), file: file}
	i.users.Store(1)
	return i
}

// copiedImage is the fallback for when no memfd is available.
func copiedImage(content []byte) *image {
	i := &image{size: uint64(len(content)), content: slices.Clone(content)}
	i.users.Store(1)
	return i
}

// changedImage returns a memory's difference from base: its written pages and the known spans.
func changedImage(content []byte, base *image, known []span) (*image, error) {
	written, err := writtenPages(content)
	if err != nil {
		return nil, err
	}
	changed := union(written, known)
	size := uint64(0)
	for _, s := range changed {
		size += s.end - s.begin
	}
	if size > uint64(len(content))/2 {
		return nil, fmt.Errorf("%d of %d bytes have changed: too many to store as a difference", size, len(content))
	}
	file, err := memoryFile(content, changed)
	if err != nil {
		return nil, err
	}
	i := &image{size: uint64(len(content)), file: file, base: base.share(), changed: changed}
	i.users.Store(1)
	return i, nil
}

// freeze returns an image of the memory. After a full image the memory is remapped from it, so that the next image can
// be a difference.
func (m *linearMemory) freeze() *image {
	m.eager = false
	if m.base != nil {
		if i, err := changedImage(m.data, m.base, m.apart); err == nil {
			return i
		}
	}
	i := sparseImage(m.data, m.used(span{0, uint64(len(m.data))}))
	m.shareWith(i)
	return i
}

// shareWith maps an image over a memory that is new or has the same content. It reports whether it succeeded.
func (m *linearMemory) shareWith(i *image) bool {
	if m.reserved == nil || i.file == nil || mapFile(m.data, i.file, span{0, i.size}) != nil {
		return false
	}
	if m.base != nil {
		m.base.free()
	}
	m.base, m.apart = i.share(), nil
	return true
}

// fill initializes an unused memory of the same size from the image.
func (i *image) fill(m *linearMemory) error {
	if m.base == i { // it comes from a memoryPool
		return nil
	}
	whole := i
	if i.base != nil {
		whole = i.base
	}
	shared := m.shareWith(whole)
	if !shared {
		if err := whole.copyTo(m, span{0, whole.size}); err != nil {
			return err
		}
	}
	for _, s := range i.changed {
		if shared && mapFile(m.data, i.file, s) == nil {
			continue
		}
		if err := i.copyTo(m, s); err != nil {
			return err
		}
	}
	m.apart = i.changed
	return nil
}

func (i *image) copyTo(m *linearMemory, s span) error {
	if i.file == nil {
		copy(m.data[s.begin:s.end], i.content[s.begin:s.end])
		return nil
	}
	if _, err := i.file.ReadAt(m.data[s.begin:s.end], int64(s.begin)); err != nil {
		return fmt.Errorf("copying %d bytes of memory: %w", s.end-s.begin, err)
	}
	return nil
}

// share adds a reference.
func (i *image) share() *image {
	i.users.Add(1)
	return i
}

// free drops a reference. Memories filled from the image are unaffected.
func (i *image) free() {
	if i.users.Add(-1) > 0 {
		return
	}
	i.content = nil
	if i.file != nil {
		// Closing a memfd cannot lose data.
		_ = i.file.Close()
	}
	if i.base != nil {
		i.base.free()
	}
}

// used returns sorted spans of whole pages that cover all bytes within s that are not zero. It spares reading the
// gigabytes that a program may have mapped. Which other pages it includes depends on the host.
func (m *linearMemory) used(s span) []span {
	if m.reserved == nil || s.begin >= s.end {
		return []span{s}
	}
	spans, err := writtenPages(m.data[s.begin:s.end])
	for i := range spans {
		spans[i].begin, spans[i].end = spans[i].begin+s.begin, spans[i].end+s.begin
	}
	if err == nil && m.base != nil {
		var filled []span
		filled, err = filledPages(m.base.file, s)
		spans = append(spans, filled...)
	}
	if err != nil {
		return []span{s}
	}
	for _, other := range m.apart {
		if other.begin < s.end && s.begin < other.end {
			spans = append(spans, span{max(other.begin, s.begin), min(other.end, s.end)})
		}
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.begin, b.begin) })
	return join(spans, 0)
}
