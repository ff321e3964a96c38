package trace

import (
	"bytes"
	"encoding/json"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// FuzzLinesAreAsEncoded compares the records of a file with what encoding/json makes of them.
func FuzzLinesAreAsEncoded(f *testing.F) {
	for kind := range kinds + 1 {
		f.Add(uint8(kind), int64(kind), uint64(kind), "n1", "10.0.0.1:80")
	}
	for _, text := range []string{"", `{"a":"\"<&>\\"}`, "\x7f", "a\tb", "5µs", "\u2028", "\xff"} {
		f.Add(uint8(1), int64(-7), uint64(1<<63+10), text, "[::1]:8848")
	}
	f.Add(uint8(1), int64(0), uint64(0), "n1", `[fe80::1%"]:1`)
	f.Add(uint8(1), int64(0), uint64(0), "n1", "[::ffff:10.0.0.1]:1")
	f.Add(uint8(1), int64(0), uint64(0), "n1", "")
	f.Fuzz(func(t *testing.T, kind uint8, number int64, sum uint64, text, address string) {
		at, _ := netip.ParseAddrPort(address) // otherwise the record has none
		r := Record{
			At: time.Duration(number), Kind: Kind(kind), Machine: text, Peer: text + "2", Source: at, Destination: at,
			Number: number, Size: -number, Sum: sum, Text: text,
		}
		var got, want bytes.Buffer
		w := NewWriter(&got, Full, 1)
		w.Record(5, r)
		w.Record(6, r)
		w.flush()
		require.NoError(t, w.err)
		encoder := json.NewEncoder(&want)
		encoder.SetEscapeHTML(false)
		require.NoError(t, encoder.Encode(lineOf(new(uint64(5)), &r)))
		require.NoError(t, encoder.Encode(lineOf(nil, &r)))
		_, records, _ := bytes.Cut(got.Bytes(), []byte("\n"))
		require.Equal(t, want.String(), string(records))
	})
}
