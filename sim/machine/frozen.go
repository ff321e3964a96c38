package machine

import "fmt"

// Frozen is the saved state of a blocked process: its memory and kernel tables. It is immutable and may be thawed
// concurrently.
//
// Nothing else needs saving. The WebAssembly stack is unwound, and the module's tables are constant. No global is live
// across a pause: SP and g are saved in machineWords, PAUSE is cleared when _start returns, and CTXT and RET0 to RET3
// only carry a call's values.
type Frozen struct {
	code   *Code
	limit  uint64
	memory *image
	tables tables
}

// Freeze saves the state of a process that is not running.
func (p *Process) Freeze() *Frozen {
	return &Frozen{code: p.code, limit: p.memory.limit, memory: p.memory.freeze(), tables: p.tables.clone()}
}

// Thaw returns a process that resumes from the frozen state. The kernel must be in the matching state.
func (f *Frozen) Thaw(kernel Kernel) (*Process, error) {
	p, err := newProcess(kernel, f.code, f.limit, f.memory.size)
	if err != nil {
		return nil, fmt.Errorf("thawing the program of %s: %w", kernel.Name, err)
	}
	if !f.memory.fill(p.memory, p.instance.grow) {
		p.Close()
		return nil, fmt.Errorf("thawing the program of %s: cannot allocate its %d bytes of memory",
			kernel.Name, f.memory.size)
	}
	p.tables = f.tables.clone()
	return p, nil
}

// Move makes a process that is not running continue on a copy of its kernel.
func (p *Process) Move(kernel Kernel) { p.kernel = kernel }
