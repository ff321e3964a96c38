package guest

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/google/renameio/v2"

	"muster/sim/guest/restructure"
	"muster/sim/internal/port"
)

// An exported module ends with a custom section named muster. It holds two SHA-256 hashes: the revision of the muster
// that built the module, and the hash of all that precedes the section.
const (
	stampHeader = "\x00\x47\x06muster"
	stampSize   = len(stampHeader) + 2*sha256.Size
)

// revision identifies the code that muster puts into a guest, on which the simulator relies.
var revision = sync.OnceValue(func() []byte {
	hash := sha256.New()
	hash.Write([]byte(restructure.Revision()))
	fmt.Fprintln(hash, linuxLibrary)
	for _, files := range []fs.FS{libraryFiles, shimFiles, port.Source} {
		hashTree(hash, files)
	}
	return hash.Sum(nil)
})

// Export returns the module with a stamp by which Import recognizes it. It is still valid WebAssembly.
func (p Program) Export() ([]byte, error) {
	module, err := p.Read()
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(module)
	return slices.Concat(module, []byte(stampHeader), revision(), sum[:]), nil
}

// Import copies a file with the result of Program.Export into a cache, as a guest named after the file. It refuses any
// other module, and one from a version of muster that builds guests differently.
func Import(file, cache string) (Program, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return Program{}, err
	}
	module, err := unstamp(content)
	if err != nil {
		return Program{}, fmt.Errorf("%s %w; make it with `muster build PACKAGE -o %s`", file, err, file)
	}
	sum := hex.EncodeToString(content[len(content)-sha256.Size:])
	name := strings.TrimSuffix(filepath.Base(file), ".wasm")
	stem := filepath.Join(cache, name+"-"+sum[:16])
	err = renameio.WriteFile(stem+".wasm", module, 0o644)
	if err == nil { // Find reads this note
		err = renameio.WriteFile(stem+".made", []byte("imported "+sum+"\n"), 0o644)
	}
	if err != nil {
		return Program{}, fmt.Errorf("importing %s: %w", file, err)
	}
	return Program{Name: name, Path: stem + ".wasm", SHA256: sum, Size: int64(len(module))}, nil
}

// unstamp verifies and removes the stamp. Its errors continue a sentence that begins with the file's name.
func unstamp(content []byte) ([]byte, error) {
	if !bytes.HasPrefix(content, []byte("\x00asm")) {
		return nil, errors.New("is not a WebAssembly module")
	}
	module := content[:max(len(content)-stampSize, 0)]
	hashes, stamped := bytes.CutPrefix(content[len(module):], []byte(stampHeader))
	if !stamped || len(hashes) != 2*sha256.Size {
		return nil, errors.New("lacks muster's stamp: it is a plain WebAssembly module, which cannot use simulated " +
			"machines, or it is truncated, or from an older muster")
	}
	if sum := sha256.Sum256(module); !bytes.Equal(sum[:], hashes[sha256.Size:]) {
		return nil, errors.New("has changed since muster built it")
	}
	if !bytes.Equal(hashes[:sha256.Size], revision()) {
		return nil, errors.New("was built by another version of muster, and runs only on that one")
	}
	return module, nil
}
