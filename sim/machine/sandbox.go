package machine

import (
	"errors"

	"muster/sim/internal/wasm"
)

// errNoPage refuses a program that could escape its sandbox. wazero puts an empty memory at address 0, where
// unchecked code would access the host's memory.
var errNoPage = errors.New("the module's initial memory must be at least 1 page")

// checkMemory refuses a module whose memory cannot be isolated without bounds checks, in either mode. wazero itself
// refuses imported, shared, 64-bit and multiple memories. It always checks table accesses, memory.copy and memory.fill.
func checkMemory(m *wasm.Module) error {
	if pages, err := m.MemoryPages(); err == nil && pages == 0 {
		return errNoPage
	}
	return nil
}
