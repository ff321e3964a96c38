package machine

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	goruntime "runtime"
	"sync"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"muster/sim/prune"
)

// Engine compiles and instantiates programs. It is meant to live as long as the host process, and is safe for
// concurrent use by many worlds.
type Engine struct {
	cache         string
	alwaysChecked bool

	mutex     sync.Mutex
	compilers map[checking]wazero.Runtime
	codes     map[[sha256.Size]byte]*Code
}

// Code is a program in machine code.
type Code struct {
	engine  *Engine
	sum     [sha256.Size]byte // of the whole module
	wasm    []byte
	initial *image // the initial memory, split out of wasm; nil if wasm still has its data

	mutex   sync.Mutex
	modules map[checking]wazero.CompiledModule
}

// checking is a mode of bounds checking. It also names a cache folder.
type checking string

const (
	// checked code compares each access with the memory's size.
	checked checking = "checked"
	// unchecked code needs a memory that reserves all reachable addresses (linearMemory.isolated).
	unchecked checking = "unchecked"
)

// CanLeaveOutChecks reports whether an engine without bounds checks exists for this platform.
const CanLeaveOutChecks = goruntime.GOOS != "windows" && (goruntime.GOARCH == "amd64" || goruntime.GOARCH == "arm64")

// maxMemory is the largest memory: the 32-bit address space less one page.
const maxMemory = 4<<30 - pageSize

// DefaultCache returns the default folder for compiled code: muster/wazero in the user's cache directory.
func DefaultCache() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding a folder for compiled code: %w", err)
	}
	return filepath.Join(dir, "muster", "wazero"), nil
}

// The cache is pruned to maxCached bytes, sparing files used within spareCached. Each version of a registry node takes
// about 40 MB, or 100 MB with checks.
const (
	maxCached   = 4 << 30
	spareCached = 10 * time.Minute
)

// NewEngine returns an engine that caches compiled code in a folder, which processes may share. Beyond 4 GiB the least
// recently used code is removed.
//
// With the build tag "unchecked" and its patched wazero, guests run about twice as fast without bounds checks, if there
// is enough address space. A guest that uses package unsafe to reach outside its memory then crashes the host process
// with SIGSEGV, instead of only itself.
func NewEngine(cache string) (*Engine, error) {
	return newEngine(cache, false)
}

// NewCheckedEngine returns an engine that checks all loads and stores, however this program is built.
func NewCheckedEngine(cache string) (*Engine, error) {
	return newEngine(cache, true)
}

func newEngine(cache string, alwaysChecked bool) (*Engine, error) {
	// The cache works even if pruning fails.
	_ = prune.To(cache, maxCached, spareCached, time.Now())
	e := &Engine{
		cache:         cache,
		alwaysChecked: alwaysChecked,
		compilers:     map[checking]wazero.Runtime{},
		codes:         map[[sha256.Size]byte]*Code{},
	}
	if _, err := e.compiler(context.Background(), e.preferred()); err != nil {
		return nil, err
	}
	return e, nil
}

// preferred returns the checking mode that a new memory would get.
func (e *Engine) preferred() checking {
	if reach == 0 || e.alwaysChecked {
		return checked
	}
	probe := newLinearMemory(0)
	defer probe.Free()
	return e.fit(probe)
}

// fit returns the checking mode for a memory.
func (e *Engine) fit(m *linearMemory) checking {
	if m.isolated() && !e.alwaysChecked {
		return unchecked
	}
	return checked
}

// compiler returns the wazero runtime for a checking mode.
func (e *Engine) compiler(ctx context.Context, c checking) (wazero.Runtime, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if runtime, ok := e.compilers[c]; ok {
		return runtime, nil
	}
	// The modes need separate folders, because wazero's cache keys do not include the mode.
	compiled, err := wazero.NewCompilationCacheWithDir(filepath.Join(e.cache, engineFolder(c)))
	if err != nil {
		return nil, fmt.Errorf("opening the folder of compiled code: %w", err)
	}
	config := wazero.NewRuntimeConfig().WithCompilationCache(compiled).WithMemoryLimitPages(maxMemory / pageSize).
		WithDebugInfoEnabled(false)
	runtime := wazero.NewRuntimeWithConfig(ctx, config)
	if err := exportCalls(ctx, runtime); err != nil {
		return nil, fmt.Errorf("preparing the system calls of guests: %w", err)
	}
	e.compilers[c] = runtime
	return runtime, nil
}

// Load compiles a program or returns its cached code.
func (e *Engine) Load(ctx context.Context, wasm []byte) (*Code, error) {
	return e.LoadHashed(ctx, wasm, sha256.Sum256(wasm))
}

// LoadHashed is like Load, for a caller that has verified the program's SHA-256 hash.
func (e *Engine) LoadHashed(ctx context.Context, wasm []byte, sum [sha256.Size]byte) (*Code, error) {
	if err := checkMemory(wasm); err != nil {
		return nil, fmt.Errorf("compiling a guest: %w", err)
	}
	code := e.code(wasm, sum)
	if _, err := code.module(ctx, e.preferred()); err != nil {
		return nil, fmt.Errorf("compiling a guest: %w", err)
	}
	return code, nil
}

func (e *Engine) code(wasm []byte, key [sha256.Size]byte) *Code {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if code, ok := e.codes[key]; ok {
		return code
	}
	rest, memory := splitData(wasm)
	code := &Code{engine: e, sum: key, wasm: rest, modules: map[checking]wazero.CompiledModule{}}
	if memory != nil {
		code.initial = newImage(memory)
	}
	e.codes[key] = code
	return code
}

// SHA256 returns the hash of the WebAssembly module, in hexadecimal digits.
func (c *Code) SHA256() string { return hex.EncodeToString(c.sum[:]) }

// module returns the program compiled for a checking mode. It compiles on first use.
func (c *Code) module(ctx context.Context, as checking) (wazero.CompiledModule, error) {
	runtime, err := c.engine.compiler(ctx, as)
	if err != nil {
		return nil, err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if module, ok := c.modules[as]; ok {
		return module, nil
	}
	ctx = experimental.WithCompilationWorkers(ctx, max(2, goruntime.GOMAXPROCS(0))) // a single one ignores ctx
	if as == unchecked {
		ctx = withoutChecks(ctx)
	}
	module, err := runtime.CompileModule(ctx, c.wasm)
	if err != nil {
		return nil, err
	}
	c.modules[as] = module
	return module, nil
}

// instantiate makes an instance that does not run yet.
func (c *Code) instantiate(ctx context.Context, memory *linearMemory) (api.Module, error) {
	as := c.engine.fit(memory)
	compiled, err := c.module(ctx, as)
	if err != nil {
		return nil, err
	}
	runtime, err := c.engine.compiler(ctx, as)
	if err != nil {
		return nil, err
	}
	// wazero would panic.
	for _, wanted := range compiled.ExportedMemories() {
		if least := uint64(wanted.Min()) * pageSize; memory.limit < least {
			return nil, fmt.Errorf("its memory limit of %d KiB is below the %d KiB that the program needs to start",
				memory.limit>>10, least>>10)
		}
	}
	allocator := experimental.MemoryAllocatorFunc(func(_, _ uint64) experimental.LinearMemory { return memory })
	ctx = experimental.WithMemoryAllocator(ctx, allocator)
	return runtime.InstantiateModule(ctx, compiled, wazero.NewModuleConfig().WithName("").WithStartFunctions())
}
