package machine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"muster/model/cache"
	"muster/sim/internal/functab"
	"muster/sim/internal/jit"
	"muster/sim/internal/wasm"
)

// Engine compiles and instantiates programs. It is meant to live as long as the host process, and is safe for
// concurrent use by many worlds.
//
// It translates a program with muster's own compiler where that is possible (see Translates), and otherwise with
// wazero. Both give the same results.
type Engine struct {
	cache         string
	alwaysChecked bool

	mutex     sync.Mutex
	compilers map[checking]wazeroRuntime
	codes     map[[sha256.Size]byte]*Code
}

// Code is a program in machine code.
type Code struct {
	engine  *Engine
	sum     [sha256.Size]byte // of the whole module
	wasm    []byte
	parsed  *wasm.Module
	initial *initialImage // the initial memory; nil if the module has a form that only wazero knows
	meter   uint64        // the address of the work counter; 0 if the program is not metered

	translated *jit.Module // nil if only wazero runs it
	functions  func() (functab.Table, bool)
	known      stackCache

	mutex   sync.Mutex
	modules map[checking]wazeroModule
}

// instance is a process's program on one of the two compilers.
type instance interface {
	// run calls _start.
	run() error
	// grow adds pages to the memory, and reports whether it could.
	grow(pages uint32) bool
	// callers returns the Go functions that were active at an error of run, from the innermost on.
	callers(trap error) []string
	close()
}

// maxMemory is the largest memory: the 32-bit address space less one page.
const maxMemory = 4<<30 - pageSize

// DefaultCache returns the default folder for compiled code: muster/wazero in the user's cache directory.
func DefaultCache() (string, error) { return cache.Path("wazero") }

// NewEngine returns an engine that caches compiled code in a folder, which processes may share.
//
// With the build tag "unchecked" and its patched wazero, guests on wazero run about twice as fast without bounds
// checks, if there is enough address space. A guest that uses package unsafe to reach outside its memory then crashes
// the host process with SIGSEGV, instead of only itself.
func NewEngine(cache string) (*Engine, error) {
	if err := checkChoice(); err != nil {
		return nil, err
	}
	return newEngine(cache, os.Getenv(EngineVariable) == "checked")
}

// NewCheckedEngine returns an engine that always uses wazero and checks all loads and stores, however this program is
// built.
func NewCheckedEngine(cache string) (*Engine, error) {
	return newEngine(cache, true)
}

func newEngine(cache string, alwaysChecked bool) (*Engine, error) {
	e := &Engine{
		cache:         cache,
		alwaysChecked: alwaysChecked,
		compilers:     map[checking]wazeroRuntime{},
		codes:         map[[sha256.Size]byte]*Code{},
	}
	if e.translates() {
		return e, nil
	}
	if !alwaysChecked && !wazeroChosen() && runtime.GOOS == "linux" && runtime.GOARCH == "amd64" {
		noteFallback(Translates())
	}
	if _, err := e.compiler(context.Background(), e.preferred()); err != nil {
		return nil, err
	}
	return e, nil
}

// checking is wazero's mode of bounds checking. It also names a cache folder.
type checking string

const (
	// checked code compares each access with the memory's size.
	checked checking = "checked"
	// unchecked code needs a memory that reserves all reachable addresses (linearMemory.isolated).
	unchecked checking = "unchecked"
)

// CanLeaveOutChecks reports whether wazero can be built without bounds checks for this platform.
const CanLeaveOutChecks = runtime.GOOS != "windows" && (runtime.GOARCH == "amd64" || runtime.GOARCH == "arm64")

// preferred returns the checking mode that a new memory would get.
func (e *Engine) preferred() checking {
	if !LeavesOutChecks || e.alwaysChecked {
		return checked
	}
	probe := newLinearMemory(0)
	defer probe.Free()
	return e.fit(probe)
}

// fit returns the checking mode for a memory.
func (e *Engine) fit(m *linearMemory) checking {
	if LeavesOutChecks && m.isolated() && !e.alwaysChecked {
		return unchecked
	}
	return checked
}

// store writes a file of the cache. The parts must include a checksum, because the file is not synced. It ignores
// errors, which only cost the next process some time.
func (e *Engine) store(path string, parts ...[]byte) {
	if os.MkdirAll(filepath.Dir(path), 0o755) != nil {
		return
	}
	file, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return
	}
	for _, part := range parts {
		_, failed := file.Write(part)
		err = errors.Join(err, failed)
	}
	if errors.Join(err, file.Close()) != nil || os.Rename(file.Name(), path) != nil {
		_ = os.Remove(file.Name())
	}
}

// Load compiles a program or returns its cached code. It keeps wasm, which must not be changed afterwards.
func (e *Engine) Load(ctx context.Context, wasm []byte) (*Code, error) {
	return e.LoadHashed(ctx, wasm, sha256.Sum256(wasm))
}

// LoadHashed is like Load, for a caller that has verified the program's SHA-256 hash.
func (e *Engine) LoadHashed(ctx context.Context, wasm []byte, sum [sha256.Size]byte) (*Code, error) {
	code, err := e.code(wasm, sum)
	if err == nil && code.translated == nil {
		_, err = code.module(ctx, e.preferred())
	}
	if err != nil {
		return nil, fmt.Errorf("compiling a guest: %w", err)
	}
	return code, nil
}

func (e *Engine) code(module []byte, key [sha256.Size]byte) (*Code, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if code, ok := e.codes[key]; ok {
		return code, nil
	}
	parsed, err := wasm.Parse(module)
	if err == nil {
		err = cmp.Or(checkMemory(parsed), checkImports(parsed))
	}
	if err != nil {
		return nil, err
	}
	code := &Code{
		engine: e, sum: key, wasm: module, parsed: parsed, meter: findMeter(parsed),
		modules: map[checking]wazeroModule{},
	}
	code.functions = sync.OnceValues(code.findFunctions)
	if memory := initialMemory(parsed); memory != nil {
		code.initial = newInitialImage(memory)
	}
	if code.initial != nil && e.translates() {
		code.translate()
	}
	e.codes[key] = code
	return code, nil
}

// newInstance returns an instance of a process's program, with the program's initial memory size.
func (c *Code) newInstance(p *Process) (instance, error) {
	if c.translated != nil && p.memory.isolated() {
		return newJITInstance(p)
	}
	if c.translated != nil {
		noteFallback(jit.ExplainShortage(errors.New("there is no address space for another machine")))
	}
	return newWazeroInstance(p)
}

// SHA256 returns the hash of the WebAssembly module, in hexadecimal digits.
func (c *Code) SHA256() string { return hex.EncodeToString(c.sum[:]) }

// Engine returns the engine that has loaded the code.
func (c *Code) Engine() *Engine { return c.engine }
