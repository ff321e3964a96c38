package trace

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"slices"
	"time"
)

// Format 3 is binary, and compressed with zstd. After the header, which is a line of JSON, comes for each record:
//
//	a byte: its kind and one; footerTag ends the file, markTag begins a mark, resetTag an independent piece (see ring)
//	a byte: which of its fields follow
//	the time since the record before, and the fields in the order of the flags
//
// Numbers are varints. Record.Number is usually a counter, so it is delta-coded per kind and machine. Names, addresses
// and content sums repeat, so they are dictionary-coded (see table).

// Special tags. A record's tag is its kind plus one.
const (
	footerTag = 0
	markTag   = 255
)

// Flags of a record: what follows.
const (
	hasIndex = 1 << iota // it is not one more than that of the record before
	hasPeer
	hasSource
	hasDestination
	hasNumber
	hasSize
	hasSum
	hasText
)

// Mark is the hash of all records before a moment. Marks locate where two long runs diverge without their full traces.
type Mark struct {
	At      time.Duration
	Records uint64 // before it
	Hash    uint64
}

// table is a dictionary of values. When it is full, writer and reader clear it at the same point.
type table[K comparable] struct {
	maximum int
	places  map[K]uint64 // the writer's
	values  []K          // the reader's
}

// Sizes of tables.
const (
	maxNames     = 1 << 12
	maxAddresses = 1 << 12
	maxSums      = 1 << 8
)

func newTable[K comparable](maximum int) table[K] {
	return table[K]{maximum: maximum, places: map[K]uint64{}}
}

func (t *table[K]) clone() table[K] {
	return table[K]{maximum: t.maximum, places: maps.Clone(t.places), values: slices.Clone(t.values)}
}

// place returns a value's number, from 1; 0 for one that is new, which must be written out.
func (t *table[K]) place(value K) uint64 {
	if place, known := t.places[value]; known {
		return place
	}
	if len(t.places) == t.maximum {
		clear(t.places)
	}
	t.places[value] = uint64(len(t.places)) + 1
	return 0
}

// add appends a new value on the reader's side.
func (t *table[K]) add(value K) {
	if len(t.values) == t.maximum {
		t.values = t.values[:0]
	}
	t.values = append(t.values, value)
}

func (t *table[K]) value(place uint64) (value K, err error) {
	if place > uint64(len(t.values)) {
		return value, errors.New("reference to an undefined table entry: the file is damaged")
	}
	return t.values[place-1], nil
}

// counted is the key for delta-coding Record.Number.
type counted struct {
	kind    Kind
	machine string
}

// compact is the coding state of format 3.
type compact struct {
	at        time.Duration
	names     table[string]
	addresses table[netip.AddrPort]
	sums      table[uint64]
	numbers   map[counted]int64
}

func newCompact() *compact {
	return &compact{
		names: newTable[string](maxNames), addresses: newTable[netip.AddrPort](maxAddresses),
		sums:    newTable[uint64](maxSums),
		numbers: map[counted]int64{},
	}
}

func (c *compact) clone() *compact {
	return &compact{
		at: c.at, names: c.names.clone(), addresses: c.addresses.clone(), sums: c.sums.clone(),
		numbers: maps.Clone(c.numbers),
	}
}

// append writes a record. index is nil if it is one more than that of the last record.
func (c *compact) append(b []byte, index *uint64, r *Record) []byte {
	flags, at := byte(0), len(b)+1
	b = append(b, byte(r.Kind)+1, flags)
	b = binary.AppendVarint(b, int64(r.At-c.at))
	c.at = r.At
	if index != nil {
		flags |= hasIndex
		b = binary.AppendUvarint(b, *index)
	}
	b = c.appendName(b, r.Machine)
	if r.Peer != "" {
		flags |= hasPeer
		b = c.appendName(b, r.Peer)
	}
	if r.Source.IsValid() {
		flags |= hasSource
		b = c.appendAddress(b, r.Source)
	}
	if r.Destination.IsValid() {
		flags |= hasDestination
		b = c.appendAddress(b, r.Destination)
	}
	of := counted{r.Kind, r.Machine}
	if step := r.Number - c.numbers[of]; step != 0 {
		flags |= hasNumber
		b = binary.AppendVarint(b, step)
		c.numbers[of] = r.Number
	}
	if r.Size != 0 {
		flags |= hasSize
		b = binary.AppendVarint(b, r.Size)
	}
	if r.Sum != 0 {
		flags |= hasSum
		place := c.sums.place(r.Sum)
		b = binary.AppendUvarint(b, place)
		if place == 0 {
			b = binary.LittleEndian.AppendUint64(b, r.Sum)
		}
	}
	if r.Text != "" {
		flags |= hasText
		b = appendText(b, r.Text)
	}
	b[at] = flags
	return b
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func (c *compact) appendName(b []byte, name string) []byte {
	place := c.names.place(name)
	b = binary.AppendUvarint(b, place)
	if place == 0 {
		b = appendText(b, name)
	}
	return b
}

func (c *compact) appendAddress(b []byte, address netip.AddrPort) []byte {
	place := c.addresses.place(address)
	b = binary.AppendUvarint(b, place)
	if place == 0 {
		// It is valid, so this cannot fail.
		text, _ := address.MarshalBinary()
		b = appendText(b, string(text))
	}
	return b
}

func (m Mark) append(b []byte) []byte {
	b = append(b, markTag)
	b = binary.AppendUvarint(b, uint64(m.At))
	b = binary.AppendUvarint(b, m.Records)
	return binary.LittleEndian.AppendUint64(b, m.Hash)
}

// longestText limits a decoded text. Programs' lines are cut at a megabyte.
const longestText = 16 << 20

// compactReader decodes format 3. err holds the first error.
type compactReader struct {
	compact
	in    *bufio.Reader
	marks []Mark
	err   error
}

// next reads a record; index is nil if it is one more than that of the last one. At the end it returns the footer and
// io.EOF.
func (c *compactReader) next() (index *uint64, r Record, end footer, err error) {
	for {
		tag := c.byte()
		switch {
		case c.err != nil:
		case tag == footerTag:
			m := c.mark()
			if c.err == nil {
				return nil, r, footer{Hash: FormatHash(m.Hash), Records: m.Records}, io.EOF
			}
		case tag == resetTag:
			c.compact = *newCompact()
			continue
		case tag == markTag:
			m := c.mark()
			if c.err == nil {
				c.marks = append(c.marks, m)
			}
			continue
		case Kind(tag-1) >= kinds:
			c.err = fmt.Errorf("trace record of unknown kind %d", tag-1)
		default:
			index, r = c.record(Kind(tag - 1))
		}
		return index, r, end, c.err
	}
}

func (c *compactReader) record(kind Kind) (index *uint64, r Record) {
	flags := c.byte()
	c.at += time.Duration(c.varint())
	r.Kind, r.At = kind, c.at
	if flags&hasIndex != 0 {
		jump := c.uvarint()
		index = &jump
	}
	r.Machine = c.name()
	if flags&hasPeer != 0 {
		r.Peer = c.name()
	}
	if flags&hasSource != 0 {
		r.Source = c.address()
	}
	if flags&hasDestination != 0 {
		r.Destination = c.address()
	}
	of := counted{kind, r.Machine}
	if flags&hasNumber != 0 {
		c.numbers[of] += c.varint()
	}
	r.Number = c.numbers[of]
	if flags&hasSize != 0 {
		r.Size = c.varint()
	}
	if flags&hasSum != 0 {
		r.Sum = known(c, &c.sums, c.fixed)
	}
	if flags&hasText != 0 {
		r.Text = c.text()
	}
	return index, r
}

func (c *compactReader) mark() Mark {
	return Mark{At: time.Duration(c.uvarint()), Records: c.uvarint(), Hash: c.fixed()}
}

func (c *compactReader) name() string { return known(c, &c.names, c.text) }

func (c *compactReader) address() netip.AddrPort {
	return known(c, &c.addresses, func() (address netip.AddrPort) {
		c.fail(address.UnmarshalBinary([]byte(c.text())))
		return address
	})
}

// known reads a dictionary-coded value.
func known[K comparable](c *compactReader, in *table[K], read func() K) K {
	place := c.uvarint()
	if place == 0 {
		value := read()
		in.add(value)
		return value
	}
	value, err := in.value(place)
	c.fail(err)
	return value
}

func (c *compactReader) text() string {
	size := c.uvarint()
	if size > longestText {
		c.fail(fmt.Errorf("a text of %d bytes is too long: the file is damaged", size))
	}
	if c.err != nil {
		return ""
	}
	text := make([]byte, size)
	_, err := io.ReadFull(c.in, text)
	c.fail(err)
	return string(text)
}

// fail keeps the first error.
func (c *compactReader) fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

func (c *compactReader) byte() byte {
	b, err := c.in.ReadByte()
	c.fail(err)
	return b
}

func (c *compactReader) varint() int64 {
	n, err := binary.ReadVarint(c.in)
	c.fail(err)
	return n
}

func (c *compactReader) uvarint() uint64 {
	n, err := binary.ReadUvarint(c.in)
	c.fail(err)
	return n
}

func (c *compactReader) fixed() uint64 {
	var b [8]byte
	_, err := io.ReadFull(c.in, b[:])
	c.fail(err)
	return binary.LittleEndian.Uint64(b[:])
}
