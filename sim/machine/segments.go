package machine

import (
	"slices"

	"muster/sim/internal/wasm"
)

// initialMemory returns a module's memory with its data segments, so that they need not be copied for every instance.
// It returns nil for a module that Go's linker would not write.
func initialMemory(m *wasm.Module) []byte {
	pages, err := m.MemoryPages()
	if err != nil || pages > DefaultMemoryLimit/pageSize || m.Section(wasm.CountSection) != nil {
		return nil
	}
	memory := make([]byte, pages*pageSize)
	if m.CopyData(memory) != nil {
		return nil
	}
	return memory
}

// withoutData returns the module without the data segments that are in its initial image.
func (c *Code) withoutData() []byte {
	if c.initial == nil {
		return c.wasm
	}
	isData := func(s wasm.Section) bool { return s.ID == wasm.DataSection }
	return (&wasm.Module{Sections: slices.DeleteFunc(slices.Clone(c.parsed.Sections), isData)}).Encode()
}
