package jit

import (
	"embed"
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"

	"muster/sim/internal/wasm"
)

//go:embed *.go *.s
var sources embed.FS

// Revision returns a hash of the sources that decide the machine code. Saved code fits only the same revision.
var Revision = sync.OnceValue(func() string { return wasm.Revision(sources) })

// Saved code needs no relocation, because it refers only to itself and to the context. It is a sequence of 32-bit
// numbers: the sizes of the hot and the cold area, the number of placements, and each with its function's index before
// it, translated functions first and in order. The areas follow, and then a 64-bit checksum.

// numbers returns the fields of a placement.
func (p *placement) numbers() [placementNumbers]*uint32 {
	return [...]*uint32{
		&p.entries[fresh], &p.entries[resuming], &p.requests[fresh], &p.requests[resuming],
		&p.spans[0].begin, &p.spans[0].end, &p.spans[1].begin, &p.spans[1].end, &p.frame,
	}
}

const placementNumbers = 9

// worthSaving is the share of new functions from which writing all the code costs less than translating them again.
const worthSaving = 1.0 / 50

// Save returns the code for Restore, or nil if little has been translated since the last call of either.
func (m *Module) Save() []byte {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	hot, cold := &m.code.hot, &m.code.cold
	if float64(len(m.order)-m.saved) <= worthSaving*float64(m.saved) || hot.full() || cold.full() {
		return nil
	}
	m.saved = len(m.order)
	placed := slices.Clone(m.order)
	for i := range m.functions {
		if f := &m.functions[i]; !f.translated() && f.placement != (placement{}) {
			placed = append(placed, int32(i))
		}
	}
	out := make([]byte, 0, 4*(3+len(placed)*(1+placementNumbers))+hot.used+cold.used+8)
	for _, n := range []int{hot.used, cold.used, len(placed)} {
		out = binary.LittleEndian.AppendUint32(out, uint32(n))
	}
	for _, index := range placed {
		out = binary.LittleEndian.AppendUint32(out, uint32(index))
		for _, n := range m.functions[index].numbers() {
			out = binary.LittleEndian.AppendUint32(out, *n)
		}
	}
	out = append(append(out, hot.all[:hot.used]...), cold.all[:cold.used]...)
	return binary.LittleEndian.AppendUint64(out, xxhash.Sum64(out))
}

var errDamaged = errors.New("the saved machine code is damaged")

// Restore takes over what Save has returned for the same module and Revision. It must come before Instantiate. It
// detects damage, but not a forgery: the data is executed. Damaged data changes nothing.
func (m *Module) Restore(saved []byte) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	end := len(saved) - 8
	if end < 3*4 || binary.LittleEndian.Uint64(saved[end:]) != xxhash.Sum64(saved[:end]) {
		return errDamaged
	}
	rest := saved[:end]
	next := func() uint32 {
		n := binary.LittleEndian.Uint32(rest)
		rest = rest[4:]
		return n
	}
	sizes, count := [2]int{int(next()), int(next())}, int(next())
	areas := [...]*area{&m.code.hot, &m.code.cold}
	if count > len(m.functions) || len(rest) != 4*count*(1+placementNumbers)+sizes[0]+sizes[1] ||
		sizes[0] < areas[0].used {
		return errDamaged
	}
	code := rest[len(rest)-sizes[0]-sizes[1]:]
	for i, a := range areas {
		if _, err := a.take(sizes[i] - a.used); err != nil {
			return err
		}
		code = code[copy(a.all[:sizes[i]], code):]
	}
	for range count {
		index := int(next())
		f := &m.functions[index]
		for _, n := range f.numbers() {
			*n = next()
		}
		if f.translated() {
			m.place(index)
		}
	}
	m.saved = len(m.order)
	return nil
}
