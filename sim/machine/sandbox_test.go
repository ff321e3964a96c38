package machine

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSandbox: programs that code without bounds checks could not be kept in are refused, however this program is
// built.
func TestSandbox(t *testing.T) {
	const header = "\x00asm\x01\x00\x00\x00"
	engine, err := NewEngine(t.TempDir())
	require.NoError(t, err)
	for name, test := range map[string]struct{ sections, refused string }{
		"no initial page":                 {"\x05\x03\x01\x00\x00", "must be at least 1 page"},
		"no initial page, with a maximum": {"\x05\x04\x01\x01\x00\x10", "must be at least 1 page"},
		"no initial page, after a group of types": {
			"\x01\x06\x01\x4e\x01\x60\x00\x00\x05\x03\x01\x00\x00", "not a function type"},
		"no initial page, in a second section": {"\x05\x01\x00\x05\x03\x01\x00\x00", "occurs twice"},
		"shared":                               {"\x05\x04\x01\x03\x01\x10", "shared"},
		"64 bits":                              {"\x05\x03\x01\x04\x01", "invalid byte for limits"},
		"two":                                  {"\x05\x05\x02\x00\x01\x00\x01", "at most one memory"},
		"one page":                             {"\x05\x03\x01\x00\x01", ""},
		"none":                                 {"", ""},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := engine.Load(t.Context(), []byte(header+test.sections))
			if test.refused == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, test.refused)
			}
		})
	}

	imported, err := engine.Load(t.Context(), []byte(header+"\x02\x0b\x01\x03sim\x01m\x02\x00\x01"))
	if err == nil {
		memory := newLinearMemory(pageSize)
		defer memory.Free()
		_, err = imported.instantiate(t.Context(), memory)
	}
	require.Error(t, err, "nobody has a memory to give away")
}
