package trace

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
)

// Record is one event. Its Kind defines the meaning of the fields, and unused ones are zero.
type Record struct {
	At          time.Duration // true time since the world began
	Kind        Kind
	Machine     string
	Peer        string // the other machine
	Source      netip.AddrPort
	Destination netip.AddrPort
	Number      int64
	Size        int64 // in bytes
	Sum         uint64
	Text        string
	// Content is what was sent or written. It goes into the hash and, as Sum, into files.
	Content []byte
}

// Recorder hashes records and passes them to a sink. Apart from the sink and Hide it is plain data.
type Recorder struct {
	// Hide, if not nil, removes secrets from the texts that come from programs. A hash could confirm a guess of a
	// secret, so the hashes then cover only these texts and the sizes of contents, and records have no Sum.
	Hide func(string) string

	hash   xxhash.Digest
	count  uint64
	marked time.Duration // when the last mark was
	buffer []byte
	sink   Sink

	fingerprint fingerprinter
}

// markEvery is the interval between two marks of a trace.
const markEvery = 10 * time.Second

// Sink receives the records of a level.
type Sink interface {
	// Level returns the highest level to receive.
	Level() Level
	// Record takes a record and its index among all records.
	Record(index uint64, r Record)
	// Mark takes the hash of all records before a moment. Marks come at the first record after each markEvery.
	Mark(m Mark)
}

// NewRecorder returns a recorder for sink, which may be nil.
func NewRecorder(sink Sink) Recorder {
	r := Recorder{sink: sink}
	r.hash.Reset()
	return r
}

// Clone returns a recorder that has seen the same records and passes its own on to sink.
func (r *Recorder) Clone(sink Sink) Recorder {
	c := *r
	c.buffer, c.sink = nil, sink
	c.fingerprint.Sums = slices.Clip(c.fingerprint.Sums) // they are only appended to
	return c
}

// Hash returns the hash of all records so far.
func (r *Recorder) Hash() uint64 { return r.hash.Sum64() }

// Count returns the number of records so far.
func (r *Recorder) Count() uint64 { return r.count }

// Add takes a record. A DiskLoss only describes the Crash before it, and has the same index. It is neither hashed,
// counted nor compared, so a run is identical to that of a build which did not write it.
func (r *Recorder) Add(record Record) {
	content := record.Content
	if r.Hide != nil {
		record.Content = nil
		record.Sum = 0
		if slices.Contains([]Kind{Boot, Exit, Console, Assert, Disk, DiskLoss}, record.Kind) {
			record.Text = r.Hide(record.Text)
		}
	}
	if record.Kind == DiskLoss {
		if r.sink != nil && record.Kind.Level() <= r.sink.Level() {
			r.sink.Record(max(r.count, 1)-1, record)
		}
		return
	}
	if record.At >= r.marked+markEvery {
		r.marked = record.At / markEvery * markEvery
		if r.sink != nil {
			r.sink.Mark(Mark{At: r.marked, Records: r.count, Hash: r.hash.Sum64()})
		}
	}
	r.buffer = record.append(r.buffer[:0])
	r.hash.Write(r.buffer)
	r.hash.Write(record.Content)
	r.fingerprint.add(&record)
	if r.sink != nil && record.Kind.Level() <= r.sink.Level() {
		if len(record.Content) > 0 {
			record.Sum = xxhash.Sum64(record.Content)
		}
		record.Content = content // a Capture needs it
		r.sink.Record(r.count, record)
	}
	r.count++
}

// append writes the record's canonical form, which is what is hashed: fields of fixed width, and strings after their
// lengths.
func (r *Record) append(b []byte) []byte {
	b = append(b, byte(r.Kind))
	b = binary.LittleEndian.AppendUint64(b, uint64(r.At))
	b = binary.LittleEndian.AppendUint64(b, uint64(r.Number))
	b = binary.LittleEndian.AppendUint64(b, uint64(r.Size))
	b = binary.LittleEndian.AppendUint64(b, r.Sum)
	b = appendAddress(b, r.Source)
	b = appendAddress(b, r.Destination)
	b = appendString(b, r.Machine)
	b = appendString(b, r.Peer)
	b = appendString(b, r.Text)
	return binary.LittleEndian.AppendUint32(b, uint32(len(r.Content)))
}

func appendAddress(b []byte, a netip.AddrPort) []byte {
	if !a.IsValid() {
		return append(b, 0)
	}
	b = append(b, 1)
	address := a.Addr().As16()
	b = append(b, address[:]...)
	return binary.LittleEndian.AppendUint16(b, a.Port())
}

func appendString(b []byte, s string) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(s)))
	return append(b, s...)
}
