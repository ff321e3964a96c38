package trace

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"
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
	for i := range len(s) {
		switch c := s[i]; {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ' || c >= utf8.RuneSelf:
			l.plain = false
			return
		default:
			b = append(b, c)
		}
	}
	l.bytes = append(b, '"')
}
