package machine

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	goruntime "runtime"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
)

type (
	wazeroRuntime = wazero.Runtime
	wazeroModule  = wazero.CompiledModule
)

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
	finished, err := c.forWazero(ctx)
	if err != nil {
		return nil, err
	}
	module, err := runtime.CompileModule(ctx, finished)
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
		if err := memory.checkStart(uint64(wanted.Min()) * pageSize); err != nil {
			return nil, err
		}
	}
	allocator := experimental.MemoryAllocatorFunc(func(_, _ uint64) experimental.LinearMemory { return memory })
	ctx = experimental.WithMemoryAllocator(ctx, allocator)
	return runtime.InstantiateModule(ctx, compiled, wazero.NewModuleConfig().WithName("").WithStartFunctions())
}

// wazeroInstance is a program on wazero.
type wazeroInstance struct {
	ctx    context.Context
	module api.Module
	start  api.Function
}

func newWazeroInstance(p *Process) (instance, error) {
	w := &wazeroInstance{ctx: &processContext{context.Background(), p}}
	var err error
	if w.module, err = p.code.instantiate(w.ctx, p.memory); err != nil {
		return nil, err
	}
	if w.start = w.module.ExportedFunction("_start"); w.start == nil {
		w.close()
		return nil, errors.New("the module does not export _start: it must be a main package built for wasip1")
	}
	return w, nil
}

func (w *wazeroInstance) run() error { return w.start.CallWithStack(w.ctx, nil) }

func (w *wazeroInstance) grow(pages uint32) bool {
	_, grown := w.module.Memory().Grow(pages)
	return grown
}

// callers parses wazero's stack trace, which has lines such as "\tmain.spin(i32) i32".
func (w *wazeroInstance) callers(trap error) (names []string) {
	for line := range strings.Lines(trap.Error()) {
		name, _, isFunction := strings.Cut(strings.TrimSpace(line), "(i32) i32")
		if isFunction && strings.HasPrefix(line, "\t") {
			names = append(names, strings.TrimPrefix(name, "."))
		}
	}
	return names
}

// close calls nothing of the guest, and cannot fail.
func (w *wazeroInstance) close() { _ = w.module.Close(w.ctx) }

// processContext is how a system call finds its process: wazero passes the context of the call that runs the program.
type processContext struct {
	context.Context
	process *Process
}

// exportCalls instantiates the host modules.
func exportCalls(ctx context.Context, runtime wazero.Runtime) error {
	builders := map[string]wazero.HostModuleBuilder{}
	for _, f := range functions() {
		if builders[f.module] == nil {
			builders[f.module] = runtime.NewHostModuleBuilder(f.module)
		}
		builders[f.module].NewFunctionBuilder().WithGoFunction(api.GoFunc(func(ctx context.Context, stack []uint64) {
			f.call(ctx.(*processContext).process, stack)
		}), []byte(valueTypes(f.parameters)), []byte(valueTypes(f.result))).Export(f.name)
	}
	for module, builder := range builders {
		if _, err := builder.Instantiate(ctx); err != nil {
			return fmt.Errorf("module %s: %w", module, err)
		}
	}
	return nil
}
