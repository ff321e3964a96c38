package trace

import (
	"bytes"
	"io"
	"slices"
	"time"
)

// resetTag begins a piece of a compact file that refers to nothing before it.
const resetTag = 254

// pieces is the number of pieces in a ring's time span. It drops only whole pieces.
const pieces = 8

// ring buffers the end of a trace as independently decodable pieces. Of a dropped piece it keeps the starting mark.
type ring struct {
	keep    time.Duration
	to      io.Writer
	seed    uint64
	dropped []Mark
	older   []piece
	now     *bytes.Buffer // the present piece
	begin   Mark
}

type piece struct {
	begin   Mark
	content []byte
}

// NewRingWriter begins a compact trace file for the end of a long run. It buffers the latest records, which cover at
// least the duration keep, and Finish writes them. Marks of the dropped part are written too; see Reader.Marks.
func NewRingWriter(w io.Writer, level Level, seed uint64, keep time.Duration) *Writer {
	writer := &Writer{level: level, ring: &ring{keep: keep, to: w, seed: seed}}
	writer.beginPiece(Mark{})
	return writer
}

// beginPiece begins a new piece for the records to come.
func (w *Writer) beginPiece(m Mark) {
	w.ring.begin, w.ring.now = m, new(bytes.Buffer)
	w.compact = newCompact()
	w.next = noIndex
	w.compressTo(w.ring.now)
	w.write([]byte{resetTag})
}

func (w *Writer) endPiece() {
	w.flush()
	w.ring.older = append(w.ring.older, piece{w.ring.begin, w.ring.now.Bytes()})
}

// rotate starts a new piece when one is due, and drops the expired ones.
func (w *Writer) rotate(m Mark) {
	if m.At < w.ring.begin.At+w.ring.keep/pieces {
		return
	}
	w.endPiece()
	for len(w.ring.older) > 1 && w.ring.older[1].begin.At <= m.At-w.ring.keep {
		w.ring.dropped = append(w.ring.dropped, w.ring.older[0].begin)
		w.ring.older = slices.Delete(w.ring.older, 0, 1)
	}
	w.beginPiece(m)
}

// unroll writes the ring to its file and makes that the writer's output.
func (w *Writer) unroll() {
	w.endPiece()
	kept := w.ring
	w.ring = nil
	w.compressTo(kept.to)
	w.encodeTo(w.out)
	w.encode(header{Format: Format, Level: w.level.String(), Seed: kept.seed})
	for _, m := range kept.dropped {
		w.write(m.append(nil))
	}
	w.flush()
	for _, p := range kept.older {
		if w.err == nil {
			_, w.err = kept.to.Write(p.content)
		}
	}
	w.compressor.Reset(kept.to)
}

// clone returns a copy of the ring for another file.
func (r *ring) clone(to io.Writer) *ring {
	c := *r
	c.to, c.dropped, c.older = to, slices.Clone(r.dropped), slices.Clone(r.older)
	c.now = bytes.NewBuffer(slices.Clone(r.now.Bytes()))
	return &c
}
