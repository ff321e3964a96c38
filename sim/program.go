package sim

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"sync"
	"sync/atomic"

	"muster/sim/guest"
	"muster/sim/internal/wasm"
	"muster/sim/machine"
)

// Program is a compiled guest. Copy it to boot a machine with another Env or other limits.
type Program struct {
	// Name is the program's file in /bin, and so the last element of its os.Args[0].
	Name string
	// SHA256 is the hash of the WebAssembly module.
	SHA256 string
	// Env holds environment variables as NAME=value, in addition to HOME, PATH, PWD and TMPDIR.
	Env []string
	// MemoryLimit is in bytes. The default is machine.DefaultMemoryLimit.
	MemoryLimit uint64
	// WorkLimit ends a program that does this much work without blocking, in units of roughly one loop iteration. The
	// default is machine.DefaultWorkLimit.
	WorkLimit int64

	guest   guest.Program
	code    *machine.Code
	asserts bool
	stepped bool
}

// Stack returns the frames of a call site that the program has reached; see [machine.Code.Stack].
func (p Program) Stack(site machine.CallSite) []machine.Frame { return p.code.Stack(site) }

// Load prepares a guest with the process's shared engine, whose cache is machine.DefaultCache.
func Load(ctx context.Context, g guest.Program) (Program, error) {
	engine, err := sharedEngine()
	if err != nil {
		return Program{}, err
	}
	return LoadWith(ctx, engine, g)
}

var sharedEngine = sync.OnceValues(func() (*machine.Engine, error) {
	cache, err := machine.DefaultCache()
	if err != nil {
		return nil, err
	}
	return machine.NewEngine(cache)
})

// LoadWith is like Load with the given engine.
func LoadWith(ctx context.Context, engine *machine.Engine, g guest.Program) (Program, error) {
	if g.Compiled != "" {
		engine.Adopt(g.Compiled)
	}
	module, err := g.Read()
	if err != nil {
		return Program{}, err
	}
	sum, _ := hex.DecodeString(g.SHA256) // Read has verified it
	code, err := engine.LoadHashed(ctx, module, [sha256.Size]byte(sum))
	if err != nil {
		return Program{}, err
	}
	asserts := bytes.Contains(wasm.DataOf(module), []byte(assertionsVariable))
	program := Program{Name: g.Name, SHA256: g.SHA256, guest: g, code: code, asserts: asserts}
	if change := afterLoad.Load(); change != nil && *change != nil {
		return (*change)(ctx, program)
	}
	return program, nil
}

var afterLoad atomic.Pointer[func(context.Context, Program) (Program, error)]

// AfterLoad makes Load and LoadWith pass each program of this process through change, for example to add probes. It
// replaces the earlier function; nil removes it. change may be called concurrently.
func AfterLoad(change func(context.Context, Program) (Program, error)) { afterLoad.Store(&change) }

// Guest returns what the program was loaded from.
func (p Program) Guest() guest.Program { return p.guest }

// Asserts reports whether the program contains the Antithesis SDK, switched on. See Assertion.
func (p Program) Asserts() bool { return p.asserts }

// environment returns a guest's environment. It inherits nothing from the host.
func (p Program) environment() []string {
	all := append([]string{"HOME=/root", "PATH=/bin", "PWD=/", "TMPDIR=/tmp"}, p.Env...)
	if p.asserts {
		all = append(all, assertionsVariable+"="+machine.AssertionsPath)
	}
	return all
}
