//go:build unchecked

package wasm

import "github.com/tetratelabs/wazero/internal/leb128"

// lastReference is where evaluateConstExprInModuleInstance leaves the reference that it returns.
//
//graft:embed ModuleInstance
type lastReference struct{ reference [1]uint64 }

// evaluateConstExprInModuleInstance evaluates a plain function reference without the interpreter. A table's initializer
// has thousands of them.
//
//graft:keep interpretConstExpr
func evaluateConstExprInModuleInstance(e *ConstantExpression, m *ModuleInstance) []uint64 {
	if len(e.Data) > 2 && e.Data[0] == OpcodeRefFunc && e.Data[len(e.Data)-1] == OpcodeEnd {
		if function, size, err := leb128.LoadUint32(e.Data[1:]); err == nil && int(size)+2 == len(e.Data) {
			m.reference[0] = uint64(m.Engine.FunctionInstanceReference(function))
			return m.reference[:]
		}
	}
	return interpretConstExpr(e, m)
}
