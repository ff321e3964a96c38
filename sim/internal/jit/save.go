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
// it, translated functions first and in order. The areas follow, and then two 64-bit numbers: the turn of the next
// measurement, and a checksum.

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
	t := m.current
	hot, cold := &t.code.hot, &t.code.cold
	if float64(len(t.order)-t.saved) <= worthSaving*float64(t.saved) || hot.full() || cold.full() {
		return nil
	}
	t.saved = len(t.order)
	placed := slices.Clone(t.order)
	for i := range t.functions {
		if f := &t.functions[i]; !f.translated() && *f != (placement{}) {
			placed = append(placed, int32(i))
		}
	}
	out := make([]byte, 0, 4*(3+len(placed)*(1+placementNumbers))+hot.used+cold.used+2*8)
	for _, n := range []int{hot.used, cold.used, len(placed)} {
		out = binary.LittleEndian.AppendUint32(out, uint32(n))
	}
	for _, index := range placed {
		out = binary.LittleEndian.AppendUint32(out, uint32(index))
		for _, n := range t.functions[index].numbers() {
			out = binary.LittleEndian.AppendUint32(out, *n)
		}
	}
	out = append(append(out, hot.all[:hot.used]...), cold.all[:cold.used]...)
	out = binary.LittleEndian.AppendUint64(out, m.nextAttempt())
	return binary.LittleEndian.AppendUint64(out, xxhash.Sum64(out))
}

var errDamaged = errors.New("the saved machine code is damaged")

// Restore takes over what Save has returned for the same module and Revision. It must come before Instantiate. It
// detects damage, but not a forgery: the data is executed. Damaged data changes nothing.
func (m *Module) Restore(saved []byte) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	t := m.current
	end := len(saved) - 8
	if end < 3*4+8 || binary.LittleEndian.Uint64(saved[end:]) != xxhash.Sum64(saved[:end]) {
		return errDamaged
	}
	rest := saved[:end-8]
	next := func() uint32 {
		n := binary.LittleEndian.Uint32(rest)
		rest = rest[4:]
		return n
	}
	sizes, count := [2]int{int(next()), int(next())}, int(next())
	areas := [...]*area{&t.code.hot, &t.code.cold}
	if count > len(t.functions) || len(rest) != 4*count*(1+placementNumbers)+sizes[0]+sizes[1] ||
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
		f := &t.functions[index]
		for _, n := range f.numbers() {
			*n = next()
		}
		if f.translated() {
			t.place(index)
		}
	}
	t.saved, m.measureAt = len(t.order), binary.LittleEndian.Uint64(saved[end-8:])
	return nil
}
