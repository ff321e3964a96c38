//go:build unchecked

package frontend

import (
	"math"
	"runtime"

	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
)

// checking says whether the bounds checks of loads and stores are left out (experimental.WithUncheckedMemory).
//
//graft:embed Compiler
type checking struct{ uncheckedMemory bool }

// SetUncheckedMemory sets whether the bounds checks of loads and stores are omitted and cold code is placed last.
func (c *Compiler) SetUncheckedMemory(unchecked bool) {
	c.uncheckedMemory = unchecked
	ssa.SetColdLast(c.ssaBuilder, unchecked && runtime.GOARCH == "amd64") // only that backend reorders blocks
}

// memOpSetup computes the address of a load or store.
//
//graft:keep checkedAddress
func (c *Compiler) memOpSetup(base ssa.Value, offset, size uint64) ssa.Value {
	if known := c.getKnownSafeBound(base.ID()); !c.uncheckedMemory || known.valid() {
		return c.checkedAddress(base, offset, size)
	}
	builder := c.ssaBuilder
	extended := builder.AllocateInstruction().AsUExtend(base, 32, 64).Insert(builder).Return()
	address := builder.AllocateInstruction().AsIadd(c.getMemoryBaseValue(false), extended).Insert(builder).Return()
	// No offset exceeds this bound, so the address is reused wherever possible.
	c.recordKnownSafeBound(base.ID(), math.MaxUint64, address)
	return address
}
