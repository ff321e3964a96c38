//go:build unchecked

package wazevo

import (
	"context"
	"unsafe"

	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/backend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/frontend"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/ssa"
	"github.com/tetratelabs/wazero/internal/engine/wazevo/wazevoapi"
	"github.com/tetratelabs/wazero/internal/wasm"
)

// compileLocalWasmFunction tells the frontend whether memories are checked.
//
//graft:keep compileFunction
func (e *engine) compileLocalWasmFunction(ctx context.Context, module *wasm.Module, index wasm.Index, fe *frontend.Compiler,
	builder ssa.Builder, be backend.Compiler, listened bool) ([]byte, []backend.RelocationInfo, error) {
	fe.SetUncheckedMemory(experimental.GetUncheckedMemory(ctx))
	return e.compileFunction(ctx, module, index, fe, builder, be, listened)
}

// reserveBottom sets the stack limit that compiled code sees to wazevoapi.StackReserve bytes above the real one.
func (c *callEngine) reserveBottom() { c.execCtx.stackBottomPtr = &c.stack[wazevoapi.StackReserve] }

//graft:keep initWhole
func (c *callEngine) init() {
	c.initWhole()
	c.reserveBottom()
}

//graft:keep growWhole
func (c *callEngine) growStack() (newSP, newFP uintptr, err error) {
	newSP, newFP, err = c.growWhole()
	c.reserveBottom()
	return newSP, newFP, err
}

//graft:keep handleExceptionWhole
func (c *callEngine) doHandleException(thrown *wasm.Exception) bool {
	handled := c.handleExceptionWhole(thrown)
	c.reserveBottom()
	return handled
}

//graft:keep restoreWhole
func (s *snapshot) doRestore() {
	s.restoreWhole()
	s.c.reserveBottom()
}

// spareInstances are function instances that are not used yet.
//
//graft:embed moduleEngine
type spareInstances struct{ spare []functionInstance }

// instancesAtOnce is how many function instances are allocated together.
const instancesAtOnce = 512

// FunctionInstanceReference implements wasm.ModuleEngine. It allocates many instances at once, since a table refers to
// thousands.
//
//graft:keep importedReference
func (m *moduleEngine) FunctionInstanceReference(index wasm.Index) wasm.Reference {
	imported := m.module.Source.ImportFunctionCount
	if index < imported {
		return m.importedReference(index)
	}
	if len(m.spare) == 0 {
		m.spare = make([]functionInstance, instancesAtOnce)
		m.localFunctionInstances = append(m.localFunctionInstances, &m.spare[0]) // which keeps all of them alive
	}
	instance := &m.spare[0]
	m.spare = m.spare[1:]
	local := index - imported
	instance.indexInModule = index
	instance.typeID = m.module.TypeIDs[m.module.Source.FunctionSection[local]]
	instance.moduleContextOpaquePtr = m.opaquePtr
	instance.executable = &m.parent.executable[m.parent.functionOffsets[local]]
	return wasm.Reference(unsafe.Pointer(instance))
}
