package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"muster/sim/internal/jit"
	"muster/sim/internal/wasm"
)

// EngineVariable names the environment variable that selects an engine. The value "wazero" turns muster's own compiler
// off. "checked" does that too, and makes wazero check all loads and stores.
const EngineVariable = "MUSTER_ENGINE"

func wazeroChosen() bool {
	chosen := os.Getenv(EngineVariable)
	return chosen == "wazero" || chosen == "checked"
}

// checkChoice fails if EngineVariable has an unknown value. "no-rebuild" only keeps the muster command from
// rebuilding itself.
func checkChoice() error {
	chosen := os.Getenv(EngineVariable)
	if chosen != "" && chosen != "no-rebuild" && !wazeroChosen() {
		return fmt.Errorf("%s is %q, but must be wazero, checked, no-rebuild or empty", EngineVariable, chosen)
	}
	return nil
}

// Translates returns nil if NewEngine uses muster's own compiler, and otherwise the reason why it uses wazero. The
// compiler needs linux/amd64 with x86-64-v3, and permission to map memory that is writable and executable. It installs
// a handler for SIGSEGV and SIGBUS, which passes all signals that are not a guest's on to Go.
func Translates() error {
	if wazeroChosen() {
		return fmt.Errorf("%s is %s", EngineVariable, os.Getenv(EngineVariable))
	}
	return jit.Supported()
}

var noted sync.Once

// noteFallback says once why a program unexpectedly needs wazero, which can compile for minutes.
func noteFallback(reason error) {
	noted.Do(func() { fmt.Fprintf(os.Stderr, "muster: using wazero, which is slower: %v\n", reason) })
}

func (e *Engine) translates() bool { return !e.alwaysChecked && Translates() == nil }

// translate sets translated, unless the compiler refuses the module. It starts with the code of earlier processes.
func (c *Code) translate() {
	var err error
	if c.translated, err = jit.Load(c.parsed, resolveImport); err != nil {
		if c.parsed.GoVersion() != "" {
			noteFallback(err)
		}
		return
	}
	c.translated.FinishWith(c.finishBody())
	if saved, err := os.ReadFile(c.savedPath()); err == nil {
		_ = c.translated.Restore(saved) // save replaces a damaged file
	}
}

func (c *Code) savedPath() string {
	return filepath.Join(c.engine.cache, "translated", c.cacheName()+"-"+jit.Revision()[:16])
}

// save caches the code that has been translated.
func (c *Code) save() {
	if saved := c.translated.Save(); saved != nil {
		c.engine.store(c.savedPath(), saved)
	}
}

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
type jitInstance struct {
	*jit.Instance
	code *Code
}

func newJITInstance(p *Process) (instance, error) {
	size := p.code.initial.size()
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
	return jitInstance{i, p.code}, nil
}

func (j jitInstance) run() error { return j.Run() }

func (j jitInstance) grow(pages uint32) bool { return j.Grow(pages) }

func (jitInstance) callers(trap error) []string { return trap.(*jit.Error).Stack }

func (j jitInstance) close() { j.code.save() }
