package manual

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBracketed(t *testing.T) {
	for value, want := range map[string]bool{
		`["a", "b"]`: true, `{ a = [1] }`: true, `["]", "\"]"]`: true, `[]`: true,
		`[] data_dir = "/x" z = []`: false, `[1`: false, `["]`: false, `a[1]`: false, ``: false,
	} {
		assert.Equal(t, want, Bracketed(value), value)
	}
}
