package restructure

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"strings"
	"sync"

	"muster/sim/internal/wasm"
)

//go:embed *.go
var sources embed.FS

// Revision returns a hash of the sources that decide this package's output. Caches of that must include it in their
// keys.
var Revision = sync.OnceValue(func() string {
	hash := sha256.New()
	for _, files := range []embed.FS{sources, wasm.Source} {
		entries, _ := files.ReadDir(".") // embedded files can always be read
		for _, entry := range entries {
			if source, _ := files.ReadFile(entry.Name()); !strings.HasSuffix(entry.Name(), "_test.go") {
				fmt.Fprintf(hash, "%s %d\n%s", entry.Name(), len(source), source)
			}
		}
	}
	return hex.EncodeToString(hash.Sum(nil))
})
