package restructure

import (
	"embed"
	"sync"

	"muster/sim/internal/wasm"
)

//go:embed *.go
var sources embed.FS

// Revision returns a hash of the sources that decide this package's output. Caches of that must include it in their
// keys.
var Revision = sync.OnceValue(func() string { return wasm.Revision(sources) })
