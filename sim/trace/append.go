package trace

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"
	"unicode/utf8"
)

// appendLine appends a record as a line of JSON, with the bytes that encoding/json makes of lineOf. It reports false if
// a text is not printable ASCII, and leaves that rare record to encoding/json.
func appendLine(b []byte, index *uint64, r *Record) (_ []byte, plain bool) {
	l := lineBuilder{strconv.AppendInt(append(b, `{"t":`...), int64(r.At), 10), true}
	if index != nil {
		l.bytes = strconv.AppendUint(append(l.bytes, `,"index":`...), *index, 10)
	}
	l.text(`,"kind":"`, r.Kind.String())
	l.text(`,"machine":"`, r.Machine)
	l.text(`,"peer":"`, r.Peer)
	l.address(`,"source":"`, r.Source)
	l.address(`,"destination":"`, r.Destination)
	l.number(`,"number":`, r.Number)
	l.number(`,"size":`, r.Size)
	if r.Sum != 0 {
		sum := binary.BigEndian.AppendUint64(make([]byte, 0, 8), r.Sum)
		l.bytes = append(hex.AppendEncode(append(l.bytes, `,"sum":"`...), sum), '"')
	}
	l.text(`,"text":"`, r.Text)
	return append(l.bytes, "}\n"...), l.plain
}

// lineBuilder appends the fields of a line. Its methods take the text that opens a field, and omit zero values.
type lineBuilder struct {
	bytes []byte
	plain bool
}

func (l *lineBuilder) number(opening string, n int64) {
	if n != 0 {
		l.bytes = strconv.AppendInt(append(l.bytes, opening...), n, 10)
	}
}

func (l *lineBuilder) address(opening string, a netip.AddrPort) {
	if a.IsValid() {
		l.bytes = append(a.AppendTo(append(l.bytes, opening...)), '"')
		l.plain = l.plain && a.Addr().Zone() == "" // a zone may be any text
	}
}

func (l *lineBuilder) text(opening, s string) {
	if s == "" {
		return
	}
	b := append(l.bytes, opening...)
	end := len(b)
	b = slices.Grow(b, 2*len(s))[:end+2*len(s)]
	var all byte
	for i := range len(s) { // it has no branches, because most texts are JSON and full of quotes
		class := byteClasses[s[i]]
		all |= class
		b[end] = '\\'
		end += int(class & escaped)
		b[end] = s[i]
		end++
	}
	l.plain = l.plain && all&unprintable == 0
	l.bytes = append(b[:end], '"')
}

// The classes of bytes that cannot be copied into a JSON string as they are.
const (
	escaped = 1 << iota
	unprintable
)

var byteClasses = func() (classes [256]byte) {
	for c := range classes {
		switch {
		case c == '"' || c == '\\':
			classes[c] = escaped
		case c < ' ' || c >= utf8.RuneSelf:
			classes[c] = unprintable
		}
	}
	return classes
}()
