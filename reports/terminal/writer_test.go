package terminal

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A buffer may divide a character between two writes.
func TestWriterJoinsCharacters(t *testing.T) {
	const text = "✓😀\u202e\u009b\x1b\xe2\x80a\xf0\x9f"
	for size := 1; size <= len(text); size++ {
		var out strings.Builder
		w := NewWriter(&out)
		for part := range slices.Chunk([]byte(text), size) {
			n, err := w.Write(part)
			require.NoError(t, err)
			require.Len(t, part, n)
		}
		w.Flush()
		require.Equal(t, `✓😀\u202e\u009b\x1b\xe2\x80a\xf0\x9f`, out.String(), "in parts of %d", size)
	}
}
