package machine

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"muster/sim/internal/jit"
	"muster/sim/internal/wasm"
)

// engineVariable names the environment variable whose value "wazero" turns muster's own compiler off.
const engineVariable = "MUSTER_ENGINE"

// Translates returns nil if NewEngine uses muster's own compiler, and otherwise the reason why it uses wazero. The
// compiler needs linux/amd64 with x86-64-v3, and permission to map memory that is writable and executable. It installs
// a handler for SIGSEGV and SIGBUS, which passes all signals that are not a guest's on to Go.
func Translates() error {
	if os.Getenv(engineVariable) == "wazero" {
		return errors.New(engineVariable + " is wazero")
	}
	return jit.Supported()
}

func (e *Engine) translates() bool { return !e.alwaysChecked && Translates() == nil }

var allFunctions = sync.OnceValue(functions)

func resolveImport(module, name string, signature wasm.Signature) jit.Import {
	for _, f := range allFunctions() {
		if f.module == module && f.name == name &&
			signature == (wasm.Signature{Parameters: valueTypes(f.parameters), Results: valueTypes(f.result)}) {
			return func(host any, stack []uint64) { f.call(host.(*Process), stack) }
		}
	}
	return nil
}

// jitInstance is a program on muster's own compiler.
type jitInstance struct{ *jit.Instance }

func newJITInstance(p *Process) (instance, error) {
	size := p.code.initial.size
	if err := p.memory.checkStart(size); err != nil {
		return nil, err
	}
	resize := func(size uint64) bool { return p.memory.Reallocate(size) != nil }
	i, err := p.code.translated.Instantiate(p.memory.space, resize, p)
	if err != nil {
		return nil, err
	}
	if !i.Grow(uint32(size / pageSize)) {
		return nil, fmt.Errorf("cannot allocate its %d bytes of memory", size)
	}
	return jitInstance{i}, nil
}

func (j jitInstance) run() error { return j.Run() }

func (j jitInstance) grow(pages uint32) bool { return j.Grow(pages) }

func (jitInstance) callers(trap error) []string { return trap.(*jit.Error).Stack }

func (jitInstance) close() {}
