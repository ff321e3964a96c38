package wasm

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"strings"
)

//go:embed *.go
var sources embed.FS

// Revision returns a hash of the sources of a package that uses this one, and of this one's, without their tests.
func Revision(user embed.FS) string {
	hash := sha256.New()
	for _, files := range []embed.FS{user, sources} {
		entries, _ := files.ReadDir(".") // embedded files can always be read
		for _, entry := range entries {
			if source, _ := files.ReadFile(entry.Name()); !strings.HasSuffix(entry.Name(), "_test.go") {
				fmt.Fprintf(hash, "%s %d\n%s", entry.Name(), len(source), source)
			}
		}
	}
	return hex.EncodeToString(hash.Sum(nil))
}
