package functab

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"
)

// A real table is read in the test of package cpuprofile.
func FuzzDamagedTable(f *testing.F) {
	start := binary.LittleEndian.AppendUint64(append([]byte(header+"\x09"), make([]byte, namesAt-9)...), 72)
	f.Add([]byte{}, 0, uint16(0), uint64(0))
	f.Add([]byte("\x00\x00\x01\x10\x00\x00\x00\x00\xff\xff\xff\xff\x02\x01\x80\x80"), 1, uint16(7), uint64(40))
	f.Fuzz(func(t *testing.T, rest []byte, function int, pcB uint16, sp uint64) {
		memory := append([]byte(header+"other data"), append(start[:len(start):len(start)], rest...)...)
		table, found := Find(memory)
		require.True(t, found)
		require.Len(t, table.data, len(start)+len(rest))
		table.Function(function)
		require.LessOrEqual(t, len(table.Callers(memory, function, pcB, sp, 5)), 5)
	})
}
